package driver

import "github.com/corosync-go/corosync/daemon/clock"

const (
	// streamBatch messages in one wake-up show that their clients do not wait for each delivery.
	streamBatch = 4
	// After quickWakes in close succession, the next one waits, which lets such a stream show.
	quickWakes = 16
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
	switch due := b.last.Add(streamRotation); {
	case now >= due:
		b.quick = 0
	case b.quick >= quickWakes:
		b.alarm.Set(due)
		return true
	default:
		b.quick++
	}
	if b.queued >= streamBatch {
		b.quick = quickWakes
	}
	b.last, b.queued = now, 0
	return false
}
