package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file sends the probes of the failure detector, and enforces its quarantine.

// Quorum is what the failure detector needs to know of the quorum rules.
type Quorum interface {
	// Majority reports whether these nodes would have quorum, and are more than half of both the nodes and their votes.
	Majority(nodes []totem.NodeID) bool
	// Yields reports whether this node gives up quorum at a [Remaining] that leaves a quorum to the other nodes.
	Yields() bool
}

// tieBreaker is a Quorum that can decide an even split.
type tieBreaker interface {
	// MayWin reports whether these nodes could be the only side that keeps quorum.
	MayWin(nodes []totem.NodeID) bool
}

// largeProbe nearly fills a datagram.
const largeProbe = 1300

// echoIDs is the number of IDs of an [Echo].
const echoIDs = 32

// probeRound is the timer of the path monitor, and so of the detector.
func (m *Machine) probeRound() {
	advice := m.detector.Round(m.now, m.order.tokenAt, m.members.candidates(), m.installing())
	if len(advice.Failed) > 0 {
		m.log.Noticef("Delivery has stalled for %d ms, declaring the nodes failed that respond poorly:%s.",
			(m.cfg.Token + m.cfg.Consensus).Milliseconds(), list("", advice.Failed))
		m.members.fail(advice.Failed...)
	}
	if m.keepQuorum() || len(advice.Failed) > 0 {
		m.enterGather(ReasonConsensusTimeout)
	}
	m.followIsolation()
	size := 0
	if advice.Large {
		size = min(largeProbe, m.cfg.NetMTU)
	}
	for _, p := range advice.Probe {
		id := p.To
		reports := m.detector.Watches(id) || m.members.memb.has(id) && m.detector.Replies(id)
		if p.Paired || !reports {
			m.emit(Output{Kind: Survey, Probe: true, To: id, N: int(p.ID), On: p.Full})
			continue
		}
		if m.sendProbe(id, p.ID, 0, size); m.detector.Replies(id) {
			continue
		}
		m.emit(Output{Kind: Echo, Probe: true, To: id, N: int(p.ID % echoIDs), On: advice.Large})
		// Such a node delivers its own messages without waiting for a majority, so it stays until they have arrived.
		// Only the token of an installed ring shows that.
		if m.evicting(id) && m.members.state == Operational && !m.order.aru.LT(m.order.lastSeq) {
			m.send(id, m.members.appendDismissal(m.control.spare(), m.id, id))
		}
	}
}

// sendProbe pads the trailer to size bytes.
func (m *Machine) sendProbe(to totem.NodeID, round uint8, flags wire.HealthFlags, size int) {
	h := m.detector.Report(m.now, to, round)
	if h.Flags |= flags; m.detector.Isolated() && m.members.state == Operational && len(m.members.memb) == 1 {
		h.Flags |= wire.HealthIsolated
	}
	if !m.members.memb.has(to) {
		h.Ring = m.recovery.oldRing
	}
	frame := h.Append(m.control.extension(m.id))
	frame = append(frame, make([]byte, max(wire.HoldCancelLen+size-len(frame), 0))...)
	m.emit(Output{Kind: Unicast, Probe: true, To: to, Frame: m.control.add(frame)})
}

// receiveProbe reports whether a trailer is a probe or its reply.
func (m *Machine) receiveProbe(from totem.NodeID, trailer []byte, foreign bool) bool {
	var h wire.Health
	if from == 0 || from == m.id || !m.cfg.uses(ruleDetector) || !h.Parse(trailer, foreign) {
		return false
	}
	member := m.members.memb.has(from)
	if member && h.Ring.Rep != 0 && later(m.recovery.oldRing.Seq, h.Ring.Seq) {
		h.Flags &^= wire.HealthExcluded // the probe has been overtaken by this node's readmission
	}
	m.detector.Probed(m.now, from, member, &h)
	m.followIsolation()
	// While merges keep failing, no other frame tells an evicted node that the others have continued without it.
	if h.Ring.Rep != 0 {
		m.heardOn(h.Ring, from)
	}
	m.forecast.probed(&m.cfg, &h)
	if h.Flags.Has(wire.HealthIsolated) {
		m.withdrawn(from)
	}
	if from == m.members.target && h.Stall > 0 && m.now.Sub(m.order.tokenAt) > tuning.CancelRetry && m.timers.running(timerRetransmit) {
		m.sendToken() // the path works now, perhaps only briefly
	}
	if !h.Flags.Has(wire.HealthReply) {
		m.sendProbe(from, h.Round, wire.HealthReply, min(len(trailer), largeProbe))
	}
	return true
}

// followIsolation withdraws a quarantined node. It passes on the last token of a recovery first, or else some healthy members would
// install the ring and others not. It no longer multicasts, so it must not wait for a recovery in which messages are missing.
func (m *Machine) followIsolation() {
	if ending := m.recovering() && m.order.safe.whole; m.detector.Isolated() && !ending {
		m.withdraw()
	}
}

// yieldsTo reports whether this node must withdraw instead of declaring a member failed. Nodes without the extensions lack
// failAccuser, so they would give up the healthier of the two, or both.
func (m *Machine) yieldsTo(id totem.NodeID) bool {
	return m.members.memb.has(id) && m.detector.Outranked(m.now, id) && m.besideC()
}

// withdraw gives up quorum and starts a ring alone. It returns false if no other node was a candidate.
func (m *Machine) withdraw() bool {
	if !m.members.withdraw(m.id) {
		return false
	}
	m.emit(Output{Kind: Remaining})
	m.enterGather(ReasonConsensusTimeout)
	return true
}

// Echoed takes the reply to an [Echo]. It has no outputs, so it may be called at any time.
func (m *Machine) Echoed(now clock.Instant, from totem.NodeID, round uint8) {
	m.detector.Responded(now, from, m.detector.Monitor.Widen(round, echoIDs), false)
}

// Surveyed is Echoed for a [Survey].
func (m *Machine) Surveyed(now clock.Instant, from totem.NodeID, id uint8, full bool) {
	m.detector.Responded(now, from, id, full)
}

// Monitor returns the path monitor. A request takes effect with the next input.
func (m *Machine) Monitor() *pathmon.Monitor { return &m.detector.Monitor }

// evicting reports whether a node is in quarantine, and has yet to leave.
func (m *Machine) evicting(id totem.NodeID) bool {
	return m.members.proc.has(id) && !m.members.failed.has(id) && m.detector.Quarantined(m.now, id)
}

// withdrawn takes evidence that a node no longer counts on this one. If it is in quarantine, no timeout needs to pass.
func (m *Machine) withdrawn(id totem.NodeID) {
	if m.evicting(id) && !m.recovering() {
		m.members.fail(id)
		m.enterGather(ReasonConsensusTimeout)
	}
}

// keepQuorum ends the quarantine of nodes whose votes are needed, and reports whether that has added candidates.
func (m *Machine) keepQuorum() bool {
	var remaining nodeSet
	remaining.setMinus(m.members.candidates(), m.detector.Suspicion.Lost())
	return m.members.recall(m.now, m.detector.Needed(remaining))
}

// Detection is the state of the failure detector, for monitoring.
type Detection struct {
	// Quarantined has the nodes in quarantine, with the time for which they must yet respond well.
	Quarantined map[totem.NodeID]time.Duration
	// Isolated is set while this node is in quarantine.
	Isolated bool
	// Silence is the silence_timeout in effect. It is 0 if there are members WithoutSilence.
	Silence        time.Duration
	WithoutSilence []totem.NodeID
	// Stall is how long delivery has been stalled, even if tokens still pass.
	Stall time.Duration
	// Evidence has what the probes showed of the nodes that this one has quarantined.
	Evidence map[totem.NodeID]string
}

// Detection returns the state of the failure detector.
func (m *Machine) Detection() Detection {
	d := &m.detector
	return Detection{d.Probations(m.now), d.Isolated(), d.Terms().Applied, d.WithoutOffer(), d.Stall(m.now), d.Evidence()}
}
