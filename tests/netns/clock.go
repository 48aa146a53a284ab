//go:build linux

package netns

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Now reads the clock that recorders and watchers use, CLOCK_MONOTONIC.
func Now(t testing.TB) time.Duration {
	t.Helper()
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		t.Fatal(err)
	}
	return time.Duration(now.Nano())
}
