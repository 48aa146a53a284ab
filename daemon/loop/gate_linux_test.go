package loop

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// contextSwitches runs a loop that only has a timer, and returns how often the process's threads slept per turn.
func contextSwitches(t *testing.T, withGate bool) int64 {
	l, err := New()
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if !withGate {
		l.poll.closeGate()
	} else if l.poll.gate == nil {
		t.Skip("skip: the kernel does not nest epoll sets")
	}
	const turns, interval = 10, 60 * time.Millisecond
	var before, after unix.Rusage
	_ = unix.Getrusage(unix.RUSAGE_SELF, &before)
	for range turns {
		due := false
		for l.After(interval, func() { due = true }); !due; {
			if err := l.RunOnce(true); err != nil {
				t.Fatal(err)
			}
		}
	}
	_ = unix.Getrusage(unix.RUSAGE_SELF, &after)
	return int64(after.Nvcsw-before.Nvcsw) / turns //nolint:unconvert // 32 bits on some architectures
}

// Without the gate, the runtime's monitor thread wakes up several times in each wait.
func TestIdleLoopLetsRuntimeSleep(t *testing.T) {
	with, without := contextSwitches(t, true), contextSwitches(t, false)
	if t.Logf("context switches per turn: %d with the gate, %d without", with, without); with >= without {
		t.Error("the gate does not let the runtime sleep")
	}
}

func TestOnlyANewNearTimerKeepsAnIdleLoopFromTheGate(t *testing.T) {
	var p poller
	if err := p.open(); err != nil {
		t.Fatal(err)
	}
	defer p.close()
	if p.gate == nil {
		t.Skip("skip: the kernel does not nest epoll sets")
	}
	for i, step := range []struct {
		wait           time.Duration
		sooner, parked bool
	}{{2 * shortWait, true, true}, {shortWait / 5, false, true}, {shortWait / 5, true, false}, {shortWait / 5, false, false}} {
		if _, err := p.wait(step.wait, step.sooner); err != nil || p.parked != step.parked {
			t.Errorf("wait %d: parked is %v, error %v", i, p.parked, err)
		}
	}
}
