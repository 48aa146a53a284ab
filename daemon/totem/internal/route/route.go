package route

import (
	"math"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// fewest is the size of the smallest ring whose order affects its length.
const fewest = 4

// Route is one node's part in ordering one ring. The zero value knows no member.
type Route struct {
	distances
	off bool // the setting that this node has reported last
}

// New takes the members in ascending order. The first is the representative.
func New(self totem.NodeID, members []totem.NodeID) Route {
	return Route{distances: distances{members: slices.Clone(members), self: slices.Index(members, self), result: make([]time.Duration, len(members))}}
}

// Visit describes a visit of the token.
type Visit struct {
	Now clock.Instant
	// Light is set if the ring is neither idle, when probes would be wasted, nor so loaded that they would measure queues.
	Light bool
	// Capable is set if all members will understand the token's trailer at their next visit.
	Capable bool
	// Off is set if this node wants the order of node IDs.
	Off bool
}

// Visit updates the token's trailer, and requests probes. In a routing rotation it returns this node's new successor.
func (r *Route) Visit(v Visit, m *pathmon.Monitor, t *wire.Shortcuts) (successor totem.NodeID) {
	if r.self == 0 {
		r.beginRotation(v.Capable, t)
	}
	if v.Capable {
		if !v.Off && r.update(v.Now, v.Light, m) || v.Off != r.off {
			t.Route, r.off = t.Route|wire.Outdated, v.Off
		}
	}
	if v.Off {
		t.Route |= wire.ByNodeID
	} else if !r.complete {
		t.Route |= wire.Measuring
	}
	if t.Route&wire.Routing != 0 {
		successor = r.choose(t)
	}
	return successor
}

// beginRotation replaces the reports of the last rotation by the representative's decision.
func (r *Route) beginRotation(capable bool, t *wire.Shortcuts) {
	reports := t.Route
	t.Route &= wire.Outdated
	// The reports of a routing rotation include the ByNodeID with which it began.
	if capable && len(r.members) >= fewest && reports&(wire.Outdated|wire.Routing) == wire.Outdated &&
		reports&(wire.Measuring|wire.ByNodeID) != wire.Measuring {
		t.Route = wire.Routing | reports&wire.ByNodeID
		clear(t.Visited[:])
	}
}

// choose returns an unvisited member, or the representative if none is left. The successors thus form one cycle, whatever
// the measurements say.
func (r *Route) choose(t *wire.Shortcuts) totem.NodeID {
	t.Visited[r.self/8] |= 1 << (r.self % 8)
	unvisited := func(i int) bool { return t.Visited[i/8]&(1<<(i%8)) == 0 }
	near := time.Duration(math.MaxInt64)
	for i, d := range r.result {
		if unvisited(i) && t.Route&wire.ByNodeID == 0 {
			near = min(near, d+d/2+tuning.Negligible)
		}
	}
	for k := range r.members {
		if i := (r.self + k) % len(r.members); unvisited(i) && r.result[i] <= near {
			return r.members[i]
		}
	}
	return r.members[0]
}

// Check calls assert for each invariant.
func (r *Route) Check(members []totem.NodeID, assert func(ok bool, what string)) {
	assert(slices.Equal(r.members, members), "the route is that of other members")
	assert(!r.complete || !slices.Contains(r.result, 0), "the distances lack a member")
}
