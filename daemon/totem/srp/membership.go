package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// membership is the state of the agreement on a ring: the sets of section 6.1 of the paper. While no ring is installed, proc
// and failed only grow, so the agreement terminates.
type membership struct {
	state   State        `handover:"state"`
	ring    totem.RingID `handover:"ring"`    // in COMMIT and RECOVERY, and after one of them failed, the ring that was attempted
	seqMax  uint64       `handover:"seqMax"`  // highest ring sequence number known
	memb    nodeSet      `handover:"memb"`    // members of the last installed ring
	newMemb nodeSet      `handover:"newMemb"` // members of the ring being formed
	target  totem.NodeID `handover:"target"`  // this node's successor in newMemb

	proc         nodeSet `handover:"proc"`      // the nodes considered
	failed       nodeSet `handover:"failed"`    // those of them that are considered failed
	consensus    nodeSet `handover:"consensus"` // those that have sent the same two sets
	failedToRecv bool    `handover:"failedToRecv"`
	leavers      nodeSet `handover:"leavers"` // announced a LEAVE; for the log only
	recalled     nodeSet `handover:"-"`       // from quarantine, for their votes

	gatherSince clock.Instant `handover:"gatherSince"` // when GATHER was entered from another state
	ringSince   clock.Instant `handover:"ringSince"`   // when the last ring was installed
	shortLived  bool          `handover:"restless"`    // it lasted for less than the consensus timeout
}

// proposal is the content of a JOIN.
type proposal struct {
	from         totem.NodeID
	proc, failed nodeSet
}

// includes reports whether the proposed ring has a node.
func (p *proposal) includes(id totem.NodeID) bool { return p.proc.has(id) && !p.failed.has(id) }

// matches reports whether a proposal equals this node's.
func (s *membership) matches(p *proposal) bool {
	return p.proc.equal(s.proc) && p.failed.equal(s.failed)
}

// knows reports whether a proposal has nothing new, or comes from a failed node.
func (s *membership) knows(p *proposal) bool {
	return s.proc.hasAll(p.proc) && s.failed.hasAll(p.failed) || s.failed.has(p.from)
}

// merge adds a proposal to that of node self, and reports whether that grew. A sender that lists self as failed has failed
// for self. The other failures that a sender names count only if it is a member.
func (s *membership) merge(self totem.NodeID, p *proposal) bool {
	before := len(s.proc) + len(s.failed)
	s.proc.addAll(p.proc)
	if p.failed.has(self) {
		s.failed.add(p.from)
	} else if s.memb.has(p.from) {
		s.failed.addAll(p.failed)
	}
	return len(s.proc)+len(s.failed) != before
}

// agreed reports whether all nodes that have not failed have sent this node's proposal.
func (s *membership) agreed() bool {
	for _, id := range s.proc {
		if !s.failed.has(id) && !s.consensus.has(id) {
			return false
		}
	}
	return true
}

// failDissenters declares all nodes failed that have not sent this node's proposal.
func (s *membership) failDissenters() {
	var dissenters nodeSet
	dissenters.setMinus(s.proc, s.consensus)
	if len(s.failed)+len(dissenters) > totem.MaxNodes {
		// Only a forged list is this long. Failed nodes that nobody considers make no difference, and must make room.
		s.failed = slices.DeleteFunc(s.failed, func(id totem.NodeID) bool { return !s.proc.has(id) })
	}
	s.failed.addAll(dissenters)
}

// install makes the ring that was being formed the current one.
func (s *membership) install(now clock.Instant) {
	s.state, s.ringSince, s.recalled = Operational, now, nil
	s.memb = append(s.memb[:0], s.newMemb...)
	s.proc = append(s.proc[:0], s.newMemb...)
	s.failed, s.consensus, s.leavers, s.failedToRecv = s.failed[:0], s.consensus[:0], s.leavers[:0], false
}

// membersOnRing is who may send on s.ring.
func (s *membership) membersOnRing() nodeSet {
	if s.state == Commit || s.state == Recovery {
		return s.newMemb
	}
	return s.memb
}

func (s *membership) check(self totem.NodeID, assert assertion) {
	switch s.state {
	case Gather:
		assert(s.proc.has(self), "this node is missing from its own proc set")
		assert(s.consensus.has(self), "this node does not agree with itself")
		return
	case Operational:
		assert(s.proc.equal(s.memb) && len(s.failed) == 0, "an installed ring has a pending proposal")
	case Commit, Recovery:
		assert(s.proc.hasAll(s.newMemb) && !slices.ContainsFunc(s.newMemb, s.failed.has), "the new ring is not the agreed one")
	}
	members := s.membersOnRing()
	assert(members.has(self), "this node is not a member of its ring")
	assert(members.has(s.target), "the token's next hop is not a member")
	assert(len(members) > 0 && members[0] == s.ring.Rep, "the representative is not the lowest member")
}
