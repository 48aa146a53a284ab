package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// receiveToken handles the ordering token. It returns true if the token was accepted: messages were sent and the token passed
// on, held, or given up.
//
// The order of what is done in a visit is that of the C daemon, with one exception: hold and merge detection are not moved by
// tokens of other rings or by duplicates.
func (m *Machine) receiveToken(frame []byte) bool {
	t := &m.in.token
	if err := m.parseToken(frame); err != nil {
		m.malformed(frame, err)
		return false
	}
	m.stats.OrfTokenRx++
	if m.order.discardToken || m.members.state != Operational && m.members.state != Recovery || t.Ring != m.members.ring {
		return false
	}
	if t.TokenSeq.LTE(m.order.tokenSeq) {
		if !m.cfg.uses(ruleDuplicatesAreNotIdle) {
			m.detectIdle(t.Seq)
		}
		m.stats.RxDuplicate++
		return false
	}
	if a := m.in.shortcuts.Appointment; !m.order.plausible(a, m.members.membersOnRing()) {
		m.dropped()
		return false
	} else if a.Node != 0 {
		t.Seq = seq.Max(t.Seq, m.order.high) // the sequencer assigns numbers while the token travels
	}
	// A token that is behind this node, or ahead of it by more than a queue, was not made by this protocol. Neither was one
	// whose aru somebody has lowered who is not here to raise it again.
	if t.Seq.Sub(m.order.aru) >= queueSize || t.ARUAddr != 0 && !m.members.newMemb.has(t.ARUAddr) {
		m.dropped()
		return false
	}

	m.forecast.visited(&m.cfg, m.now, m.now.Sub(m.order.tokenAt))
	mayAssign, early := m.beginShortcuts(t)
	m.detectIdle(t.Seq)
	rep := m.members.isRep(m.id)
	previousARU := m.order.accept(m.members.state, t, rep, m.cfg.SeqnoUnchangedConst)
	m.followRest(t, rep)
	forward := !(rep && m.order.tokenHeld)

	if mayAssign {
		m.src.Flush()
	}
	m.slices.visit(t, frame, m.order.aru)
	backlog := m.backlog()
	m.visits.record(m.now, backlog)
	members := len(m.members.membersOnRing())
	m.cfg.congestion().Visit(seq.Min(t.ARU, previousARU), members, m.cfg.tokenTimeout(m.heartbeat))
	allowed, window := m.flow.beginVisit(&m.cfg, m.now, t, m.order.tokenHeld, members, backlog)
	allowed = min(allowed, uint32(max(m.cfg.MaxMessages-int(early), 0)))
	tokenFirst := m.flow.tokenGoesFirst(m.members.state, m.members.memb)
	// A token that overtakes a retransmission makes the next node request the message again.
	first := forward && len(t.RTR) == 0 && !m.cfg.congestion().Paced() && m.cfg.isBurst(allowed, backlog) && tokenFirst
	place := len(m.outputs)
	served := m.serveRequests(t, allowed)
	allowed -= served
	missVisits := m.flow.missVisits(&m.cfg, tokenFirst, m.short != nil && m.order.aru.LT(m.short.receipts.Confirmed()))
	m.stats.RetransRequest += m.order.request(&m.cfg, m.members.state, t, missVisits, &m.slices)
	if m.cfg.CancelTokenHoldOnRetransmit && (len(t.RTR) > 0 || served > 0) && m.order.endHold() {
		forward = true
	}
	if m.order.windowFull(t, allowed, window) || m.cfg.buggify("window full") {
		allowed = 0
	}
	if !mayAssign || m.awaitsOwnMessages() {
		allowed = 0
	}
	sent := early + m.sendNew(t, allowed, first)
	m.flow.endVisit(t, served+sent)
	m.order.updateTokenARU(t, previousARU, m.id)
	if m.order.aruCount > m.cfg.FailRecvConst && t.ARUAddr == m.id && m.cfg.failsToReceiveAfter(m.detector.Stall(m.now)) {
		m.failToReceive()
		return true
	}
	if m.members.state == Recovery && m.recovery.stuck(&m.cfg, t, m.order.seqUnchanged) {
		m.tokenLost()
		return true
	}

	taken := m.endShortcuts(t, sent, mayAssign)
	m.order.advanceToken(m.now, t)
	if m.members.state == Recovery {
		m.recoveryVisit(t)
	}
	m.passToken(t, forward)
	m.waiveReceipts(t)
	m.order.passed(t)
	if first {
		hoistLast(m.outputs, place)
	}
	m.tellTokenFirst()
	if m.members.state == Operational {
		m.deliver()
		m.noteProgress(t, sent)
	}
	m.restartTimers(forward)
	m.emit(Output{Kind: TokenSent})
	m.followToken(taken)
	if m.Withholding() && m.order.safe.whole { // all members have the message, and only the token can tell them so
		m.cancelHold()
	}
	return true
}

// restartTimers ends a visit.
func (m *Machine) restartTimers(forwarded bool) {
	m.startToken()
	m.startRetransmit()
	m.startFastRetransmit(true)
	if m.timers.stop(timerCopy); forwarded {
		m.copyTokenSoon()
	}
	if s := &m.detector.Suspicion; s.Enabled() {
		m.timers[timerSilence] = s.Token(m.now)
	}
	if m.timers.stop(timerCancel); m.cfg.Adapt && m.order.lacksDuringHold(m.cfg.SeqnoUnchangedConst) {
		m.postponeCancel()
	}
	if m.members.isRep(m.id) && m.order.tokenHeld {
		m.start(timerHold, m.detector.Suspicion.Hold(m.cfg.Hold))
	}
	if m.timers.stop(timerHeartbeat); forwarded && m.heartbeat > 0 {
		m.start(timerHeartbeat, m.heartbeat)
	}
}

// detectIdle counts tokens that bring nothing new. They lead to a MERGE_DETECT and to holding the token.
func (m *Machine) detectIdle(s seq.Num) {
	if !m.order.countIdle(s) {
		m.timers.stop(timerMerge)
		m.timers.stop(timerHold)
	} else if m.members.isRep(m.id) && !m.timers.running(timerMerge) {
		m.start(timerMerge, m.detector.MergeInterval(m.members.memb))
	}
}

// passToken builds the token for the next node.
func (m *Machine) passToken(t *wire.Token, forward bool) {
	t.NodeID = m.id
	t.Target = m.members.target
	frame := t.Append(m.control.spare())
	if len(t.RTR) > 0 && m.cfg.usesSlices() {
		frame = wire.AppendSliceSets(frame, m.slices.wanted)
	}
	if m.short != nil {
		frame = m.in.shortcuts.Append(frame)
	}
	if m.order.saveToken(frame); forward {
		m.sendToken()
		m.stats.OrfTokenTx++
	}
}

// defaultFailRecv is upstream's fail_recv_const.
const defaultFailRecv = 2500

// failsToReceiveAfter keeps the default from evicting a node before the timeouts do. A fast ring counts that far within seconds.
func (c *Config) failsToReceiveAfter(stall time.Duration) bool {
	return stall >= c.Token+c.Consensus || c.FailRecvConst != defaultFailRecv || !c.uses(ruleDetector)
}

// failToReceive leaves a ring in which this node cannot keep up. Unlike in the paper, where the others declare it failed, it
// puts itself on its list; when the others have accepted that, it forms a ring of its own.
func (m *Machine) failToReceive() {
	m.log.Errorf("FAILED TO RECEIVE")
	m.stats.FailedToRecv++
	m.members.failToReceive(m.id)
	m.enterGather(ReasonFailedToReceive)
}

// backlog is the number of messages that wait for this node's token visit.
func (m *Machine) backlog() uint32 {
	if m.members.state == Recovery {
		return uint32(m.recovery.retrans.count)
	}
	return uint32(max(m.src.Pending(m.waitingTransAck), 0))
}

// sendNew multicasts up to allowed new messages and returns how many. In RECOVERY these are messages of the old ring.
func (m *Machine) sendNew(t *wire.Token, allowed uint32, tokenFirst bool) uint32 {
	state := m.members.state
	if state == Recovery {
		m.startRetransmit()
	}
	sent, last := uint32(0), m.order.safe.all
	frames, size := m.unconfirmedLimits(t)
	for sent < allowed && m.order.inRange(state, t.Seq.Next()) && !m.cfg.congestion().Full() {
		var frame []byte
		var guarantee totem.Guarantee
		if state == Recovery {
			frame = m.recovery.nextRecovered(&m.order)
		} else if bytes, ok := m.flow.spendable(); ok {
			shape(m.src, bytes, m.flow.tokenGoesFirst(state, m.members.memb))
			frame, guarantee = m.pool.nextFrame(m.src, m.cfg.NetMTU, m.waitingTransAck)
			m.flow.spend(len(frame))
		}
		if frame == nil {
			break
		}
		if (sent >= frames || len(frame) > size) && guarantee != totem.Safe {
			guarantee = wire.Sequenced
		}
		m.order.originate(state, t, m.id, frame, guarantee)
		m.multicastNew(t.Seq, frame, guarantee)
		sent, last = sent+1, t.Seq
	}
	if m.short != nil {
		m.short.outstanding.Depart(last, tokenFirst)
	}
	m.order.updateARU(state)
	return sent
}

// multicastNew sends message s of this node for the first time.
func (m *Machine) multicastNew(s seq.Num, frame []byte, g totem.Guarantee) {
	m.emit(Output{Kind: Multicast, Frame: frame})
	m.cfg.congestion().Sending(s, len(frame), Original)
	if m.members.state != Recovery {
		m.stats.McastTx++
	}
	m.stats.McastRx++ // in C the message comes back and is counted
	if m.short != nil {
		m.short.sender.Sent(s, len(frame))
		m.short.traffic.Frame(m.id, g == totem.Safe)
	}
}
