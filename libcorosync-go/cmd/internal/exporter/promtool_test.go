//go:build system

package exporter

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Debian's promtool finds nothing to complain of.
func TestPromtool(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is missing: it is in Debian's package prometheus")
	}
	const monitoring = "../../../../packaging/monitoring/"
	for _, args := range [][]string{
		{"check", "metrics"},
		{"check", "rules", "--lint-fatal", monitoring + "alerts.yml"},
		{"test", "rules", monitoring + "alerts_test.yml"},
	} {
		cmd := exec.Command("promtool", args...)
		if args[1] == "metrics" {
			f, err := os.Open("testdata/metrics.txt")
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = f.Close() }()
			cmd.Stdin = f
		}
		out, err := cmd.CombinedOutput()
		if err != nil || args[1] == "metrics" && len(out) > 0 {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}
