package sim

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// withoutAccepted returns the violations of an unfiltered seed, less a longer stall than with C's rules that the list accepts.
func withoutAccepted(t *testing.T, r *Result) []Violation {
	t.Helper()
	list, err := os.ReadFile("testdata/accepted.txt")
	harness.Must(t, err)
	return slices.DeleteFunc(slices.Clone(r.Violations), func(v Violation) bool {
		accepted := v.Property == "worse-than-c" && strings.HasPrefix(v.Text, fmt.Sprint([]clients.Criterion{clients.TimeStalled})) &&
			strings.Contains(string(list), fmt.Sprintf("\n%d ", r.Seed))
		if accepted {
			t.Logf("seed %d is accepted: %v", r.Seed, v)
		}
		return accepted
	})
}
