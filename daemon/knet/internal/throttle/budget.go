package throttle

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const (
	// share is the inverse of the fraction of time that a budget grants.
	share = 3
	// maxCharge keeps a pause of the whole process from counting as work.
	maxCharge = 10 * time.Millisecond
)

// Budget is a token bucket of processing time. The zero value is full.
type Budget struct{ fullAt clock.Instant }

// Charge records work.
func (b *Budget) Charge(now clock.Instant, work time.Duration) {
	b.fullAt = max(b.fullAt, now).Add(share * min(work, maxCharge))
}

// AvailableAt returns when work may continue, if burst of it may be done in one piece.
func (b *Budget) AvailableAt(burst time.Duration) clock.Instant { return b.fullAt.Add(-share * burst) }
