package ipcserver

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/service"
)

func (w *world) wantServedBeforeExit(want []uint32) {
	w.t.Helper()
	w.eventually("the connection is closed", func() bool { return w.exits == 1 })
	w.do(func() {
		if !slices.Equal(w.got, want) {
			w.t.Errorf("served %v, want %v", w.got, want)
		}
	})
}

func TestAcceptedRequestsOutliveTheirClient(t *testing.T) {
	requests := []uint32{1, 2, 3, 4, 5, 6, 7}
	for name, afterExit := range map[string]func(*world){
		"several batches": func(*world) {},
		"failed wake-up":  func(w *world) { w.conns[0].Event(message(200, 0)) },
		"queued events": func(w *world) {
			for range 5000 {
				w.conns[0].Event(message(200, 0))
			}
		},
		"back-pressure":   func(w *world) { w.hold = true },
		"synchronization": func(w *world) { w.word = service.FlowOffBulk },
	} {
		for _, sockets := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/sockets=", sockets), func(t *testing.T) {
				w := newCoroWorld(t, Config{Sockets: sockets})
				c := w.dial()
				call(t, c, 1, 1) // leaves an unread event
				w.do(func() {
					for _, v := range requests {
						if err := c.Send(1, [][]byte{message(2, v)}); err != nil {
							t.Error(err)
						}
					}
					c.Close()
					afterExit(w)
					w.batch = 2
					w.server.FlowChanged()
				})
				w.do(func() {
					w.loop.After(10*time.Millisecond, func() {
						w.hold, w.word = false, service.FlowOpen
						w.server.FlowChanged()
					})
				})
				w.wantServedBeforeExit(requests)
			})
		}
	}
}

func TestCoroipcAcceptsOnlyServedRequests(t *testing.T) {
	w := newCoroWorld(t, Config{})
	c, err := w.dialCoro(cpg3x)
	if err != nil {
		t.Fatal(err)
	}
	ask(t, c, 2, 1)
	_ = c.Close()
	w.wantServedBeforeExit([]uint32{1})
}
