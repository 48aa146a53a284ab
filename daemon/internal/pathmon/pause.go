package pathmon

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// Pause is the last time between two inputs in which a timer became overdue. What this process has not received meanwhile says
// nothing about other nodes. All overdue timers run as it resumes, so their owners need no earlier pause.
type Pause struct{ From, To clock.Instant }

// Running takes the time of an input, that of the one before, and when the earliest timer was due.
func (p *Pause) Running(now, before, due clock.Instant) {
	if now > max(due, before) {
		p.From, p.To = before, now
	}
}

// Since returns the length of the pause after an instant at which the caller expected to run.
func (p Pause) Since(at clock.Instant) time.Duration { return max(p.To.Sub(max(p.From, at)), 0) }

// Ending returns the length of a pause that ends now.
func (p Pause) Ending(now clock.Instant) time.Duration {
	if p.To != now {
		return 0
	}
	return p.To.Sub(p.From)
}
