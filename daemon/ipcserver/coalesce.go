package ipcserver

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

const (
	// streamRequests is the number of requests without a response or an event after which a client
	// counts as streaming. A client that waits for each result never reaches it.
	streamRequests = 4
	// coalesceDelay is how long the requests of a streaming client accumulate.
	coalesceDelay = 200 * time.Microsecond

	// bulkRequests is the number of such requests after which a client is a bulk sender for bulkPeriod.
	// Its stream then continues across events, until it has nothing left to send or to read.
	bulkRequests = 32
	bulkPeriod   = 5 * time.Millisecond
)

// coalescer reads streaming clients on a timer, like interrupt coalescing in a network card.
//
// The kernel wakes a real-time thread on the CPU where it last ran, which is often the client's.
// Without coalescing, each request preempts the client and costs a whole event-loop iteration.
type coalescer struct {
	alarm clock.Alarm
	conns []*conn
	spare []*conn // replaces conns during release
}

// Streaming reports whether a client is sending requests without waiting for their results.
// That includes one that has outrun its own reader, and is throttled until that catches up.
func (s *Server) Streaming() bool {
	return len(s.coalescer.conns) > 0 || slices.ContainsFunc(s.queued, func(c *conn) bool { return c.throttle.catchingUp() })
}

// coalesce holds c if it is streaming. The last read has returned n of at most limit requests.
func (c *conn) coalesce(n, limit int, now clock.Instant) {
	if n > 0 && c.unanswered >= bulkRequests && !c.readOnly {
		c.bulkUntil = now.Add(bulkPeriod)
	}
	switch k, bulk := &c.server.coalescer, now < c.bulkUntil; {
	case bulk && n == limit:
		k.hold(c, now)
		k.alarm.Set(now) // the next iteration reads the rest
	case bulk && (n > 0 || c.hasUnreadEvents()), n > 0 && n < limit && c.unanswered >= streamRequests:
		k.hold(c, now)
	}
}

// hasUnreadEvents distinguishes a client that is busy dispatching from one that waits for the ring.
func (c *conn) hasUnreadEvents() bool {
	l, ok := c.link.(*qbipc.ServerConn)
	return ok && l.UnreadEvents() > 0
}

// hold stops polling c for at most coalesceDelay.
func (k *coalescer) hold(c *conn, now clock.Instant) {
	if c.coalescing {
		return
	}
	if len(k.conns) == 0 {
		k.alarm.Set(now.Add(coalesceDelay))
	}
	k.conns = append(k.conns, c)
	c.coalescing = true
	c.updateEvents()
}

// release reads the held connections. Those that are still streaming are held again.
func (k *coalescer) release() {
	held := k.conns
	k.conns = k.spare
	for _, c := range held {
		if c.coalescing = false; !c.gone {
			c.ready(loop.Readable)
			c.updateEvents()
		}
	}
	clear(held)
	k.spare = held[:0]
}
