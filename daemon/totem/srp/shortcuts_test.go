package srp

import (
	"bytes"
	"math/rand"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/tests/seed"
)

// route follows the successors, which must form one cycle.
func (w *world) route() (order []totem.NodeID, length time.Duration) {
	id := totem.NodeID(1)
	for range w.nodes {
		next := w.node(id).m.Stats(w.now).Shortcuts.Successor
		order, length, id = append(order, id), length+w.distance(id, next), next
	}
	expect(w.t, "end of the route", id, 1)
	expectList(w.t, "nodes on the route", slices.Sorted(slices.Values(order)), w.node(1).m.Members()...)
	return order, length
}

func (n *node) turnShortcuts(on bool) {
	c := n.m.Config()
	c.ShortcutsOff = !on
	n.m.Reconfigure(c)
}

func (n *node) tryReplace() bool {
	ready := n.m.SuspendShortcuts(n.w.now)
	if n.execute(); ready {
		n.replace()
	}
	return ready
}

func TestRouteVisitsEachSiteOnce(t *testing.T) {
	const d = 5 * time.Millisecond
	for of, crossings := range map[string]time.Duration{"abab": 2, "abababab": 2, "abbaabab": 2, "abcabcabc": 3, "abcdabcdabcd": 4} {
		_, length := sites(of, d).form(t).route()
		expect(t, of, length, crossings*d)
	}
	order, _ := uniform(5, d).form(t).route()
	expectList(t, "equal distances", order, 1, 2, 3, 4, 5)
}

func TestRouteFollowsTheNetwork(t *testing.T) {
	w := uniform(6, 0).form(t)
	const d = 5 * time.Millisecond
	for _, next := range []struct {
		sites  string
		length time.Duration
	}{{"ababab", 2 * d}, {"abcabc", 3 * d}, {"aaabbb", 2 * d}} {
		w.distance = sites(next.sites, d).distance
		w.converse(1, 3, 40, 200*time.Millisecond)
		_, length := w.route()
		expect(t, next.sites, length, next.length)
		expect(t, "sequenced", w.node(1).m.Sequenced(), true)
	}
}

func TestOneMemberTurnsShortcutsOff(t *testing.T) {
	w := sites("ababab", 5*time.Millisecond).form(t)
	ring := w.node(1).m.Ring()
	for _, n := range w.nodes {
		for _, on := range []bool{false, true} {
			n.turnShortcuts(on)
			w.converse(1, 3, 20, 100*time.Millisecond)
			order, _ := w.route()
			expect(t, "rerouted", !slices.IsSorted(order), on)
			expect(t, "sequenced", w.node(1).m.Sequenced(), on)
		}
	}
	expect(t, "ring", w.node(1).m.Ring(), ring)
}

// The route changes from 1, 2, 3, 4 to 1, 3, 4, 2, so the token returns to node 3 without a visit to node 2.
func TestRoutingConfirmsNothing(t *testing.T) {
	for wait := time.Duration(0); wait < 100*time.Millisecond; wait += 10 * time.Millisecond {
		w := sites("abab", 5*time.Millisecond).form(t)
		sender, deaf := w.node(3), w.node(2)
		sender.src.guarantee = totem.Safe
		sender.turnShortcuts(false)
		w.converse(3, 1, 3, 0)
		w.drop = func(_, to *node, frame []byte) bool { return to == deaf && new(wire.Mcast).Parse(frame) == nil }
		sender.turnShortcuts(true)
		w.runFor(wait)
		before := len(sender.hist.events)
		sender.send(8)
		w.runFor(200 * time.Millisecond)
		order, _ := w.route()
		expectList(t, "route", order, 1, 3, 4, 2)
		expect(t, "deliveries", len(sender.hist.events), before)
	}
}

func TestMixedRingHasNoShortcuts(t *testing.T) {
	for old := range totem.NodeID(4) {
		w := sites("abab", 5*time.Millisecond).form(t, func(c *Config) { c.Shortcuts = c.NodeID != old+1 })
		w.converse(1, 3, 20, 0)
		for _, n := range w.nodes {
			expect(t, "state", n.m.Stats(w.now).Shortcuts, ShortcutStats{Successor: n.id%4 + 1})
			expect(t, "ready for a hand-over", n.tryReplace(), true)
		}
	}
}

// Nodes 1 and 3 are no neighbours, so the ring works without their path.
func TestBrokenPathToTheSequencer(t *testing.T) {
	for _, cut := range [][2]totem.NodeID{{1, 3}, {3, 1}} {
		w := uniform(5, time.Millisecond).form(t)
		w.converse(1, 3, 5, 0)
		ring := w.node(1).m.Ring()
		w.drop = func(from, to *node, _ []byte) bool { return cut == [2]totem.NodeID{from.id, to.id} }
		if slowest := w.converse(1, 3, 300, 50*time.Millisecond).percentile(100); slowest > 60*time.Millisecond {
			t.Errorf("cut %v: an exchange takes %v", cut, slowest)
		}
		expect(t, "ring", w.node(1).m.Ring(), ring)
	}
}

func TestFloodReturnsTheRightToTheToken(t *testing.T) {
	w := uniform(5, time.Millisecond).form(t)
	for _, id := range []totem.NodeID{2, 4} {
		w.converse(2, 1, 30, 10*time.Millisecond)
		expect(t, "sequenced before", w.node(3).m.Sequenced(), true)
		for range 2000 {
			w.node(id).send(1400)
		}
		w.runFor(20 * time.Millisecond)
		expect(t, "sequenced in the flood", w.node(3).m.Sequenced(), false)
		w.transfer(id, 3)
	}
}

// A sequencer and its receipts would add to the load of a link whose queue is already full.
func TestQueueReturnsTheRightToTheToken(t *testing.T) {
	w := uniform(5, time.Millisecond).form(t)
	w.converse(2, 1, 30, 10*time.Millisecond)
	expect(t, "sequenced before", w.node(3).m.Sequenced(), true)
	near := w.distance
	w.distance = func(from, to totem.NodeID) time.Duration {
		if from == 5 {
			return 300 * time.Millisecond
		}
		return near(from, to)
	}
	w.converse(2, 1, 30, 100*time.Millisecond)
	expect(t, "queue detected", slices.ContainsFunc(w.nodes, func(n *node) bool { return n.m.detector.Queueing() }), true)
	expect(t, "sequenced beside the queue", w.node(3).m.Sequenced(), false)
}

// TestShortcutSearch overlaps conversations with loss, changes of the route, failures, live upgrades and rollbacks to a
// release without the shortcuts. SEED runs one seed; SEEDS runs that many.
func TestShortcutSearch(t *testing.T) {
	seed.Each(t, 0, 60, func(t *testing.T, s uint64) { searchShortcuts(t, int64(s)) })
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.Intn(len(values))] }

func searchShortcuts(t *testing.T, s int64) {
	const ms = time.Millisecond
	r := rand.New(rand.NewSource(s))
	w := newWorld(t, s, 2+r.Intn(6))
	relocate := func() {
		of := make([]byte, len(w.nodes))
		for i := range of {
			of[i] = byte(r.Intn(3))
		}
		w.distance = sites(string(of), oneOf(r, ms/2, 2*ms, 8*ms)).distance
	}
	relocate()
	jitter, late := oneOf(r, 1, ms/5, ms), oneOf(r, 0, 0.02)
	w.delay = func() time.Duration {
		if r.Float64() < late {
			return time.Duration(r.Int63n(int64(80 * ms)))
		}
		return 4*hop + time.Duration(r.Int63n(int64(jitter)))
	}
	start, perVisit, holdAfter := oneOf[uint32](r, 0, 0xffffff00, 0x7fffff00), oneOf(r, 0, 0, 2, 5), oneOf(r, 30, 30, 2)
	old, misjudged := map[totem.NodeID]bool{}, oneOf(r, 0, 0.1, 0.5)
	w.config = func(c *Config) {
		withShortcuts(c)
		c.Shortcuts, c.StartSeq, c.MaxMessages, c.SeqnoUnchangedConst, c.NoQuarantine = !old[c.NodeID], start, perVisit, holdAfter, true
		c.Buggify = func(place string) bool { return place == "sequencer misjudged" && r.Float64() < misjudged }
	}
	frames := map[frameID][]byte{}
	w.onSend = func(_ *node, _ totem.NodeID, frame []byte) {
		var in wire.Mcast
		if in.Parse(frame) != nil {
			return
		}
		id := frameID{in.Ring, in.Seq}
		if first, used := frames[id]; used && !bytes.Equal(first, frame) {
			t.Fatalf("%s: two messages have the number %v", w.stamp(), id)
		}
		frames[id] = slices.Clone(frame)
	}
	for _, n := range w.nodes {
		n.boot()
	}
	w.runUntilFormed(time.Minute)
	w.runFor(time.Second)
	ring := w.node(1).m.Ring()
	w.loss, w.dup = oneOf(r, 0, 0.01, 0.05, 0.15), oneOf(r, 0, 0.2)
	talkers, failures, safe := []*node{oneOf(r, w.nodes...), oneOf(r, w.nodes...), oneOf(r, w.nodes...)}, r.Intn(2) == 0, oneOf(r, 0, 0, 0.1)
	var replacing *node
	for range 600 {
		w.runFor(time.Duration(r.Int63n(int64(oneOf(r, ms/10, ms, 5*ms, 30*ms)))))
		n := oneOf(r, w.nodes...)
		switch x := r.Intn(300); {
		case x < 5 && replacing == nil && len(old) == 0:
			if replacing = n; x < 3 {
				old[n.id] = true
			}
		case x < 30 && replacing == nil && old[n.id]:
			replacing = n
			clear(old)
		case x < 34:
			talkers[x%len(talkers)] = oneOf(r, n, talkers[0])
		case x < 35:
			relocate()
		case x < 70:
			n.turnShortcuts(x > 36)
		case x < 71:
			w.runFor(time.Second)
		case x < 72 && failures:
			n.crash()
			n.boot()
		case x < 90 && failures:
			if n.group = 0; x == 72 {
				n.group = 1
			}
		default:
			n = oneOf(r, talkers...)
			if n.src.guarantee = totem.Agreed; r.Float64() < safe {
				n.src.guarantee = totem.Safe
			}
			for range oneOf(r, 1, 1, 1, 1, 3) {
				n.send(8)
			}
		}
		if replacing != nil && replacing.m.State() == Operational && replacing.tryReplace() {
			replacing = nil
		}
	}
	if !failures && w.loss <= 0.01 {
		expect(t, "ring", w.node(1).m.Ring(), ring)
	}
	w.loss, late = 0, 0
	for _, n := range w.nodes {
		n.group = 0
	}
	w.runFor(5 * time.Second)
	w.runUntilFormed(time.Minute)
	for _, n := range w.nodes {
		w.transfer(n.id, n.id)
	}
	w.runFor(3 * time.Second)
	w.route()
	for _, n := range w.nodes {
		expect(t, "FAILED TO RECEIVE", n.m.stats.FailedToRecv, 0)
	}
	if err := checkHistories(w.hists, true); err != nil {
		t.Error(err)
	}
}
