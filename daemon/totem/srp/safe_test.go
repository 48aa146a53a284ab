package srp

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// TestSafe: the sender knows soon that all have a message. If one of them misses it, the sender does not believe so.
func TestSafe(t *testing.T) {
	w := ring(t, 3, nil)
	deaf := false
	w.drop = func(from, to *node, frame []byte) bool {
		return deaf && to.id == 3 && wire.Type(frame[3]) == wire.TypeMcast
	}
	for _, deaf = range []bool{false, true} {
		before := w.node(1).m.Delivered()
		w.node(1).send(100)
		rotation := 0
		for w.node(1).m.Safe().LTE(before) && rotation < 20 {
			w.runFor(300 * time.Microsecond)
			rotation++
		}
		if deaf != (rotation == 20) || !deaf && rotation > 2 {
			t.Errorf("deaf %v: known after %d rotations", deaf, rotation)
		}
	}
}

// A ring that has gone idle while a member lacked a safe message delivers it without waiting for further token holds.
func TestSafeMessageEndsTheHold(t *testing.T) {
	for sender := totem.NodeID(1); sender <= 3; sender++ {
		w := ring(t, 3, func(c *Config) { c.SeqnoUnchangedConst = 1 })
		w.runFor(time.Second)
		delivered := 0
		w.onEvent = func(*node, event) { delivered++ }
		w.node(sender).src.guarantee = totem.Safe
		slow, lose, received := sender%3+1, true, false
		w.drop = func(_, to *node, frame []byte) bool {
			missed := to.id == slow && wire.Type(frame[3]) == wire.TypeMcast
			received = received || missed && !lose
			return missed && lose
		}
		w.node(sender).send(100)
		if w.runFor(500 * time.Millisecond); delivered != 0 {
			t.Errorf("node %d lacks the message, but %d nodes delivered it", slow, delivered)
		}
		lose = false
		for i := 0; i < 2000 && !received; i++ {
			w.runFor(time.Millisecond)
		}
		// The member reports its receipt at the next visit of the token, which one hold can precede.
		if w.runFor(testConfig(1).Hold + 20*time.Millisecond); delivered != 3 {
			t.Errorf("%d nodes delivered the message of node %d", delivered, sender)
		}
	}
}
