package srp

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// The token goes ahead of the messages on a ring whose members all take that, and on no other.
func TestTokenFirst(t *testing.T) {
	for _, tt := range []struct {
		name string
		able int // nodes 1 to able
		want bool
	}{{"all", 3, true}, {"one does not", 2, false}} {
		t.Run(tt.name, func(t *testing.T) {
			w := ring(t, 3, func(c *Config) {
				if c.Adapt = int(c.NodeID) <= tt.able; c.Adapt {
					c.WindowSize, c.MaxMessages = 0, 0
				}
			})
			w.loss = 0.2 // a frame that tells it can be lost
			w.runFor(10 * time.Second)
			w.loss = 0
			w.runUntilFormed(10 * time.Second)
			for range 100 { // visits, after which it is told again
				w.node(1).send(100)
				w.runFor(10 * time.Millisecond)
			}
			for _, n := range w.nodes {
				if got := n.m.Stats(w.now).TokenFirst; got != tt.want {
					t.Errorf("node %d: %v", n.id, got)
				}
			}
			// What a node sends in one visit leaves in one instant.
			var token clock.Instant
			first := 0
			sentAgain := func() (sum uint64) {
				for _, n := range w.nodes {
					sum += n.m.Stats(w.now).McastRetx
				}
				return sum
			}
			before := sentAgain()
			// Messages take longer than tokens.
			late := false
			w.delay = func() time.Duration {
				if late {
					return 250 * time.Microsecond
				}
				return 100 * time.Microsecond
			}
			w.onSend = func(from *node, _ totem.NodeID, frame []byte) {
				h, err := wire.ParseHeader(frame)
				late = err == nil && h.Type == wire.TypeMcast
				switch {
				case err != nil || from.id != 1:
				case h.Type == wire.TypeToken:
					token = w.now
				case h.Type == wire.TypeMcast && token == w.now:
					first++
				}
			}
			for range tuning.TokenFirstBurst / testMTU {
				w.node(1).send(100)
			}
			w.runFor(100 * time.Millisecond)
			if few := first; few > 0 {
				t.Errorf("%d of few messages wait for the token", few)
			}
			for range 3000 {
				w.node(1).send(100)
			}
			w.runFor(time.Second)
			if (first > 500) != tt.want {
				t.Errorf("the token goes ahead of %d messages", first)
			}
			if again := sentAgain() - before; again > 0 {
				t.Errorf("%d messages were sent again, and none was lost", again)
			}
			if err := checkHistories(w.hists, true); err != nil {
				t.Error(err)
			}
		})
	}
}
