package driver

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// batching lets a stream of small messages share frames on a ring with a sequencer, as waiting for the token otherwise does.
// Each frame interrupts all members.
type batching struct {
	alarm  clock.Alarm
	last   clock.Instant // when the machine was woken
	queued int           // messages since then
	quick  int
}

// wait reports whether the queued messages wait for more. The alarm then ends that.
func (b *batching) wait(now clock.Instant) bool {
	switch due := b.last.Add(tuning.StreamRotation); {
	case now >= due:
		b.quick = 0
	case b.quick >= tuning.QuickWakes:
		b.alarm.Set(due)
		return true
	default:
		b.quick++
	}
	if b.queued >= tuning.FewMessages {
		b.quick = tuning.QuickWakes
	}
	b.last, b.queued = now, 0
	return false
}
