package srp

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func withRest(c *Config) { c.Rest = true }

func isToken(frame []byte) bool {
	h, err := wire.ParseHeader(frame)
	return err == nil && h.Type == wire.TypeToken
}

// rotationsPerMessage sends single messages from one node after the other. It also returns their longest latency.
func (w *world) rotationsPerMessage() (rotations float64, slowest time.Duration) {
	const messages = 40
	tokens := 0
	w.onSend = func(_ *node, _ totem.NodeID, frame []byte) {
		if isToken(frame) {
			tokens++
		}
	}
	for i := range messages {
		start := w.now
		w.transfer(totem.NodeID(i%len(w.nodes)+1), totem.NodeID((i+1)%len(w.nodes)+1))
		slowest = max(slowest, w.now.Sub(start))
		w.runFor(100 * time.Millisecond)
	}
	return float64(tokens) / messages / float64(len(w.nodes)), slowest
}

func TestTokenRestsWhenAllHaveTheMessages(t *testing.T) {
	for _, nodes := range []int{2, 3, 16} {
		w := uniform(nodes, 0).form(t, withRest)
		rotations, slowest := w.rotationsPerMessage()
		if rotations > 3 || slowest > time.Duration(nodes+2)*hop {
			t.Errorf("%d nodes: %.1f rotations for a message, which takes up to %v", nodes, rotations, slowest)
		}
	}
}

func TestTokenRestsOnlyOnceAwaitedMessagesAreSafe(t *testing.T) {
	w := uniform(5, 0).form(t, withRest)
	w.transfer(4, 2)
	m, start := w.node(2).m, w.now
	m.AwaitingSafe()
	w.await("the confirmation", func() bool { return m.Safe() == m.Delivered() })
	if took := w.now.Sub(start); took > 3*5*hop {
		t.Errorf("the confirmation takes %v", took)
	}
}

func TestTokenKeepsRotatingUnlessAllRest(t *testing.T) {
	for name, change := range map[string]func(*Config){
		"the representative has seqno_unchanged_const": func(c *Config) { c.Rest = c.NodeID != 1 },
		"a member has it":            func(c *Config) { c.Rest = c.NodeID != 3 },
		"a member drops the trailer": func(c *Config) { c.Rest, c.Shortcuts = true, c.NodeID != 3 },
		"a member follows C's rules": func(c *Config) {
			c.Rest, c.Shortcuts, c.Adapt, c.WindowSize, c.MaxMessages = true, c.NodeID != 3, c.NodeID != 3, 50, 17
		},
	} {
		if rotations, slowest := uniform(4, 0).form(t, change).rotationsPerMessage(); rotations < 30 || slowest > 6*hop {
			t.Errorf("%s: %.1f rotations for a message, which takes up to %v", name, rotations, slowest)
		}
	}
}

func TestRestDoesNotSlowAConversation(t *testing.T) {
	for _, p := range []topology{uniform(3, 0), uniform(8, 0), uniform(3, time.Millisecond), sites("aabb", 5*time.Millisecond)} {
		with, without := p.form(t, withRest).converse(3, 2, 100, 0).percentile(90), p.form(t).converse(3, 2, 100, 0).percentile(90)
		if with > without {
			t.Errorf("%s: %v, and %v without the rest", p.name, with, without)
		}
	}
}

// Whichever frame around a message is lost, the next message does not wait for the slow retransmission of an idle ring.
func TestLossAroundARestIsRepairedSoon(t *testing.T) {
	w := uniform(4, 0).form(t, withRest)
	for sender := range totem.NodeID(4) {
		for lost := range 24 {
			for _, pause := range []time.Duration{300 * time.Microsecond, 20 * time.Millisecond} {
				w.runFor(100 * time.Millisecond)
				frames := 0
				w.drop = func(_, _ *node, _ []byte) bool { frames++; return frames == lost+1 }
				start := w.now
				w.transfer(sender+1, 2)
				w.runFor(pause)
				w.transfer(3, 4)
				if took := w.now.Sub(start) - pause; took > 15*time.Millisecond {
					t.Errorf("%s: two messages take %v", fmt.Sprint("sender ", sender+1, ", frame ", lost, ", pause ", pause), took)
				}
			}
		}
	}
}

func TestRouteIsMeasuredOnlyWithoutARest(t *testing.T) {
	w := uniform(6, 0).form(t, withRest)
	w.converse(1, 3, 10, 200*time.Millisecond)
	round := w.node(1).m.detector.Monitor.Round()
	w.converse(1, 3, 60, 200*time.Millisecond)
	expect(t, "the round of probes", w.node(1).m.detector.Monitor.Round(), round)

	const d = 5 * time.Millisecond
	w.distance = sites("ababab", d).distance
	w.converse(1, 3, 100, 200*time.Millisecond)
	_, length := w.route()
	expect(t, "the route", length, 2*d)
}
