package status

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	durationTerm = regexp.MustCompile(`([\d.]+) *([a-z]+) *`)
	longUnits    = map[string]float64{ // in seconds
		"sec": 1, "second": 1, "min": 60, "minute": 60, "hr": 3600, "hour": 3600, "d": 86400, "day": 86400, "w": 7 * 86400, "week": 7 * 86400,
	}
)

// parseDuration extends [time.ParseDuration] by days, weeks, blanks and units in words.
func parseDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(durationTerm.ReplaceAllStringFunc(text, func(term string) string {
		parts := durationTerm.FindStringSubmatch(term)
		count, err := strconv.ParseFloat(parts[1], 64)
		if unit := longUnits[strings.TrimSuffix(parts[2], "s")]; err == nil && unit > 0 {
			return strconv.FormatFloat(count*unit, 'f', -1, 64) + "s"
		}
		return parts[1] + parts[2]
	}))
	if err != nil {
		return 0, errors.New("expected a duration such as 90s, 8h, 1d12h or 2w, of at most 292 years")
	}
	return d, nil
}

// durationValue is a flag for parseDuration. cli.Context.Duration reads it through String.
type durationValue struct{ time.Duration }

func (d *durationValue) Set(text string) (err error) {
	d.Duration, err = parseDuration(text)
	return err
}

// parseSince returns the start of a period that ends now. It is the zero time for a duration of 0, which selects everything.
func parseSince(text string, now time.Time) (time.Time, error) {
	text = strings.Join(strings.Fields(text), " ")
	if d, err := parseDuration(strings.TrimSuffix(text, " ago")); err == nil {
		switch {
		case d < 0:
			return time.Time{}, errors.New("--since must not be negative")
		case d == 0:
			return time.Time{}, nil
		}
		return now.Add(-d), nil
	}
	t, err := parseTime(text, now)
	if err == nil && t.After(now) {
		err = fmt.Errorf("that is in the future; it is now %s", now.Format(dateLayout))
	}
	if err != nil {
		return time.Time{}, fmt.Errorf("--since %q: %w", text, err)
	}
	return t, nil
}

var timeOfDay = regexp.MustCompile(`^\d\d?:`)

// parseTime reads a date, a time of day, or both. What is missing comes from now.
func parseTime(text string, now time.Time) (time.Time, error) {
	if timeOfDay.MatchString(text) {
		text = "today " + text
	}
	text = strings.NewReplacer("TODAY", now.Format(time.DateOnly), "YESTERDAY", now.AddDate(0, 0, -1).Format(time.DateOnly), "/", "-").
		Replace(strings.ToUpper(text))
	for _, clock := range []string{"", " 15:04", " 15:04:05", "T15:04", "T15:04:05"} {
		for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " Z07", " MST"} {
			t, err := time.ParseInLocation("2006-1-2"+clock+zone, text, now.Location())
			if err != nil {
				continue
			}
			// Package time would take an unknown abbreviation for UTC.
			if name, _ := t.Zone(); zone == " MST" && t.Location() != now.Location() && name != "UTC" && name != "GMT" {
				return t, fmt.Errorf("%s is not the local time zone; use an offset such as +02:00", name)
			}
			return t, nil
		}
	}
	// Logs have no year.
	for _, layout := range []string{"2006 Jan 2", "2006 Jan 2 15:04", "2006 Jan 2 15:04:05"} {
		for _, year := range []int{now.Year(), now.Year() - 1} {
			if t, err := time.ParseInLocation(layout, fmt.Sprint(year, " ", text), now.Location()); err == nil && !t.After(now) {
				return t, nil
			}
		}
	}
	return time.Time{}, errors.New(`expected a duration (90m, 7d, 1d12h), a valid date (2026-03-04, yesterday) or a time (14:30, "2026-03-04 14:30")`)
}
