package packages

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestUnitSurvivesOutOfMemory pins the settings whose effect TestOutOfMemory in tests/vm shows. systemd ignores them in other sections.
func TestUnitSurvivesOutOfMemory(t *testing.T) {
	_, service, _ := strings.Cut(harness.ReadFile(t, "../../packaging/systemd/corosync.service"), "\n[Service]\n")
	service, _, _ = strings.Cut(service, "\n[")
	got := slices.DeleteFunc(strings.Split(service, "\n"), func(line string) bool { return !strings.HasPrefix(line, "OOM") })
	if want := []string{"OOMPolicy=continue", "OOMScoreAdjust=-900"}; !slices.Equal(got, want) {
		t.Errorf("the section [Service] has %q, want %q", got, want)
	}
}

// The Go runtime starts up to a thread for each CPU, and exits if it cannot.
func TestUnitsFitLargeHosts(t *testing.T) {
	units, err := filepath.Glob("../../packaging/systemd/*.service")
	if err != nil || len(units) == 0 {
		t.Fatalf("no units: %v", err)
	}
	for _, path := range units {
		unit := harness.ReadFile(t, path)
		limited := strings.Contains(unit, "\nTasksMax=") || strings.Contains(unit, "\nLimitNPROC=") || strings.Contains(unit, "\nMemoryMax=")
		if limited && !strings.Contains(unit, "\nEnvironment=GOMAXPROCS=") {
			t.Errorf("%s limits threads or memory, but not GOMAXPROCS", path)
		}
		if strings.Contains(unit, "\nProcSubset=pid") {
			t.Errorf("%s hides the kernel's FIPS flag", path)
		}
	}
}
