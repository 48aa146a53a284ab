package votequorum

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// majority is the smallest number of votes that is more than half of n.
func majority(n uint32) uint32 { return n/2 + 1 }

// maxLoggedNodes bounds the table that each computation logs. A synchronization computes once per node, and the flight
// recorder keeps debug lines.
const maxLoggedNodes = 32

// compute returns the quorum and the votes that count towards it, without changing anything.
//
// The votes of the quorum device count while this node's device casts them. maxExpected, if not zero, replaces the highest
// expected votes of the members. The result is never below the present quorum unless allowDecrease is true.
func (e *Engine) compute(allowDecrease bool, maxExpected uint32) (quorum, total uint32) {
	if e.allowDownscale && allowDecrease && maxExpected != 0 {
		maxExpected = max(e.evBarrier, maxExpected)
	}
	var highest, count uint32
	if len(e.nodes) <= maxLoggedNodes {
		for _, n := range e.nodes {
			e.log.Debugf("node %d state=%d, votes=%d, expected=%d", n.id, n.state, n.votes, n.expected)
		}
	}
	e.eachMember(func(n *node) {
		highest = max(highest, n.expected)
		total += n.votes
		count++
	})
	if e.us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		e.log.Debugf("node 0 state=1, votes=%d", e.qdevice.votes)
		total += e.qdevice.votes
		count++
	}
	if maxExpected > 0 {
		highest = maxExpected
	}
	quorum = max(majority(highest), majority(total))
	if !allowDecrease {
		quorum = max(e.quorum, quorum)
	}
	if e.twoNode && count <= 2 {
		quorum = 1
	}
	return quorum, total
}

// recalculate computes the quorum from the node table, and decides. byNodes makes the number of members everybody's expected
// votes. The device counts as a member if it has votes.
func (e *Engine) recalculate(allowDecrease, byNodes bool) {
	var total, count uint32
	e.eachMember(func(n *node) {
		total += n.votes
		count++
	})
	if e.qdevice.votes != 0 && !e.witnessIsWaived() {
		total += e.qdevice.votes
		count++
	}
	if !byNodes {
		count = 0
	}
	e.log.Debugf("total_votes=%d, expected_votes=%d", total, e.us.expected)
	if total > e.us.expected {
		e.us.expected = total
		e.notifyExpectedVotes()
	}
	if e.evTracking && e.us.expected > e.evTrackingBarrier {
		e.setTrackingBarrier(e.us.expected)
		if e.store != nil {
			e.store.Save(e.evTrackingBarrier)
		}
	}
	e.quorum, total = e.compute(allowDecrease, count)
	e.setMembersExpected(count)
	e.decide(total)
}

// setMembersExpected sets the expected votes of all members; zero changes nothing.
func (e *Engine) setMembersExpected(expected uint32) {
	if expected != 0 {
		e.eachMember(func(n *node) { n.expected = expected })
	}
}

// decide says whether these votes are a quorum, and tells when the answer changed. During a sync the answer is told at its
// end.
func (e *Engine) decide(total uint32) {
	if e.waitForAllStatus {
		if e.keepsWaiting(total) {
			return
		}
		e.setWaitForAllStatus(false)
	}
	quorate, vetoed := e.quorum <= total, e.Veto != nil && e.Veto()
	if e.Veto != nil {
		e.publishWhile("vetoed", uint32(b2u8(vetoed)))
	}
	if quorate && !vetoed { // otherwise both sides could hold the tie breaker
		e.noteExtremes()
	}
	// A tie is an even split of the expected votes. The nodes that went away must be too few to have quorum in the other
	// part.
	if e.tie != atbNone && total == e.us.expected/2 && len(e.previous)-len(e.members) < int(e.quorum) &&
		e.breakTie(e.memberWith, func(id totem.NodeID) bool { return slices.Contains(e.members, id) }, e.previous) {
		quorate = true
	}
	if e.qdeviceMasterWins && !quorate && e.masterAmong(e.memberWith) {
		e.log.Debugf("node is quorate as part of master_wins partition")
		quorate = true
	}
	quorate = quorate && !vetoed
	changed := quorate != e.quorate
	if changed && quorate {
		e.log.Debugf("quorum regained, resuming activity")
	} else if changed {
		e.log.Debugf("quorum lost, blocking activity")
	}
	e.quorate = quorate
	e.us.set(ipcmsg.VotequorumNodeQuorate, quorate)
	if e.waitForAll {
		e.setWaitForAllStatus(!quorate)
	}
	e.us.set(ipcmsg.VotequorumNodeWFAStatus, e.waitForAllStatus) // this node's own message may have restored an older value
	if changed && !e.syncing {
		e.announce()
	}
}

// announce publishes the decision: to the quorum service first, then to this service's own trackers. Clients of the quorum service are
// not told of a loss twice in one ring.
func (e *Engine) announce() {
	e.notice.stop()
	e.noticeDue = false
	e.told = e.quorate && !e.lost
	e.api.PublishQuorum(service.QuorumState{Quorate: e.told, Ring: e.ring, Members: e.members, Quiet: e.noticed && !e.told})
	e.notifyQuorum()
}

// noteExtremes remembers the lowest and highest node id of a quorate membership for the tie breaker.
func (e *Engine) noteExtremes() {
	e.lowest, e.highest = e.us.id, e.us.id
	e.lowestSet = true
	e.eachMember(func(n *node) {
		e.lowest = min(e.lowest, n.id)
		e.highest = max(e.highest, n.id)
	})
	e.log.Debugf("lowest node id: %d us: %d", e.lowest, e.us.id)
	e.publish32("lowest_node_id", uint32(e.lowest))
	e.log.Debugf("highest node id: %d us: %d", e.highest, e.us.id)
	e.publish32("highest_node_id", uint32(e.highest))
}

// memberWith reports whether the node is a member.
func (e *Engine) memberWith(id totem.NodeID) bool {
	n := e.find(id)
	return n != nil && n != e.qdevice && n.state == stateMember
}

// holdsLowest reports whether the lowest node of the last quorate membership is a member here.
func (e *Engine) holdsLowest() bool { return e.lowestSet && e.memberWith(e.lowest) }

// breakTie decides an even split. here says which nodes are in this part, and counts which of them have told their votes.
//
// With a list, the first listed node that is here gives this part the quorum. Exception: a node listed before it was in the
// previous membership. It may be alive in the other part.
func (e *Engine) breakTie(counts, here func(totem.NodeID) bool, previous []totem.NodeID) bool {
	switch e.tie {
	case atbLowest:
		ok := e.lowestSet && counts(e.lowest)
		e.log.Debugf("ATB_LOWEST decision: %d", b2u8(ok))
		return ok
	case atbHighest:
		ok := e.lowestSet && counts(e.highest)
		e.log.Debugf("ATB_HIGHEST decision: %d", b2u8(ok))
		return ok
	case atbList:
		for i, id := range e.tieList {
			if !here(id) {
				continue
			}
			for _, before := range e.tieList[:i] {
				if slices.Contains(previous, before) {
					e.log.Debugf("ATB_LIST found node %d in previous partition but not here, quorum denied", before)
					return false
				}
			}
			e.log.Debugf("ATB_LIST found node %d in current partition, we can be quorate", id)
			return true
		}
		e.log.Debugf("ATB_LIST found no list nodes in current partition, we cannot be quorate")
	}
	return false
}

// masterAmong reports whether the device of one of these nodes votes for their partition with master_wins.
func (e *Engine) masterAmong(here func(totem.NodeID) bool) bool {
	const both = ipcmsg.VotequorumNodeQdeviceMasterWins | ipcmsg.VotequorumNodeQdeviceCastVote
	return slices.ContainsFunc(e.nodes, func(n *node) bool { return n.flags&both == both && here(n.id) })
}

func (e *Engine) setWaitForAllStatus(waiting bool) {
	e.waitForAllStatus = waiting
	e.us.set(ipcmsg.VotequorumNodeWFAStatus, waiting)
	e.publish8("wait_for_all_status", waiting)
}

func (e *Engine) setBarrier(expected uint32) {
	e.evBarrier = expected
	e.publish32("ev_barrier", expected)
}

func (e *Engine) setTrackingBarrier(expected uint32) {
	e.evTrackingBarrier = expected
	e.publish32("ev_tracking_barrier", expected)
}

func (e *Engine) setQdeviceCanOperate(on bool) {
	e.qdeviceCanOperate = on
	e.publish8("qdevice_can_operate", on)
}
