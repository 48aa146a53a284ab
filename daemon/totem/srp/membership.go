package srp

import (
	"math/rand"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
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

	gatherSince clock.Instant `handover:"gatherSince"` // when GATHER was entered from another state; see also recall
	ringSince   clock.Instant `handover:"ringSince"`   // when the last ring was installed
	shortLived  bool          `handover:"restless"`    // it lasted for less than the consensus timeout

	scratch nodeSet `handover:"-"`
}

func newMembership() membership { return membership{state: Operational} }

// start takes the ring sequence number that was stored last. Unless it is incremented, a restarted representative could form
// the ring that it was in before, with aru 0, and make the others try to recover messages that they have freed.
func (s *membership) start(self totem.NodeID, stored uint64) {
	s.ring = totem.RingID{Rep: self, Seq: stored + 1}
	s.seqMax = s.ring.Seq
}

func (s *membership) isRep(id totem.NodeID) bool { return s.ring.Rep == id }

// isFellow reports whether a node is a member of the last ring other than self.
func (s *membership) isFellow(self, id totem.NodeID) bool { return id != self && s.memb.has(id) }

// candidates returns a copy of the members, or of those of the ring being formed.
func (s *membership) candidates() (nodes nodeSet) {
	nodes.setMinus(s.proc, s.failed)
	return nodes
}

// propose prepares the proposal for a GATHER. The state changes only with awaitConsensus, because the first JOIN still
// reports on the ring that is given up.
func (s *membership) propose(c *Config, now clock.Instant, excluded []totem.NodeID) {
	if s.state != Gather {
		s.gatherSince = now
	}
	if s.state == Operational {
		s.shortLived = now.Sub(s.ringSince) < c.Consensus
	}
	s.proc.add(c.NodeID)
	s.proc.addAll(excluded)
	s.failed.addAll(excluded)
}

// awaitConsensus enters GATHER, where all other nodes have to agree again.
func (s *membership) awaitConsensus(self totem.NodeID) {
	s.state, s.consensus = Gather, append(s.consensus[:0], self)
}

// consensusTimeout is the configured one, with the jitter of ruleJitterConsensus.
func (s *membership) consensusTimeout(c *Config, rnd *rand.Rand) time.Duration {
	if !s.shortLived || !c.uses(ruleJitterConsensus) {
		return c.Consensus
	}
	return c.Consensus + time.Duration(rnd.Int63n(int64(c.Consensus/4)+1))
}

// joinInterval is longer once all have agreed. In a large ring, further JOINs mostly delay the commit token.
func (s *membership) joinInterval(c *Config) time.Duration {
	if slow := 3 * c.Join; c.Adapt && c.SendJoin > 0 && slow <= c.Consensus/10 && s.agreed() {
		return slow
	}
	return c.Join
}

// join returns this node's proposal. Its lists are valid until that changes.
func (s *membership) join(self totem.NodeID) wire.Join {
	return wire.Join{Header: wire.Header{NodeID: self}, SystemFrom: self, RingSeq: s.ring.Seq, Proc: s.proc, Failed: s.failed}
}

// appendLeave appends the LEAVE of node self to dst.
func (s *membership) appendLeave(dst []byte, self totem.NodeID) []byte {
	s.scratch.setMinus(s.proc, nodeSet{self})
	j := wire.Join{SystemFrom: self, RingSeq: s.ring.Seq, Proc: s.scratch}
	// Receivers take the last entry for the one that leaves.
	for _, id := range s.failed {
		if id != self {
			j.Failed = append(j.Failed, id)
		}
	}
	j.Failed = append(j.Failed, self)
	return j.Append(dst)
}

// proposal is the content of a JOIN.
type proposal struct {
	from         totem.NodeID
	proc, failed nodeSet
}

// includes reports whether the proposed ring has a node.
func (p *proposal) includes(id totem.NodeID) bool { return p.proc.has(id) && !p.failed.has(id) }

// noteRingSeq takes the ring sequence number of a JOIN, which that of the next ring has to exceed.
func (s *membership) noteRingSeq(n uint64) {
	if later(n, s.seqMax) {
		s.seqMax = n
	}
}

func (s *membership) noteLeave(id totem.NodeID) { s.leavers.add(id) }

// heeds reports whether a JOIN counts in the current state. Outside GATHER, one that does ends that state.
func (s *membership) heeds(c *Config, p *proposal, ringSeq uint64, extended func(totem.NodeID) bool) bool {
	older := later(s.ring.Seq, ringSeq)
	switch s.state {
	case Operational:
		// A JOIN of a member that was sent before this ring was formed is history. One that declares this node failed is
		// left to the token: acting on it, two partitions could chase each other forever.
		departed := p.failed.has(p.from) && c.uses(ruleCandidateLeaves)
		return !p.failed.has(c.NodeID) && (s.memb.has(p.from) && !older || !s.memb.has(p.from) && !departed)
	case Commit, Recovery:
		declines := s.state == Commit && c.uses(ruleAbandonDeclinedCommit) && s.isNews(c.NodeID, p) &&
			(s.failed.hasAll(p.failed) || !s.mixed(c.NodeID, extended))
		return s.newMemb.has(p.from) && (!older || declines)
	}
	return true
}

// awaitsCommit reports whether a JOIN that does not count shows that the successor has yet to receive the commit token.
func (s *membership) awaitsCommit(p *proposal) bool {
	return s.state == Commit && p.from == s.target && p.proc.equal(s.proc) && p.failed.equal(s.failed)
}

// forgetOldFailures applies ruleForgetOldFailures. All members of a recovery had the same lists, so one with fewer failures
// has installed this ring and started a new GATHER.
func (s *membership) forgetOldFailures(p *proposal) {
	if s.state == Recovery && !p.failed.hasAll(s.failed) {
		s.proc, s.failed = append(s.proc[:0], s.newMemb...), s.failed[:0]
	}
}

// countAgreement reports whether a proposal equals this node's. Its sender then agrees, unless it leaves.
func (s *membership) countAgreement(p *proposal, leaves bool) bool {
	equal := p.proc.equal(s.proc) && p.failed.equal(s.failed)
	if equal && !leaves {
		s.consensus.add(p.from)
	}
	return equal
}

// isEarlyRejection reports whether ruleIgnoreEarlyRejection applies to a proposal.
func (s *membership) isEarlyRejection(c *Config, now clock.Instant, p *proposal) bool {
	return now.Sub(s.gatherSince) < c.Join && c.uses(ruleIgnoreEarlyRejection) && p.failed.has(c.NodeID) && !s.memb.has(p.from)
}

// isNews reports whether a proposal has something new, from a node that has not failed. One with the ID of node self
// but other lists comes from a duplicate of that node, or from before a restart.
func (s *membership) isNews(self totem.NodeID, p *proposal) bool {
	known := s.proc.hasAll(p.proc) && s.failed.hasAll(p.failed)
	return !known && !s.failed.has(p.from) && p.from != self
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

// dropLeavingCandidate applies ruleCandidateLeaves, and reports whether the failed set grew.
func (s *membership) dropLeavingCandidate(p *proposal) bool {
	other := func(id totem.NodeID) bool { return id != p.from && !s.memb.has(id) && !s.failed.has(id) }
	if !p.failed.has(p.from) || !s.proc.has(p.from) || s.failed.has(p.from) || slices.ContainsFunc(s.proc, other) {
		return false
	}
	s.failed.add(p.from)
	return true
}

// accusesMembers reports whether merge would make node self give up further members.
func (s *membership) accusesMembers(self totem.NodeID, p *proposal) bool {
	return s.isFellow(self, p.from) && slices.ContainsFunc(p.failed, func(id totem.NodeID) bool { return s.memb.has(id) && !s.failed.has(id) })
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

// committing reports whether the next ring is agreed, but not yet installed.
func (s *membership) committing() bool {
	return s.state == Commit || s.state == Recovery || s.state == Gather && s.agreed()
}

// conclude returns the next ring, if there is consensus and node self is its lowest member. Otherwise members is nil; it is
// valid until the next call of a method. A node that failed to receive forms a ring alone, once the others agree to continue
// without it.
func (s *membership) conclude(self totem.NodeID) (ring totem.RingID, members nodeSet) {
	if !s.agreed() {
		return totem.RingID{}, nil
	}
	if s.failedToRecv {
		s.failedToRecv, s.proc, s.failed = false, append(s.proc[:0], self), s.failed[:0]
	}
	s.scratch.setMinus(s.proc, s.failed)
	if len(s.scratch) == 0 || s.scratch[0] != self {
		return totem.RingID{}, nil
	}
	return totem.RingID{Rep: self, Seq: s.seqMax + ringStep}, s.scratch
}

// expects reports whether a commit token is for a new ring of the proposed members.
func (s *membership) expects(c *wire.CommitToken) bool {
	s.scratch.setMinus(s.proc, s.failed)
	// A C daemon believes any number. What it takes for later, at the end of the circle, is no old ring either.
	return s.scratch.equal(c.Addrs) && (later(c.Ring.Seq, s.ring.Seq) || c.Ring.Seq > s.ring.Seq)
}

// commitTo adopts the ring of a commit token whose last filled entry is this node's.
func (s *membership) commitTo(c wire.CommitToken) {
	s.newMemb.set(c.Addrs)
	s.target = c.Addrs[c.MembIndex%len(c.Addrs)]
	s.ring, s.seqMax = c.Ring, c.Ring.Seq
}

// reroute changes this node's successor on an installed ring.
func (s *membership) reroute(successor totem.NodeID) { s.target = successor }

// confirmedBy reports whether all members of the new ring have filled in a commit token. An incomplete one is a duplicate of
// the first rotation.
func (s *membership) confirmedBy(c *wire.CommitToken) bool {
	return c.Ring == s.ring && c.MembIndex == len(c.Addrs) && s.newMemb.equal(c.Addrs)
}

// enter completes the transition to COMMIT or RECOVERY. The timers that it has started depend on the state before.
func (s *membership) enter(state State) { s.state = state }

// resume restores the candidates and leavers that were known before a ring was installed only to be given up.
func (s *membership) resume(candidates, leavers nodeSet) {
	s.failed.setMinus(s.memb, candidates)
	s.proc.addAll(candidates)
	s.leavers = slices.DeleteFunc(leavers, func(id totem.NodeID) bool { return !s.memb.has(id) })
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
