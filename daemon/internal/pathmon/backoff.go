package pathmon

import (
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Backoff is truncated binary exponential back-off, as for the retransmission timer of RFC 6298, section 5.
type Backoff struct{ First, Longest time.Duration }

// HoldDown is how long a link, a direct path or a rate is avoided after it has failed.
func HoldDown() Backoff { return Backoff{tuning.FirstHoldDown, tuning.LongestHoldDown} }

// Next returns the wait that follows last, which is 0 for none.
func (b Backoff) Next(last time.Duration) time.Duration { return min(max(2*last, b.First), b.Longest) }

// After is Next for something that has worked for a time. The longest wait ends a series of failures.
func (b Backoff) After(last, worked time.Duration) time.Duration {
	if worked >= b.Longest {
		last = 0
	}
	return b.Next(last)
}

// Nth returns the wait after n earlier ones.
func (b Backoff) Nth(n int) time.Duration {
	wait := b.Next(0)
	for ; n > 0 && wait < b.Longest; n-- {
		wait = b.Next(wait)
	}
	return wait
}
