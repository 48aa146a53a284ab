package srp

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// continuousGatherMax is the number of consensus timeouts in a row after which the operator is told (MAX_NO_CONT_GATHER).
const continuousGatherMax = 3

// later reports whether ring number a comes after b. The numbers go round in a circle, of which one half is ahead: no frame can use
// them up, whatever number it bears. 3.1 has an end, behind which no ring forms any more.
func later(a, b uint64) bool { return int64(a-b) > 0 }

// enterGather starts to look for the members of a new ring, or starts again.
func (m *Machine) enterGather(why Reason) {
	m.completeRecovery()
	switch m.members.state {
	case Operational:
		// What can be delivered on the old ring is, also if a token was about to come first.
		if m.members.ring == m.recovery.oldRing {
			m.deliver()
		}
	case Recovery:
		if m.cfg.uses(ruleSafeDelivery) {
			m.unwrapRecovered()
		}
		m.log.Debugf("Restoring instance->my_aru %v my high seq received %v", m.recovery.oldARU, m.recovery.oldHigh)
		m.order.rewind(m.recovery.oldARU, m.recovery.oldHigh)
		m.forecast.recoveryLost(m.now)
	}
	if m.members.state != Gather {
		m.forecast.gathering(m.now, m.members.state == Operational, m.cfg.Token)
	}
	if m.members.state == Operational {
		m.outageSince, m.stats.Reason = m.order.outageStart(&m.cfg, m.now, m.detector.Suspicion.Probing()), why
	}
	m.order.suspend()
	m.short = nil
	m.capability.ringEnded()
	m.recovery.abandon()
	m.members.propose(&m.cfg, m.now, m.detector.Clique().Shut)
	m.detector.Silenced(m.now, m.members.candidates(), m.members.failed)
	m.keepQuorum()
	m.detector.Gathering(m.now)
	if s := &m.detector.Suspicion; s.Enabled() && !s.Probing() {
		m.start(timerSilence, 0)
	}
	m.sendJoinDelayed()
	m.start(timerJoin, m.cfg.Join)
	m.start(timerConsensus, m.members.consensusTimeout(&m.cfg, m.rnd))
	for _, t := range []timer{timerRetransmit, timerToken, timerWarning, timerMerge, timerHold, timerHeartbeat, timerCall, timerCancel, timerFast, timerRequest, timerCopy} {
		m.timers.stop(t)
	}
	m.log.Debugf("entering GATHER state from %d(%s).", why, why)
	m.members.awaitConsensus(m.id)
	m.stats.GatherEntered++
	if why == ReasonConsensusTimeoutExpired {
		m.stats.ContinuousGather++
	}
}

// sendJoinDelayed sends a JOIN, after a random delay if one is configured: large clusters do not start all at once then. A
// delay that is running already stays; the JOIN will tell what is known at its end.
func (m *Machine) sendJoinDelayed() {
	if m.cfg.SendJoin == 0 {
		m.sendJoin()
		return
	}
	if !m.timers.running(timerSendJoin) {
		m.start(timerSendJoin, time.Duration(m.rnd.Int63n(int64(m.cfg.SendJoin))))
	}
}

func (m *Machine) sendJoin() {
	j := m.members.join(m.id)
	m.stats.MembJoinTx++
	frame := m.detector.AppendReport(j.Append(m.control.spare()), m.now, m.lastRing())
	m.emit(Output{Kind: Multicast, Loop: true, Frame: m.control.add(frame)})
	for id, leave := range m.members.briefings {
		m.send(id, leave.Append(m.control.spare()))
	}
}

// Leave announces that this node stops. The announcement is all that is left to do.
func (m *Machine) Leave(now clock.Instant) {
	if !m.begin(now) {
		return
	}
	m.left = true
	m.timers.stopAll()
	if !m.started {
		return
	}
	m.log.Debugf("sending join/leave message")
	m.stats.MembJoinTx++
	m.send(0, m.AppendLeave(m.control.spare()))
}

// AppendLeave appends the frame that Leave would send now. It changes nothing: a guardian sends the frame if this process dies.
func (m *Machine) AppendLeave(dst []byte) []byte {
	return m.members.appendLeave(dst, m.id)
}

// receiveJoin handles a JOIN or LEAVE.
func (m *Machine) receiveJoin(frame []byte) {
	j := &m.in.join
	if err := j.Parse(frame); err != nil {
		m.malformed(frame, err)
		return
	}
	m.stats.MembJoinRx++
	if j.SystemFrom == 0 {
		m.dropped()
		return
	}
	if j.Foreign {
		m.warnings.byteOrder(m.log, m.now, j.SystemFrom)
	}
	p := &m.in.lists
	p.from = j.SystemFrom
	p.proc.set(j.Proc)
	p.failed.set(j.Failed)
	if m.members.isFellow(m.id, p.from) {
		m.forecast.heardJoin(p, j.RingSeq, m.id)
	}
	m.members.noteRingSeq(j.RingSeq)
	leaver, why := j.Departure(frame)
	// The sender of a LEAVE or crash notification that predates the last ring with it has restarted since. This covers the
	// daemons whose packets carry no incarnation.
	member, stale := m.members.memb.has(leaver), later(m.lastRing().ID.Seq, j.RingSeq)
	if member && stale && m.cfg.uses(ruleIgnoreOldDeparture) {
		return
	}
	if !j.IsLeave() && leaver == 0 {
		m.hear(p.from, frame[wire.JoinLen+4*(len(j.Proc)+len(j.Failed)):], j.Foreign)
	} else if member && !stale {
		m.emit(Output{Kind: Departure, From: leaver, To: why.By, N: int(why.Reason)})
	}
	switch {
	case leaver != 0:
		m.detector.Left(leaver)
	case p.failed.has(p.from):
		m.detector.Withdrew(p.from)
	case p.includes(m.id):
		m.detector.Acknowledged(p.from)
	}
	m.detector.Proposed(p.from, j.RingSeq, m.members.ring.Seq)
	if p.failed.has(m.id) {
		m.withdrawn(p.from)
	}
	if stale && m.cfg.uses(ruleIgnoreOldDeparture) && m.members.accusesMembers(m.id, p) {
		return
	}
	if m.admits(p.from, totem.RingID{}) {
		m.weighJoin(j, p)
		m.forecast.admitted(p.from) // last, since it may have begun this GATHER
	}
	m.backoff.departed(leaver)
}

// weighJoin does what a JOIN asks for in each state.
func (m *Machine) weighJoin(j *wire.Join, p *proposal) {
	if !m.members.heeds(&m.cfg, p, j.RingSeq, m.detector.Replies) {
		crossed := m.timers[timerToken].Sub(m.now) > m.cfg.Token-m.cfg.Join/2 // the JOIN and the commit token
		if m.cfg.Adapt && m.members.awaitsCommit(p) && !crossed {
			m.sendToken()
		}
		return
	}
	if j.IsLeave() {
		m.log.Debugf("Received LEAVE message from %d", j.Leaver())
		m.members.noteLeave(j.Leaver())
	}
	switch m.members.state {
	case Operational:
		m.processJoin(j, p)
		if m.members.state == Operational {
			m.enterGather(ReasonJoinOperational)
		}
	case Gather:
		m.processJoin(j, p)
	case Commit, Recovery:
		if m.cfg.uses(ruleForgetOldFailures) {
			m.members.forgetOldFailures(p)
		}
		if m.members.isNews(m.id, p) {
			m.adopt(p)
		}
		if m.members.state == Recovery {
			m.stats.RecoveryTokenLost++
			m.enterGather(ReasonJoinRecovery)
		} else {
			m.enterGather(ReasonJoinCommit)
		}
	}
}

// processJoin compares the lists of a JOIN with those of this node. If they are equal the sender agrees; if they tell
// something new, it is added and everybody must agree again.
func (m *Machine) processJoin(j *wire.Join, p *proposal) {
	if m.members.countAgreement(p, j.IsLeave()) {
		m.formRing()
		return
	}
	if !m.members.isNews(m.id, p) {
		return
	}
	if m.adopt(p) || m.members.state == Operational || !m.cfg.uses(ruleOnlyNewsRestartsGather) {
		m.enterGather(ReasonMergeDuringJoin)
	}
}

// adopt merges a proposal into this node's, and reports whether that grew.
func (m *Machine) adopt(p *proposal) bool {
	if m.members.isEarlyRejection(&m.cfg, m.now, p) {
		return false
	}
	if p.failed.has(m.id) && m.cfg.uses(ruleSettleDisputes) && m.pause.awaitsReturn(&m.cfg, m.now, &m.members, p.from, m.majority) {
		return false
	}
	if p.failed.has(m.id) && m.yieldsTo(p.from) {
		return m.members.withdraw(m.id)
	}
	if m.members.failAccuser(p, m.detector.Healthier, m.majority) {
		return true
	}
	for _, id := range p.proc {
		if !p.failed.has(id) {
			m.detector.Named(id)
		}
		if p.includes(id) && !m.members.proc.has(id) {
			m.detector.Readmit(id, "another node has admitted it")
		}
	}
	grew := m.members.merge(m.id, p)
	if m.cfg.uses(ruleSettleDisputes) && m.settleDispute(p) {
		grew = true
	}
	return m.cfg.uses(ruleCandidateLeaves) && m.members.dropLeavingCandidate(p) || grew
}

// formRing creates the commit token if there is consensus and this node is the lowest of the new ring.
func (m *Machine) formRing() {
	if ring, members := m.members.conclude(m.id); members != nil {
		m.log.Debugf("Creating commit token because I am the rep.")
		ring.Seq = m.cfg.distinctRingSeq(ring.Seq, members, m.members.memb, m.besideC())
		m.recovery.createCommit(ring, members)
		m.enterCommit()
	}
}

// consensusExpired ends the wait for nodes that did not answer: they are considered dead. If all have answered, the commit
// token is what is missing, and the token timer waits for it.
func (m *Machine) consensusExpired() {
	// The clique rule applies from now on, and must come first: it evicts only one end of a broken path.
	alive := func(id totem.NodeID) bool {
		return !m.members.failed.has(id) && !m.members.consensus.has(id) && m.detector.Alive(m.now, id)
	}
	if slices.ContainsFunc(m.members.memb, alive) && m.forecast.brokenFor(m.now) < m.cfg.Consensus+2*m.cfg.Merge {
		m.start(timerConsensus, m.cfg.Join)
		return
	}
	m.stats.ConsensusTimeouts++
	if m.members.agreed() {
		m.members.awaitConsensus(m.id)
		m.startToken()
		return
	}
	if slices.ContainsFunc(m.members.candidates(), func(id totem.NodeID) bool { return !m.members.consensus.has(id) && m.yieldsTo(id) }) {
		m.members.withdraw(m.id)
	}
	m.members.failDissenters()
	m.enterGather(ReasonConsensusTimeout)
}
