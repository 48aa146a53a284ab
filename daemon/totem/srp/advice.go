package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file has the changes to the membership's proposal that follow from observations of nodes, and not from their lists.

// consider proposes a node for the next ring.
func (s *membership) consider(id totem.NodeID) { s.proc.add(id) }

// fail declares nodes failed.
func (s *membership) fail(ids ...totem.NodeID) { s.failed.addAll(ids) }

// failToReceive declares node self failed; see conclude.
func (s *membership) failToReceive(self totem.NodeID) {
	s.failedToRecv = true
	s.fail(self)
}

// withdraw declares all nodes but self failed. It returns false if there is only one candidate already.
func (s *membership) withdraw(self totem.NodeID) bool {
	if len(s.candidates()) <= 1 {
		return false
	}
	s.failed.setMinus(s.proc, nodeSet{self})
	return true
}

// recall proposes nodes from quarantine, and reports whether any is new. For them GATHER starts now, because they may
// just have declared this node failed for ignoring them.
func (s *membership) recall(now clock.Instant, ids []totem.NodeID) bool {
	before := len(s.proc)
	for _, id := range ids {
		if !s.proc.has(id) {
			s.proc.add(id)
			s.gatherSince = now
		}
		if !s.memb.has(id) {
			s.recalled.add(id)
		}
	}
	return len(s.proc) != before
}

// failAccuser declares the sender of a proposal failed, and returns true, if it accuses a node that responds better. One of
// the two has to go. A node that returns from an outage accuses all those whose JOINs it has missed. As with any eviction,
// a majority must remain.
func (s *membership) failAccuser(p *proposal, healthier func(a, b totem.NodeID) bool, majority func([]totem.NodeID) bool) bool {
	better := func(id totem.NodeID) bool { return s.memb.has(id) && !s.failed.has(id) && healthier(id, p.from) }
	if !s.memb.has(p.from) || !slices.ContainsFunc(p.failed, better) {
		return false
	}
	var rest nodeSet
	if rest.setMinus(s.candidates(), nodeSet{p.from}); !majority(rest) {
		return false
	}
	s.fail(p.from)
	return true
}

// briefings yields, for the nodes whose votes are needed, a LEAVE of each failed node. They adopt no failures from outside
// their ring, and would wait for the consensus timeout, which costs quorum.
func (s *membership) briefings(yield func(totem.NodeID, wire.Join) bool) {
	for _, id := range s.recalled {
		for _, failed := range s.failed {
			if !s.failed.has(id) && !yield(id, wire.Join{SystemFrom: failed, RingSeq: s.ring.Seq, Proc: s.proc, Failed: []totem.NodeID{id, failed}}) {
				return
			}
		}
	}
}

// appendDismissal appends the JOIN that makes a node without the extensions withdraw: it adopts the failed list of a member, and
// forms a ring alone.
func (s *membership) appendDismissal(dst []byte, self, id totem.NodeID) []byte {
	j := s.join(self)
	s.scratch.setMinus(s.proc, nodeSet{id})
	j.Failed = s.scratch
	return j.Append(dst)
}
