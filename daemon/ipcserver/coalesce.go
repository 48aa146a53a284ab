package ipcserver

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop"
)

const (
	// streamRequests is the number of requests without a response or an event after which a client
	// counts as streaming. A client that waits for each result never reaches it.
	streamRequests = 4
	// coalesceDelay is how long the requests of a streaming client accumulate.
	coalesceDelay = 200 * time.Microsecond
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
func (s *Server) Streaming() bool { return len(s.coalescer.conns) > 0 }

// hold stops polling c, whose request ring is empty, for at most coalesceDelay.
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
