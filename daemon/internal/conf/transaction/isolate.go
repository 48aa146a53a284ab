package transaction

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/totem"
)

// isolationLease is how long one announcement keeps a node isolated. The peers repeat theirs every maxBackoff.
const isolationLease = 3 * maxBackoff

// isolation keeps this node away from a quorate ring until it has links to all its members. Otherwise the membership
// protocol would prefer two nodes with an old nodelist to one new member, which would then be fenced.
type isolation struct {
	members []totem.NodeID // of that ring; nil if this node is not isolated
	until   clock.Instant
}

func (s *Sync) isolateIfOutdated(m *direct) {
	if m.Uncommitted || !m.Revision.After(s.running().revision) || s.env.Quorate() {
		return
	}
	unknown := slices.IndexFunc(m.Members, func(id totem.NodeID) bool { return assess.Find(s.env.Config(), uint32(id)) == nil })
	if unknown < 0 {
		return
	}
	if s.isolation.members == nil {
		s.env.Log.Noticef("This node joins once it has caught up, because its nodelist lacks the member %d", m.Members[unknown])
		s.env.Isolate(true)
		s.env.Turns.After(tickInterval, s.reviewIsolation)
	}
	s.isolation = isolation{m.Members, s.env.Turns.Now().Add(isolationLease)}
}

func (s *Sync) reviewIsolation() {
	unreachable := slices.ContainsFunc(s.isolation.members, func(id totem.NodeID) bool {
		status, _ := s.env.NodeStatus(id)
		return !status.Reachable
	})
	if unreachable && s.env.Turns.Now().Before(s.isolation.until) {
		s.env.Turns.After(tickInterval, s.reviewIsolation)
		return
	}
	s.isolation = isolation{}
	s.env.Isolate(false)
}
