package srp

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// weights has the votes of each node.
type weights struct {
	votes  []int
	device bool
}

func (q weights) Majority(nodes []totem.NodeID) bool {
	lead := 0
	for i, votes := range q.votes {
		if !slices.Contains(nodes, totem.NodeID(i+1)) {
			votes = -votes
		}
		lead += votes
	}
	return lead > 0 && 2*len(nodes) > len(q.votes)
}

func (q weights) Yields() bool { return !q.device }

func (q weights) form(t *testing.T) *world {
	w := uniform(len(q.votes), time.Millisecond).form(t, func(c *Config) { c.Quorum = q })
	w.converse(2, 1, 5, 0)
	return w
}

// The first nodes, among them the sequencer, are cut off from the rest and keep sending.
func TestOnlyAMajorityDeliversWithoutTheToken(t *testing.T) {
	for name, c := range map[string]struct {
		votes    []int
		side     []totem.NodeID
		delivers bool
	}{
		"one of three":   {[]int{1, 1, 1}, []totem.NodeID{2}, false},
		"two of three":   {[]int{1, 1, 1}, []totem.NodeID{2, 1}, true},
		"two light ones": {[]int{1, 1, 3}, []totem.NodeID{2, 1}, false},
		"two of four":    {[]int{1, 1, 1, 1}, []totem.NodeID{2, 3}, false},
		"three of seven": {[]int{1, 1, 1, 1, 1, 1, 1}, []totem.NodeID{2, 1, 5}, false},
		"four of seven":  {[]int{1, 1, 1, 1, 1, 1, 1}, []totem.NodeID{2, 1, 5, 7}, true},
	} {
		for _, idle := range []time.Duration{20 * time.Millisecond, time.Second} {
			w := weights{votes: c.votes}.form(t)
			w.runFor(idle)
			expect(t, name+": sequencer", w.node(2).m.Stats(w.now).Shortcuts.Sequencer, 2)
			for _, id := range c.side {
				w.node(id).group = 1
			}
			w.runFor(10 * time.Millisecond) // the token's last pass
			before := w.node(2).m.stats.Delivered
			for i := range 30 {
				w.node(c.side[i%len(c.side)]).send(8)
				w.runFor(5 * time.Millisecond)
			}
			for _, id := range c.side {
				expect(t, name+": delivers", w.node(id).m.stats.Delivered > before, c.delivers)
			}
		}
	}
}

// The majority has only the second of two messages, which it would discard in a recovery.
func TestReceiptsEndAtAGap(t *testing.T) {
	w := weights{votes: []int{1, 1, 1, 1, 1}}.form(t)
	w.runFor(time.Second)
	n := w.node(2)
	before := n.m.Delivered()
	w.drop = func(_, _ *node, frame []byte) bool {
		var in wire.Mcast
		return in.Parse(frame) == nil && in.Seq == before.Next()
	}
	for range 2 {
		n.send(8)
		w.runFor(20 * time.Millisecond)
	}
	expect(t, "last delivery", n.m.Delivered(), before)
	w.drop = nil
	w.transfer(2, 2)
}

func TestTokenReplacesLostReceipts(t *testing.T) {
	w := weights{votes: []int{1, 1, 1, 1, 1}}.form(t)
	lost := 0
	w.drop = func(_, _ *node, frame []byte) bool {
		receipt := new(wire.Receipt).Parse(frame[wire.HoldCancelLen:], false)
		if receipt {
			lost++
		}
		return receipt
	}
	if slowest := w.converse(2, 1, 20, time.Second).percentile(100); lost == 0 || slowest > 40*time.Millisecond {
		t.Errorf("an exchange takes %v, with %d receipts lost", slowest, lost)
	}
}

func TestNoSequencerWithAQuorumDevice(t *testing.T) {
	for _, n := range (weights{votes: []int{1, 1, 1, 1}, device: true}).form(t).nodes {
		expect(t, "frames sent without the token", n.m.stats.Shortcuts.Sent, 0)
	}
}

// The windows have grown, and the sender is cut off just as the token arrives.
func TestLastVisitDeliversNoMoreAloneThanUpstream(t *testing.T) {
	for _, nodes := range []int{2, 3, 5} {
		w := weights{votes: slices.Repeat([]int{1}, nodes)}.form(t)
		n, visit := w.node(1), 0
		for range 5000 {
			n.send(1000)
		}
		for visit <= 2*startVisit {
			before := n.m.stats.McastTx
			w.await("a visit", func() bool { return n.m.stats.McastTx > before })
			visit = int(n.m.stats.McastTx - before)
		}
		w.drop = func(from, _ *node, _ []byte) bool { return from == n }
		w.runFor(100 * time.Millisecond)
		if alone := int32(n.m.Delivered().Sub(w.node(2).m.order.high)); alone <= 0 || alone > startVisit {
			t.Errorf("%d nodes: %d frames are delivered alone", nodes, alone)
		}
	}
}
