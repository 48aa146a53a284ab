package route

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	// A survey probes each member samples times, spread over at most spread visits, and so ends before an idle token is held.
	samples, spread = 3, 16
	// replyVisits is the wait for the last reply. A round trip takes no longer than a rotation.
	replyVisits = 2
	// pausePerMember separates two surveys, so that a node's rate of probes does not grow with the ring.
	// retryPerMember applies while a result is missing.
	pausePerMember, retryPerMember = time.Second, 250 * time.Millisecond
	// noise is the largest difference between two times that scheduling may explain.
	noise = 500 * time.Microsecond
)

// survey measures the round trips from this node. Its lists have the order of the members, and 0 for an unknown time.
type survey struct {
	members []totem.NodeID
	self    int

	result   []time.Duration
	complete bool          // each member has a result
	at       clock.Instant // when the last survey began or, once it is over, ended

	shortest []time.Duration // of the running survey; nil if there is none
	probed   int
	waited   int
	due      []totem.NodeID
	nearest  []totem.NodeID
}

// RoundTrip returns the shortest round trip to a member since its distance last changed.
func (s *survey) RoundTrip(id totem.NodeID) (d time.Duration, known bool) {
	i, member := slices.BinarySearch(s.members, id)
	if !member {
		return 0, false
	}
	return s.result[i], s.result[i] != 0
}

// Nearest returns the members that have a result, in its ascending order.
func (s *survey) Nearest() []totem.NodeID { return s.nearest }

func (s *survey) rank() {
	roundTrip := func(id totem.NodeID) time.Duration { d, _ := s.RoundTrip(id); return d }
	s.nearest = slices.DeleteFunc(append(s.nearest[:0], s.members...), func(id totem.NodeID) bool { return roundTrip(id) == 0 })
	slices.SortStableFunc(s.nearest, func(a, b totem.NodeID) int { return cmp.Compare(roundTrip(a), roundTrip(b)) })
}

// Replied takes the reply to a probe.
func (s *survey) Replied(now clock.Instant, from totem.NodeID, sent clock.Instant) {
	i, member := slices.BinarySearch(s.members, from)
	if !member || s.shortest == nil || sent < s.at || sent > now {
		return
	}
	if d := max(now.Sub(sent), 1); s.shortest[i] == 0 || d < s.shortest[i] {
		s.shortest[i] = d
	}
}

func (s *survey) expired(now clock.Instant) bool {
	age := now.Sub(s.at) / time.Duration(len(s.members))
	return s.at == 0 || age >= pausePerMember || !s.complete && age >= retryPerMember
}

// step runs at each token visit. It returns the members to probe, and whether the result has changed.
func (s *survey) step(now clock.Instant, light bool) (probe []totem.NodeID, changed bool) {
	if s.complete && !light {
		return nil, false
	}
	n := len(s.members)
	if s.shortest == nil {
		if !s.expired(now) {
			return nil, false
		}
		s.shortest, s.probed, s.waited, s.at = make([]time.Duration, n), 0, 0, now
		s.shortest[s.self] = 1
	}
	total := samples * (n - 1)
	for s.due = s.due[:0]; s.probed < total && len(s.due)*spread < total; s.probed++ {
		s.due = append(s.due, s.members[(s.self+1+s.probed%(n-1))%n])
	}
	if len(s.due) > 0 {
		return s.due, false
	}
	if s.waited++; s.waited < replyVisits {
		return nil, false
	}
	for i, d := range s.shortest {
		switch old := s.result[i]; {
		case d == 0:
		case old == 0 || (d-old).Abs() > old/4+noise:
			s.result[i], changed = d, true
		default:
			s.result[i] = min(d, old)
		}
	}
	s.shortest, s.at, s.complete = nil, now, !slices.Contains(s.result, 0)
	s.rank()
	return nil, changed
}
