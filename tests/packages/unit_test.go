package packages

import (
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
