package ipcserver

import (
	"slices"
	"testing"
	"time"
)

// stream sends n requests that have no response.
func stream(t *testing.T, c *client, first, n uint32) {
	t.Helper()
	for i := range n {
		if err := c.Send(1, [][]byte{message(2, first+i)}); err != nil {
			t.Error(err)
		}
	}
}

func TestOnlyStreamsAreCoalesced(t *testing.T) {
	w := newWorld(t, Config{})
	c, streamed := w.dial(), false
	w.do(func() { w.loop.OnTurnEnd(func() { streamed = streamed || w.server.Streaming() }) })
	for i := range uint32(10 * streamRequests) {
		call(t, c, 0, i)
	}
	w.do(func() {
		if streamed {
			t.Error("a client that waits for each response was delayed")
		}
	})

	stream(t, c, 0, streamRequests)
	w.eventually("a stream that begins and ends", func() bool { return streamed && !w.server.Streaming() })
	if v := call(t, c, 0, 7); v != 7 {
		t.Errorf("got the response %d after the stream, want 7", v)
	}
}

func TestCoalescedRequestsSurviveHangUp(t *testing.T) {
	w := newWorld(t, Config{})
	c := w.dial()
	call(t, c, 0, 0)
	w.do(func() {
		w.server.coalescer.hold(w.server.conns[0], w.loop.Now())
		stream(t, c, 1, 3)
		c.Close()
	})
	w.eventually("the disconnection", func() bool { return w.exits == 1 })
	if !slices.Equal(w.got, []uint32{1, 2, 3}) {
		t.Errorf("got the requests %v, want 1 to 3", w.got)
	}
}

func TestBulkStreamLastsWhileTheClientIsBusy(t *testing.T) {
	const limit = 50
	for _, tc := range []struct {
		name        string
		burst, next int // requests before and after the events
		unread      uint32
		pause       time.Duration
		want        bool
	}{
		{name: "sends on", burst: bulkRequests, next: 1, want: true},
		{name: "fills a batch", burst: bulkRequests, next: limit, want: true},
		{name: "dispatches", burst: bulkRequests, unread: 1, want: true},
		{name: "waits for the ring", burst: bulkRequests},
		{name: "never reads", burst: bulkRequests, unread: 1, pause: bulkPeriod},
		{name: "slows down", burst: bulkRequests, next: 1, pause: bulkPeriod},
		{name: "short burst", burst: bulkRequests - 1, unread: 1},
	} {
		for _, sockets := range []bool{false, true} {
			w := newWorld(t, Config{Sockets: sockets})
			call(t, w.dial(), 1, tc.unread)
			w.do(func() {
				c, now := w.server.conns[0], w.loop.Now()
				c.unanswered = tc.burst
				c.coalesce(tc.burst, limit, now)
				w.server.coalescer.conns, c.coalescing, c.unanswered = nil, false, tc.next
				c.coalesce(tc.next, limit, now.Add(tc.pause))
				if got := w.server.Streaming(); got != tc.want {
					t.Errorf("%s, sockets %v: streaming is %v", tc.name, sockets, got)
				}
			})
		}
	}
}

func TestBulkStreamIsReadCompletely(t *testing.T) {
	const n = 4 * bulkRequests // several batches
	for _, hangUp := range []bool{false, true} {
		w := newWorld(t, Config{})
		c := w.dial()
		call(t, c, 1, 1) // the event stays unread
		// A wake-up that fails would close the connection.
		w.eventually("the wake-up", func() bool { return len(w.server.dirty) == 0 })
		w.do(func() {
			if stream(t, c, 0, n); hangUp {
				c.Close()
			}
		})
		w.eventually("all requests in order, and the end of the stream", func() bool {
			return len(w.got) == n && slices.IsSorted(w.got) && !w.server.Streaming()
		})
	}
}

func TestThrottledClientStreamsOnlyIfItReads(t *testing.T) {
	for timeout, want := range map[time.Duration]bool{readTimeout: true, warningTimeout: false} {
		c := new(conn)
		s := Server{queued: []*conn{c}}
		if c.throttle.start(1, timeout, &c.out); s.Streaming() != want {
			t.Errorf("throttled for %v: streaming is %v", timeout, !want)
		}
	}
}
