package component

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop"
)

// maxTick is the resolution of a runTimer, and the most that a pause can add to it.
const maxTick = 500 * time.Millisecond

// runTimer measures the time in which the event loop runs. It counts ticks instead of reading the clock, so a pause of
// the daemon or the host counts as one tick. A timeout on the clock would expire right after such a pause, and kill a
// healthy service that may hold the last copy of its state.
type runTimer struct {
	elapsed time.Duration
	timer   clock.Timer
}

// start continues from elapsed, and calls onTick after each tick until stop or start is called.
func (t *runTimer) start(l *loop.Loop, elapsed, tick time.Duration, onTick func()) {
	t.stop()
	t.elapsed = elapsed
	t.timer = l.After(tick, func() {
		t.timer = nil
		t.start(l, elapsed+tick, tick, onTick)
		onTick()
	})
}

func (t *runTimer) stop() { clock.Cancel(&t.timer) }
