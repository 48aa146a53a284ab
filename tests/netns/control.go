//go:build linux

package netns

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// SkipControl skips a run that has only C daemons, unless the build has the tag long. Such a control run validates the
// scenario, not the product. Do not call it if the test uses our tools or libraries on those daemons, or compares
// other runs with this one.
func SkipControl(t testing.TB, daemons ...Daemon) {
	t.Helper()
	if onlyC(daemons) {
		harness.Require(t, harness.Long)
	}
}

func onlyC(daemons []Daemon) bool {
	return len(daemons) > 0 && !slices.ContainsFunc(daemons, func(d Daemon) bool { return d.Name != CDaemon().Name })
}
