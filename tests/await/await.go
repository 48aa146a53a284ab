package await

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

const minPause, maxPause = time.Millisecond, 60 * time.Millisecond

// Poll calls check until it returns nil. It returns the error of the first call that starts after the timeout, so a
// pause of this process cannot fail a wait. Long waits and expensive checks are polled less often.
func Poll(timeout time.Duration, check func() error) error {
	for start := time.Now(); ; {
		called := time.Since(start)
		err := check()
		if err == nil {
			return nil
		}
		if called >= timeout {
			return fmt.Errorf("not within %v: %w", timeout, err)
		}
		cost := time.Since(start) - called
		time.Sleep(min(max(minPause, called/8, 4*cost), maxPause))
	}
}

// Eventually is [Poll], and fails the test after the timeout.
func Eventually(t testing.TB, timeout time.Duration, check func() error) {
	t.Helper()
	if err := Poll(timeout, check); err != nil {
		t.Fatal(err)
	}
}

// True turns a condition into a check, whose error is the description.
func True(description string, holds func() bool) func() error {
	return func() error {
		if holds() {
			return nil
		}
		return errors.New(description)
	}
}
