package ipcserver

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const (
	// throttleBytes is the backlog from which a client can be throttled, and what it may first send while it has a backlog.
	throttleBytes = 1 << 20
	// readTimeout is how long after its last read a client counts as reading.
	readTimeout = 20 * time.Millisecond
	// warningTimeout is how long a client near its queue limit has to start reading. The libraries retry a fragment for one
	// second before the application sees the refusal.
	warningTimeout = 3 * time.Second
)

// throttle decides when a client with a backlog of events may not multicast. It keeps a sender that outruns its own reader
// from reaching the queue limit.
//
// That helps only if the client reads while it is refused. One that sends inside a callback cannot, so a throttle ends when the
// reading stops, and the client may then send twice as much before the next. A client that reads nothing is throttled once, just
// below the limit, in case it waits for a refusal before it reads.
type throttle struct {
	active   bool          `handover:"throttled"`
	progress clock.Instant `handover:"progress"` // the last read, or the start of the throttle
	timeout  time.Duration `handover:"patience"` // without progress, after which the throttle ends
	oneMore  bool          `handover:"oneMore"`  // unused; earlier releases require it

	sent     int  `handover:"-"` // bytes multicast while reading, since the last throttle
	owed     int  `handover:"-"` // events to read before the throttle ends, even if others keep the queue long
	timeouts int  `handover:"-"` // throttles that timed out during this backlog
	warned   bool `handover:"-"`
}

// multicast records that a client with a backlog has sent n bytes. limit is that of its queue.
func (t *throttle) multicast(now clock.Instant, n int, backlog *queue, limit int) {
	switch {
	case t.active:
	case !t.warned && backlog.bytes >= limit-limit/16:
		t.warned = true
		t.start(now, warningTimeout, backlog)
	case t.progress != 0 && now.Sub(t.progress) < readTimeout:
		if t.sent += n; t.sent>>t.timeouts >= throttleBytes && backlog.plain >= throttleBytes {
			t.start(now, readTimeout, backlog)
		}
	}
}

func (t *throttle) start(now clock.Instant, timeout time.Duration, backlog *queue) {
	t.active, t.progress, t.timeout = true, now, timeout
	t.sent, t.owed = 0, 2*backlog.count // allows for messages in flight
}

// catchingUp reports whether the client is throttled and known to be reading.
func (t *throttle) catchingUp() bool { return t.active && t.timeout == readTimeout }

// drained records that the client has read n events, possibly none.
func (t *throttle) drained(now clock.Instant, n int, backlog *queue) {
	if n > 0 {
		t.progress = now
		t.owed -= n
	}
	switch {
	case backlog.count == 0, t.active && (t.owed <= 0 || backlog.plain <= throttleBytes/2):
		*t = throttle{progress: t.progress, oneMore: false}
	case t.active && now.Sub(t.progress) >= t.timeout:
		t.active = false
		t.timeouts++
	}
}
