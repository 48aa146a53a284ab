package driver

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// rhythm is that of a client that sends a message, waits until it comes back, and then sends the next one. When that comes, the token has
// often just left. The client would wait for a whole rotation, and the ring would turn for nothing.
type rhythm struct {
	sent    clock.Instant // when the token took a message along, or the client got its answer; 0 if the next one has come
	pause   time.Duration // from there to the next message, smoothed
	steps   int
	waiting bool
}

// next is until when a token that comes now should wait; 0 is not at all.
func (r *rhythm) next(now clock.Instant, idle bool) clock.Instant {
	if idle && r.sent != 0 && r.steps >= tuning.RhythmSteps {
		until := min(r.sent.Add(r.pause+r.pause/2), now.Add(tuning.BusyRotation))
		if until > now && r.sent.Add(r.pause).Sub(now) <= tuning.BusyRotation {
			r.waiting = true
			return until
		}
	}
	r.visit(now, idle)
	return 0
}

// answered takes note that clients have been told what all members have. Some send the next message only then.
func (r *rhythm) answered(now clock.Instant) {
	if r.sent != 0 {
		r.sent = now
	}
}

// visit takes note that the token goes on.
func (r *rhythm) visit(now clock.Instant, idle bool) {
	if r.waiting && idle {
		r.steps = 0
	}
	r.waiting = false
	if !idle {
		r.sent = now
	}
}

// queued takes note of a new message, and reports whether the token waits for it.
func (r *rhythm) queued(now clock.Instant) bool {
	if r.sent != 0 {
		pause := now.Sub(r.sent)
		r.sent = 0
		switch {
		case pause > 2*tuning.BusyRotation:
			r.steps = 0
		case r.steps == 0:
			r.pause, r.steps = pause, 1
		default:
			r.pause += (pause - r.pause) / 8
			r.steps++
		}
	}
	return r.waiting
}
