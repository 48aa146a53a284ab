package status

import (
	"strings"
	"testing"
	"time"
)

func TestSince(t *testing.T) {
	now := time.Date(2027, 1, 15, 12, 0, 0, 0, time.FixedZone("CET", 3600))
	for want, texts := range map[string][]string{
		"2027-01-01 12:00:00": {"14d", "2w", "336h", "2 weeks ago", "1w 7d", "2027-01-01 12:00", "2027-01-01T11:00:00Z", "2027-01-01 12:00:00 CET",
			"2027-01-01 11:00 UTC", "2027-01-01T14:00:00.000+0300", "2027-01-01 14:00:00 +03", "Jan  1 12:00:00"},
		"2027-01-14 00:00:00": {"1d12h", "1.5d", "yesterday", "2027-01-14", "2027/1/14"},
		"2027-01-15 09:30:00": {"9:30", "today 09:30", "150min", "9000000ms"},
		"2026-12-31 00:00:00": {"Dec 31"},
		"0001-01-01":          {"0"},
		"negative":            {"-7d"},
		"future":              {"2028-01-01", "13:00"},
		"not the local":       {"2027-01-01 12:00 PST"},
		"expected a duration": {"", "7", "1M", "2026-02-30", "03/04/2026", "99999w"},
	} {
		for _, text := range texts {
			since, err := parseSince(text, now)
			got := since.In(now.Location()).Format(time.DateTime)
			if err != nil {
				got = strings.Replace(err.Error(), text, "", 1)
			}
			if !strings.Contains(got, want) {
				t.Errorf("%q: %s, want %s", text, got, want)
			}
		}
	}
}
