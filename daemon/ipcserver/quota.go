package ipcserver

import (
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conf/readonly"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// maxReadOnly bounds the read-only connections. One user gets half of them.
	maxReadOnly = 64
	// maxBuffer bounds each of their buffers. The coroipc library needs more than the largest message.
	maxBuffer = 2 * ipcmsg.MaxMessageSize
	// readOnlyShare is the inverse of their share of the descriptors, the mappings and the time of the event loop.
	readOnlyShare = 4
	// Requests wait above delayDebt. Connections and events cannot wait, and fail above refuseDebt.
	delayDebt  = 40 * time.Millisecond
	refuseDebt = time.Second
	// maxCharge keeps a pause of the whole daemon from counting as work.
	maxCharge = 100 * time.Millisecond
	// eventCost estimates the work for an event, most of which its engine has done already.
	eventCost = 2 * time.Microsecond
)

// quota is what all read-only clients share.
type quota struct {
	conns   []*conn
	time    readonly.Budget
	delayed []*conn // oldest first
	alarm   clock.Alarm
}

// admitReadOnly decides whether there is capacity for another connection.
func (s *Server) admitReadOnly(p pending) syscall.Errno {
	q, limit := &s.quota, s.limit
	most := min(maxReadOnly, limit.descriptors/socketUsage.descriptors/readOnlyShare, limit.mappings/ringUsage.mappings/readOnlyShare)
	own := 0
	for _, c := range q.conns {
		if c.creds.UID == p.Credentials().UID {
			own++
		}
	}
	switch {
	case p.MaxMessage() > maxBuffer:
		return s.atLimit(p, unix.EMSGSIZE, "its buffers exceed the limit of %d bytes for read-only clients", maxBuffer)
	case len(q.conns) >= most:
		return s.atLimit(p, unix.EMFILE, "the limit of %d read-only connections is reached", most)
	case 2*own >= most:
		return s.atLimit(p, unix.EMFILE, "the limit of %d read-only connections per user is reached", (most+1)/2)
	case q.debt() > refuseDebt:
		return s.atLimit(p, unix.EAGAIN, "read-only clients exceed their limit of %d%% of the daemon's time", 100/readOnlyShare)
	}
	return 0
}

func (q *quota) remove(c *conn) {
	same := func(o *conn) bool { return o == c }
	q.conns, q.delayed = slices.DeleteFunc(q.conns, same), slices.DeleteFunc(q.delayed, same)
}

// preciseNow advances within an iteration of the event loop, unlike the loop's own time.
func preciseNow() clock.Instant { return clock.System{}.Now() }

func (q *quota) debt() time.Duration { return q.time.Debt(preciseNow()) }

func (q *quota) chargeSince(start clock.Instant) {
	q.time.Charge(start, readOnlyShare*min(preciseNow().Sub(start), maxCharge))
}

// chargeEvent reports whether an event may be sent.
func (q *quota) chargeEvent() bool {
	if q.debt() > refuseDebt {
		return false
	}
	q.time.Charge(preciseNow(), readOnlyShare*eventCost)
	return true
}

// withinQuota reads from a client. If that is read-only and the time is used up, it stops polling the client instead.
func (c *conn) withinQuota(read func()) {
	switch q := &c.server.quota; {
	case !c.readOnly:
		read()
	case c.delayed:
	case q.debt() > delayDebt || len(q.delayed) > 0:
		c.delayed, q.delayed = true, append(q.delayed, c)
		c.updateEvents()
		q.alarm.Set(preciseNow().Add(q.debt() - delayDebt/2))
	default:
		defer q.chargeSince(preciseNow())
		read()
	}
}

// resume serves the delayed clients in order. Those for which the time does not suffice stay at the front.
func (q *quota) resume() {
	delayed := q.delayed
	q.delayed = nil
	for _, c := range delayed {
		if c.delayed = false; c.coro != nil {
			c.serveMore()
		} else {
			c.ready(loop.Readable)
		}
		c.updateEvents()
	}
}
