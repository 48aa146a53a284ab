package srp

import (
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
	switch m.state {
	case Operational:
		// What can be delivered on the old ring is, also if a token was about to come first.
		if m.ring == m.oldRing {
			m.deliver()
		}
	case Recovery:
		if m.cfg.uses(ruleSafeDelivery) {
			m.unwrapRecovered()
		}
		m.log.Debugf("Restoring instance->my_aru %v my high seq received %v", m.oldARU, m.oldHigh)
		m.aru, m.high = m.oldARU, m.oldHigh
	}
	if m.state != Gather {
		m.gatherSince = m.now
		m.forecast.gathering(m.now, m.state == Operational, m.cfg.Token)
	}
	if m.state == Operational {
		m.outageSince, m.stats.Reason = m.outageStart(), why
		m.shortLived = m.now.Sub(m.ringSince) < m.cfg.Consensus
	}
	m.discardToken = true
	m.originated = false
	m.tokenHeld = false
	m.proc.add(m.id)
	excluded := m.detector.Clique().Shut
	m.proc.addAll(excluded)
	m.failed.addAll(excluded)
	m.keepQuorum()
	m.detector.Gathering(m.now)
	if s := &m.detector.Suspicion; s.Enabled() && !s.Probing() {
		m.start(timerSilence, 0)
	}
	m.sendJoinDelayed()
	m.start(timerJoin, m.cfg.Join)
	m.start(timerConsensus, m.consensusTimeout())
	for _, t := range []timer{timerRetransmit, timerToken, timerWarning, timerMerge, timerHold, timerHeartbeat, timerCall, timerCancel} {
		m.timers.stop(t)
	}
	m.consensus = append(m.consensus[:0], m.id)
	m.log.Debugf("entering GATHER state from %d(%s).", why, why)
	m.state = Gather
	m.stats.GatherEntered++
	if why == ReasonConsensusTimeoutExpired {
		m.stats.ContinuousGather++
	}
}

// consensusTimeout is the configured one, with the jitter of ruleJitterConsensus.
func (m *Machine) consensusTimeout() time.Duration {
	if !m.shortLived || !m.cfg.uses(ruleJitterConsensus) {
		return m.cfg.Consensus
	}
	return m.cfg.Consensus + time.Duration(m.rnd.Int63n(int64(m.cfg.Consensus/4)+1))
}

// joinInterval is longer once all have agreed. In a large ring, further JOINs mostly delay the commit token.
func (m *Machine) joinInterval() time.Duration {
	if slow := 3 * m.cfg.Join; m.cfg.Adapt && m.cfg.SendJoin > 0 && slow <= m.cfg.Consensus/10 && m.agreed() {
		return slow
	}
	return m.cfg.Join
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
	j := wire.Join{
		Header:     wire.Header{NodeID: m.id},
		SystemFrom: m.id,
		RingSeq:    m.ring.Seq,
		Proc:       m.proc,
		Failed:     m.failed,
	}
	m.stats.MembJoinTx++
	from := len(m.control)
	m.control = j.Append(m.control)
	m.control = m.detector.AppendReport(m.control, from, m.now, m.lastRing())
	m.emit(Output{Kind: Multicast, Loop: true, Frame: m.controlFrom(from)})
	m.briefRecalled()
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
	from := len(m.control)
	m.control = m.AppendLeave(m.control)
	m.emit(Output{Kind: Multicast, Frame: m.controlFrom(from)})
}

// AppendLeave appends the frame that Leave would send now. It changes nothing: a guardian sends the frame if this process dies.
func (m *Machine) AppendLeave(dst []byte) []byte {
	m.scratch.setMinus(m.proc, nodeSet{m.id})
	j := wire.Join{SystemFrom: m.id, RingSeq: m.ring.Seq, Proc: m.scratch}
	// Receivers take the last entry for the one that leaves.
	for _, id := range m.failed {
		if id != m.id {
			j.Failed = append(j.Failed, id)
		}
	}
	j.Failed = append(j.Failed, m.id)
	return j.Append(dst)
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
		m.warnOfByteOrder(j.SystemFrom)
	}
	p := &m.in.lists
	p.from = j.SystemFrom
	p.proc.set(j.Proc)
	p.failed.set(j.Failed)
	if m.isFellow(p.from) {
		m.forecast.heardJoin(p, j.RingSeq, m.id)
	}
	if later(j.RingSeq, m.seqMax) {
		m.seqMax = j.RingSeq
	}
	leaver, why := j.Departure(frame)
	if m.departedEarlier(leaver, j.RingSeq) {
		return
	}
	if !j.IsLeave() && leaver == 0 {
		m.hear(p.from, frame[wire.JoinLen+4*(len(j.Proc)+len(j.Failed)):], j.Foreign)
	} else if m.memb.has(leaver) && !later(m.lastRing().ID.Seq, j.RingSeq) {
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
	m.detector.Proposed(p.from, j.RingSeq, m.ring.Seq)
	if p.failed.has(m.id) {
		m.withdrawn(p.from)
	}
	if m.admits(p.from, totem.RingID{}) {
		m.weighJoin(j, p)
		m.forecast.heard.add(p.from) // last, since it may have begun this GATHER
	}
}

// weighJoin does what a JOIN asks for in each state.
func (m *Machine) weighJoin(j *wire.Join, p *proposal) {
	older := later(m.ring.Seq, j.RingSeq)
	switch m.state {
	case Operational:
		// A JOIN of a member that was sent before this ring was formed is history. One that declares this node failed is
		// left to the token: acting on it, two partitions could chase each other forever.
		if p.failed.has(m.id) || m.memb.has(p.from) && older {
			return
		}
		m.processJoin(j, p)
		if m.state == Operational {
			m.enterGather(ReasonJoinOperational)
		}
	case Gather:
		m.processJoin(j, p)
	case Commit, Recovery:
		declines := m.state == Commit && m.cfg.uses(ruleAbandonDeclinedCommit) && p.from != m.id && !m.knows(p)
		if !m.newMemb.has(p.from) || older && !declines {
			return
		}
		m.noteLeave(j)
		if m.state == Recovery && m.cfg.uses(ruleForgetOldFailures) && !p.failed.hasAll(m.failed) {
			// All members had the same lists, so one with fewer failures has installed this ring and started a new GATHER.
			m.proc = append(m.proc[:0], m.newMemb...)
			m.failed = m.failed[:0]
		}
		if !m.knows(p) && p.from != m.id {
			m.adopt(p)
		}
		if m.state == Recovery {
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
	m.noteLeave(j)
	if m.matches(p) {
		if !j.IsLeave() {
			m.consensus.add(p.from)
		}
		m.formRing()
		return
	}
	// A JOIN that bears this node's name but not its lists was sent by somebody else, or in an earlier life.
	if m.knows(p) || p.from == m.id {
		return
	}
	if m.adopt(p) || m.state == Operational || !m.cfg.uses(ruleOnlyNewsRestartsGather) {
		m.enterGather(ReasonMergeDuringJoin)
	}
}

func (m *Machine) noteLeave(j *wire.Join) {
	if !j.IsLeave() {
		return
	}
	m.log.Debugf("Received LEAVE message from %d", j.Leaver())
	m.leavers.add(j.Leaver())
}

// adopt merges a proposal into this node's, and reports whether that grew.
func (m *Machine) adopt(p *proposal) bool {
	early := m.now.Sub(m.gatherSince) < m.cfg.Join
	if early && m.cfg.uses(ruleIgnoreEarlyRejection) && p.failed.has(m.id) && !m.memb.has(p.from) {
		return false
	}
	if m.accusesHealthier(p) {
		m.failed.add(p.from)
		return true
	}
	for _, id := range p.proc {
		if !p.failed.has(id) {
			m.detector.Named(id)
		}
		if p.includes(id) && !m.proc.has(id) {
			m.detector.Readmit(id, "another node has admitted it")
		}
	}
	return m.merge(m.id, p)
}

// formRing creates the commit token if there is consensus and this node is the lowest of the new ring. A node that failed to
// receive forms a ring of its own when the others agree to go on without it.
func (m *Machine) formRing() {
	if !m.agreed() {
		return
	}
	if m.failedToRecv {
		m.failedToRecv = false
		m.proc = append(m.proc[:0], m.id)
		m.failed = m.failed[:0]
	}
	m.scratch.setMinus(m.proc, m.failed)
	if len(m.scratch) > 0 && m.scratch[0] == m.id {
		m.createCommitToken(m.scratch)
		m.enterCommit()
	}
}

// consensusExpired ends the wait for nodes that did not answer: they are considered dead. If all have answered, the commit
// token is what is missing, and the token timer waits for it.
func (m *Machine) consensusExpired() {
	m.stats.ConsensusTimeouts++
	if m.agreed() {
		m.consensus = append(m.consensus[:0], m.id)
		m.startToken()
		return
	}
	m.excuseHealthy()
	m.failDissenters()
	m.enterGather(ReasonConsensusTimeout)
}
