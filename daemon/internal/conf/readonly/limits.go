package readonly

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Limits of one connection.
const (
	MaxIterators  = ipcmsg.MaxReadOnlyIterators // each may hold a copy of the process table, or of the names of all statistics
	MaxTrackers   = ipcmsg.MaxReadOnlyTrackers
	MaxQueueBytes = 4 << 20
)

// Budget is a leaky bucket for work whose cost is known only afterwards. The zero value has no debt.
type Budget struct{ paidAt clock.Instant }

// Charge adds the time that must pass to pay for some work.
func (b *Budget) Charge(now clock.Instant, cost time.Duration) {
	b.paidAt = max(b.paidAt, now).Add(cost)
}

// Debt returns the time until all work is paid for.
func (b *Budget) Debt(now clock.Instant) time.Duration { return max(b.paidAt.Sub(now), 0) }
