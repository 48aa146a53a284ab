//go:build cluster

package netns

import (
	"testing"
	"time"
)

func TestPollGate(t *testing.T) {
	t.Parallel()
	gate := pollGate{deadline: time.UnixMilli(2000)}
	for _, step := range []struct {
		name         string
		ms, logBytes int64
		want         bool
	}{
		{"first poll", 0, 0, true},
		{"no log file", 300, 0, true},
		{"the log appears", 400, 10, true},
		{"just after a line", 500, 10, true},
		{"quiet", 1000, 10, false},
		{"quiet for the whole interval", 1100, 10, true},
		{"still quiet", 1200, 10, false},
		{"the log grows", 1500, 20, true},
		{"before the deadline", 1900, 20, false},
		{"at the deadline", 2000, 20, true},
	} {
		if got := gate.due(time.UnixMilli(step.ms), step.logBytes); got != step.want {
			t.Errorf("%s: due is %v, want %v", step.name, got, step.want)
		}
	}
}
