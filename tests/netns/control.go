//go:build linux

package netns

import (
	"os"
	"slices"
	"testing"
)

// SkipControl skips a run that has only C daemons, unless COROSYNC_LONG_TESTS is set. Such a control run validates the
// scenario, not the product. Do not call it if the test uses our tools or libraries on those daemons, or compares
// other runs with this one.
func SkipControl(t testing.TB, daemons ...Daemon) {
	t.Helper()
	if os.Getenv("COROSYNC_LONG_TESTS") == "" && onlyC(daemons) {
		t.Skip("skip: a control run with only C daemons; COROSYNC_LONG_TESTS=1 runs it")
	}
}

func onlyC(daemons []Daemon) bool {
	return len(daemons) > 0 && !slices.ContainsFunc(daemons, func(d Daemon) bool { return d.Name != CDaemon().Name })
}
