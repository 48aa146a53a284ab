package ipcserver

import (
	"slices"
	"testing"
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
