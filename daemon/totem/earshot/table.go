package earshot

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Table is what one node knows of who hears whom.
type Table struct {
	Self totem.NodeID `handover:"Self"`
	// Window is how long a node must be silent for another that is listening.
	Window time.Duration `handover:"Window"`
	// Life is how long word of a node is good for.
	Life time.Duration `handover:"Life"`
	// Consensus is how long a node that hears nobody counts on its last ring. The others do not go on without it before.
	Consensus time.Duration `handover:"Consensus"`
	// Votes, optional, are those of all configured nodes.
	Votes map[totem.NodeID]uint32 `handover:"-"`

	calling clock.Instant `handover:"calling"` // since when this node sends what all can hear; 0 if it does not
	nodes   []node        `handover:"nodes"`   // in ascending order, without this one
	last    question      `handover:"last"`
}

// node is another node.
type node struct {
	id      totem.NodeID   `handover:"id"`
	heard   clock.Instant  `handover:"heard"` // the last frame from it
	since   clock.Instant  `handover:"since"` // the first one of those without a gap
	said    clock.Instant  `handover:"said"`  // when it said the following
	calling time.Duration  `handover:"calling"`
	ring    totem.RingID   `handover:"ring"`
	strange bool           `handover:"strange"`
	onRing  bool           `handover:"onRing"`
	deaf    []totem.NodeID `handover:"deaf"`
	unseen  bool           `handover:"unseen"` // only others, or the configuration, name it
}

// Listen sets the times for nodes that call at an interval.
func (t *Table) Listen(every, consensus time.Duration) {
	t.Window, t.Life, t.Consensus = 4*every, 5*every, consensus
}

// place is where a node is in the list, or would be.
func (t *Table) place(id totem.NodeID) (i int, there bool) {
	i = sort.Search(len(t.nodes), func(i int) bool { return t.nodes[i].id >= id })
	return i, i < len(t.nodes) && t.nodes[i].id == id
}

func (t *Table) find(id totem.NodeID) *node {
	i, ok := t.place(id)
	if !ok {
		return nil
	}
	return &t.nodes[i]
}

// Know makes the table contain a node. It returns nil for this one, and if the table is full.
func (t *Table) Know(id totem.NodeID) *node {
	i, ok := t.place(id)
	if !ok {
		if id == 0 || id == t.Self || len(t.nodes) == totem.MaxNodes {
			return nil
		}
		t.nodes = slices.Insert(t.nodes, i, node{id: id})
	}
	t.nodes[i].unseen = false
	return &t.nodes[i]
}

// Expect makes the table contain the nodes that the configuration names, and no longer those that it named before.
func (t *Table) Expect(nodes, before []totem.NodeID) {
	for _, id := range before {
		if !slices.Contains(nodes, id) {
			t.Forget(id)
		}
	}
	for _, id := range nodes {
		t.Learn(id)
	}
}

// Learn makes the table contain a node that others have named.
func (t *Table) Learn(id totem.NodeID) {
	if _, ok := t.place(id); ok {
		return
	}
	if n := t.Know(id); n != nil {
		n.unseen = true
	}
}

// Forget takes a node out that has left in order.
func (t *Table) Forget(id totem.NodeID) {
	t.nodes = slices.DeleteFunc(t.nodes, func(n node) bool { return n.id == id })
}

// Call says whether this node sends frames that all can hear, at least one each window.
func (t *Table) Call(now clock.Instant, on bool) {
	switch {
	case !on:
		t.calling = 0
	case t.calling == 0:
		t.calling = now
	}
}

// Slept takes note that this node has heard nothing for a while because it did not run.
func (t *Table) Slept(now clock.Instant) {
	if t.calling != 0 {
		t.calling = now
	}
}

// Heard takes note of a frame that came from a node itself.
func (t *Table) Heard(now clock.Instant, id totem.NodeID) {
	if n := t.Know(id); n != nil {
		if now.Sub(n.heard) > t.gap() {
			n.since = now
		}
		n.heard = now
	}
}

// Take takes what a node has said, from it or from another.
func (t *Table) Take(now clock.Instant, h *wire.Hearing) {
	at := now.Add(-h.Age)
	if h.Node == t.Self || !t.fresh(now, at) {
		return
	}
	if n := t.Know(h.Node); n != nil && at > n.said {
		n.said, n.calling, n.ring, n.strange, n.onRing = at, h.Calling, h.Ring, h.Strange, h.OnRing
		n.deaf = append(n.deaf[:0], h.Deaf...)
	}
}

// gap is how long a node that calls may be silent, by lost frames or because it did not run.
func (t *Table) gap() time.Duration { return t.Window * 3 / 4 }

func (t *Table) fresh(now, at clock.Instant) bool { return at != 0 && now.Sub(at) <= t.Life }

func (t *Table) alive(now clock.Instant, n *node) bool {
	return t.fresh(now, n.heard) || t.fresh(now, n.said)
}

// Calls reports whether a node has given a sign of life lately, to this one or to another. One that has just died is still known.
func (t *Table) Calls(now clock.Instant, id totem.NodeID) bool {
	n := t.find(id)
	return n != nil && t.called(now, n)
}

// called reports whether a node had given a sign of life shortly before an instant.
func (t *Table) called(at clock.Instant, n *node) bool {
	return at.Sub(max(n.heard, n.said)) <= t.gap()
}

// steady reports whether a node has been calling for a window without a gap, so that who has not heard it is deaf to it.
func (t *Table) steady(now clock.Instant, n *node) bool {
	if t.fresh(now, n.heard) {
		return now.Sub(n.since) >= t.Window
	}
	return t.fresh(now, n.said) && n.calling >= t.Window
}

// deafTo reports whether this node does not hear another. Who is on its ring is heard.
func (t *Table) deafTo(now clock.Instant, n *node, ring []totem.NodeID) bool {
	return t.calling != 0 && now.Sub(max(n.heard, t.calling)) >= t.Window && !slices.Contains(ring, n.id)
}

// settled reports whether this node has been calling for so long that it misses those that it has never seen, too. They may hear it, and
// would invite it again and again. While a cluster starts there is no need to name all that have not come yet.
func (t *Table) settled(now clock.Instant) bool { return now.Sub(t.calling) >= 2*t.Consensus }

// Needed reports whether the nodes of a ring must go on calling: one of them hears somebody else.
func (t *Table) Needed(now clock.Instant, ring []totem.NodeID) bool {
	return t.strangers(now, ring) ||
		slices.ContainsFunc(t.nodes, func(n node) bool { return n.strange && n.onRing && t.fresh(now, n.said) && slices.Contains(ring, n.id) })
}

// strangers reports whether a node is alive that is not on the ring.
func (t *Table) strangers(now clock.Instant, ring []totem.NodeID) bool {
	return slices.ContainsFunc(t.nodes, func(n node) bool { return t.alive(now, &n) && !slices.Contains(ring, n.id) })
}

// Missing reports whether a node that is known is not on the ring.
func (t *Table) Missing(ring []totem.NodeID) bool {
	return slices.ContainsFunc(t.nodes, func(n node) bool { return !slices.Contains(ring, n.id) })
}

// Report appends what this node has to say: to whom it is deaf, and what it knows of others. It is empty where all hear each other.
// id is that of its last ring; ring are the members, or nil if it has left it.
func (t *Table) Report(now clock.Instant, list []wire.Hearing, id totem.RingID, ring []totem.NodeID) []wire.Hearing {
	if t.calling == 0 {
		return list
	}
	own := wire.Hearing{Node: t.Self, Calling: now.Sub(t.calling), Ring: id, OnRing: len(ring) > 0, Strange: t.strangers(now, ring)}
	for i := range t.nodes {
		if n := &t.nodes[i]; t.deafTo(now, n, ring) && (!n.unseen || t.settled(now)) {
			own.Deaf = append(own.Deaf, n.id)
		}
	}
	from := len(list)
	list = append(list, own)
	for i := range t.nodes {
		n := &t.nodes[i]
		if t.fresh(now, n.said) && t.steady(now, n) && (t.matters(now, n) || t.unheard(now, n.id)) {
			list = append(list, wire.Hearing{Node: n.id, Age: now.Sub(n.said), Calling: n.calling, Ring: n.ring, Strange: n.strange,
				OnRing: n.onRing, Deaf: n.deaf})
		}
	}
	if len(list) == from+1 && len(own.Deaf) == 0 && !own.Strange {
		return list[:from]
	}
	return list
}

// missed reports whether a node was calling while another one did not hear it, which said so at an instant. If it was silent itself,
// it is dead or pauses.
func (t *Table) missed(now clock.Instant, n *node, at clock.Instant) bool {
	return t.steady(now, n) && t.called(at, n)
}

// matters reports whether a node has said that it is deaf to one that was calling.
func (t *Table) matters(now clock.Instant, n *node) bool {
	return t.fresh(now, n.said) && slices.ContainsFunc(n.deaf, func(id totem.NodeID) bool { return t.wasThere(now, n, id) })
}

// claims reports whether a node has said that it is deaf to another one, which it should have heard.
func (t *Table) claims(now clock.Instant, n *node, id totem.NodeID) bool {
	return t.fresh(now, n.said) && slices.Contains(n.deaf, id) && t.wasThere(now, n, id)
}

// wasThere reports whether a node was calling when another one said to whom it is deaf.
func (t *Table) wasThere(now clock.Instant, n *node, id totem.NodeID) bool {
	if id == t.Self {
		return true
	}
	o := t.find(id)
	return o != nil && t.missed(now, o, n.said)
}

// unheard reports whether somebody has said that it is deaf to a node.
func (t *Table) unheard(now clock.Instant, id totem.NodeID) bool {
	return slices.ContainsFunc(t.nodes, func(n node) bool { return t.fresh(now, n.said) && slices.Contains(n.deaf, id) })
}

// Parted reports whether a node and a member of a ring do not hear each other, as one of them has said.
func (t *Table) Parted(now clock.Instant, id totem.NodeID, ring []totem.NodeID) bool {
	return slices.ContainsFunc(t.nodes, func(n node) bool {
		return t.fresh(now, n.said) && slices.ContainsFunc(n.deaf, func(to totem.NodeID) bool {
			return to == id && slices.Contains(ring, n.id) || n.id == id && slices.Contains(ring, to)
		})
	})
}

// Silent reports whether nobody hears a node that should call: this one has heard nothing since an instant nor for a window, and the
// others that call say the same. Nodes that say nothing of whom they hear do not count.
func (t *Table) Silent(now clock.Instant, id totem.NodeID, since clock.Instant) bool {
	n := t.find(id)
	return n != nil && n.heard <= since && t.deafTo(now, n, nil) &&
		!slices.ContainsFunc(t.nodes, func(o node) bool { return o.id != id && t.fresh(now, o.said) && !slices.Contains(o.deaf, id) })
}

// Apart is what follows for this node.
type Apart struct {
	// With are the nodes that it should form a ring with, itself included.
	With []totem.NodeID `handover:"With"`
	// Shut are the nodes that it must refuse meanwhile, and Rings those that they are on.
	Shut  []totem.NodeID `handover:"Shut"`
	Rings []totem.RingID `handover:"Rings"`
	// Pairs are the reason: the first does not hear the second.
	Pairs [][2]totem.NodeID `handover:"Pairs"`
}

// Apart computes who should be on this node's ring. Shut is empty where all hear each other, or as long as that is not known. id and
// ring are those of [Table.Report].
func (t *Table) Apart(now clock.Instant, id totem.RingID, ring []totem.NodeID) (a Apart) {
	if t.calling == 0 || now.Sub(t.calling) < t.Window || !slices.ContainsFunc(t.nodes, func(n node) bool {
		return t.matters(now, &n) || t.missed(now, &n, now) && t.deafTo(now, &n, ring)
	}) {
		return a
	}
	nodes := append(t.last.nodes[1][:0], t.Self)
	for i := range t.nodes {
		if n := &t.nodes[i]; t.steady(now, n) || slices.Contains(ring, n.id) {
			nodes = append(nodes, n.id)
		}
	}
	slices.Sort(nodes)
	reps, pairs := t.last.reps[1][:0], t.last.pairs[1][:0]
	for _, x := range nodes {
		reps = append(reps, t.lastRing(now, x, id, ring).Rep)
		pairs = t.unheardBy(now, x, nodes, ring, pairs)
	}
	t.last.nodes[1], t.last.reps[1], t.last.pairs[1] = nodes, reps, pairs
	if len(pairs) == 0 {
		return Apart{}
	}
	a = t.last.answer(t.Self, t.Votes)
	for _, id := range nodes {
		if slices.Contains(a.With, id) {
			continue
		}
		n := t.find(id)
		if n.calling < t.Consensus && t.fresh(now, n.said) && within(a.With, n.deaf) {
			return Apart{}
		}
		a.Shut = append(a.Shut, id)
		if n.onRing && !slices.Contains(a.Rings, n.ring) {
			a.Rings = append(a.Rings, n.ring)
		}
	}
	return a
}

// unheardBy appends the pairs of a node with those of the others that it does not hear.
func (t *Table) unheardBy(now clock.Instant, id totem.NodeID, nodes, ring []totem.NodeID, pairs [][2]totem.NodeID) [][2]totem.NodeID {
	if id == t.Self {
		for _, o := range nodes {
			if n := t.find(o); n != nil && t.missed(now, n, now) && t.deafTo(now, n, ring) {
				pairs = append(pairs, [2]totem.NodeID{id, o})
			}
		}
		return pairs
	}
	n := t.find(id)
	if len(n.deaf) == 0 {
		return pairs
	}
	member := slices.Contains(ring, id)
	for _, o := range nodes {
		if o != id && t.claims(now, n, o) && !(member && slices.Contains(ring, o)) {
			pairs = append(pairs, [2]totem.NodeID{id, o})
		}
	}
	return pairs
}

// question is what the sets follow from. It mostly stays the same for minutes, and is asked with each frame.
type question struct {
	nodes [2][]totem.NodeID       `handover:"nodes"` // before and now
	reps  [2][]totem.NodeID       `handover:"reps"`  // of their last rings: while rings come and go in quick succession, nodes know different numbers
	pairs [2][][2]totem.NodeID    `handover:"pairs"`
	votes map[totem.NodeID]uint32 `handover:"-"`
	given Apart                   `handover:"given"` // the answer to the one before
}

// answer returns the set of a node, and the pairs.
func (q *question) answer(self totem.NodeID, votes map[totem.NodeID]uint32) Apart {
	if slices.Equal(q.nodes[0], q.nodes[1]) && slices.Equal(q.reps[0], q.reps[1]) && slices.Equal(q.pairs[0], q.pairs[1]) &&
		maps.Equal(q.votes, votes) {
		return q.given
	}
	g := newGraph(q.nodes[1], q.reps[1])
	g.votes, q.votes = votes, votes
	for _, p := range q.pairs[1] {
		g.cut(slices.Index(g.nodes, p[0]), slices.Index(g.nodes, p[1]))
	}
	q.given = Apart{With: g.part(self), Pairs: slices.Clone(q.pairs[1])}
	q.nodes[0], q.nodes[1] = q.nodes[1], q.nodes[0]
	q.reps[0], q.reps[1] = q.reps[1], q.reps[0]
	q.pairs[0], q.pairs[1] = q.pairs[1], q.pairs[0]
	return q.given
}

// lastRing is the ring that a node is on, or was on last; zero if it has not said so lately.
func (t *Table) lastRing(now clock.Instant, node totem.NodeID, id totem.RingID, ring []totem.NodeID) totem.RingID {
	if node == t.Self || slices.Contains(ring, node) {
		return id
	}
	if n := t.find(node); t.fresh(now, n.said) {
		return n.ring
	}
	return totem.RingID{}
}

func within(some, all []totem.NodeID) bool {
	return !slices.ContainsFunc(some, func(id totem.NodeID) bool { return !slices.Contains(all, id) })
}
