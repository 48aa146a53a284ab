package route

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// distances are the round trips from this node as of its last measurement. A small change is ignored, so that the route is stable.
type distances struct {
	members []totem.NodeID
	self    int

	result   []time.Duration // in the order of the members; 0 is unknown
	complete bool            // each member has a result
	nearest  []totem.NodeID

	at clock.Instant // when the last measurement was requested
	// visits counts down from its last probe. A round trip takes no longer than a rotation.
	visits int
}

// RoundTrip returns the shortest round trip to a member since its distance last changed.
func (s *distances) RoundTrip(id totem.NodeID) (d time.Duration, known bool) {
	i, member := slices.BinarySearch(s.members, id)
	if !member {
		return 0, false
	}
	return s.result[i], s.result[i] != 0
}

// Nearest returns the members that have a result, in its ascending order.
func (s *distances) Nearest() []totem.NodeID { return s.nearest }

// update runs at each token visit, and reports whether the result has changed.
func (s *distances) update(now clock.Instant, light bool, m *pathmon.Monitor) (changed bool) {
	age := now.Sub(s.at) / time.Duration(len(s.members))
	switch {
	case m.Pending(pathmon.Route) || s.complete && !light:
	case s.visits > 0:
		s.visits--
		return s.visits == 0 && s.read(m)
	case s.at == 0 || age >= tuning.RoutePause || !s.complete && age >= tuning.RoutePause/4:
		s.at, s.visits = now, 2
		m.Request(now, pathmon.Route, slices.Delete(slices.Clone(s.members), s.self, s.self+1), tuning.RouteSamples)
	}
	return false
}

func (s *distances) read(m *pathmon.Monitor) (changed bool) {
	s.result[s.self] = 1
	for i, id := range s.members {
		switch p, old := m.Path(id), s.result[i]; {
		case p.Arrived&p.Since(s.at) == 0:
		case old == 0 || (p.RTT.Min-old).Abs() > old/4+tuning.Negligible:
			s.result[i], changed = p.RTT.Min, true
		default:
			s.result[i] = min(p.RTT.Min, old)
		}
	}
	roundTrip := func(id totem.NodeID) time.Duration { d, _ := s.RoundTrip(id); return d }
	s.nearest = slices.DeleteFunc(append(s.nearest[:0], s.members...), func(id totem.NodeID) bool { return roundTrip(id) == 0 })
	slices.SortStableFunc(s.nearest, func(a, b totem.NodeID) int { return cmp.Compare(roundTrip(a), roundTrip(b)) })
	s.complete = len(s.nearest) == len(s.members)
	return changed
}
