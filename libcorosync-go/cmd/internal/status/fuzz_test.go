package status

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// FuzzIncidentFile checks that each incident of a file is printed, and that none can control the terminal.
func FuzzIncidentFile(f *testing.F) {
	f.Add(`{"version":1}
{"id":1,"time":"2026-01-02T03:04:05Z","kind":"k\r","outage_ms":1200,"summary":"b left \u001b[2J","evidence":["e\u009b"]}
{"id":2,"pending":true,"left":[{"node":2,"returned":"2026-01-02T03:05:05Z"}]}`, uint8(40))
	f.Fuzz(func(t *testing.T, file string, width uint8) {
		list, err := parseIncidents("incidents", strings.NewReader(file))
		if err != nil {
			return
		}
		var out strings.Builder
		c := &Cluster{width: int(width), Incidents: list}
		c.incidentsText(&out, list)
		c.incidentsTable(&out)
		text := strings.NewReplacer("\n", "", " ", "").Replace(out.String()) // a narrow terminal splits words
		if strings.Count(text, "incident") < len(list) || strings.ContainsAny(text, "\a\b\r\x1b\u009b") {
			t.Errorf("%d incidents are printed as %q", len(list), text)
		}
	})
}

func TestOversizedIncidentFile(t *testing.T) {
	path, text := filepath.Join(t.TempDir(), "incidents"), `{"version":1}`+strings.Repeat("\n{}", maxIncidentLines)
	for size, want := range map[int]string{len(text): "exceeds 4096 lines", maxIncidentBytes + 1: "exceeds 256 MiB"} {
		if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Truncate(path, int64(size))); err != nil {
			t.Fatal(err)
		}
		if _, err := readIncidents(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
