package srp

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file sends the probes of the failure detector, and enforces its quarantine.

// Quorum is what the failure detector needs to know of the quorum rules.
type Quorum interface {
	// Majority reports whether these nodes would have quorum, and no other set of nodes could.
	Majority(nodes []totem.NodeID) bool
	// Yields reports whether this node gives up quorum at a [Remaining] that leaves a quorum to the other nodes.
	Yields() bool
}

// candidates returns the members, or those of the ring being formed.
func (m *Machine) candidates() (nodes nodeSet) {
	nodes.setMinus(m.proc, m.failed)
	return nodes
}

// largeProbe nearly fills a datagram.
const largeProbe = 1300

// probeRound is the detector's timer.
func (m *Machine) probeRound() {
	advice := m.detector.Round(m.now, m.tokenAt, m.candidates())
	if len(advice.Failed) > 0 {
		m.log.Noticef("Delivery has stalled for %d ms, declaring the nodes failed that respond poorly:%s.",
			(m.cfg.Token + m.cfg.Consensus).Milliseconds(), list("", advice.Failed))
		m.failed.addAll(advice.Failed)
	}
	if m.keepQuorum() || len(advice.Failed) > 0 {
		m.enterGather(ReasonConsensusTimeout)
	}
	round, size := m.detector.LastRound(), 0
	if advice.Large {
		size = min(largeProbe, m.cfg.NetMTU)
	}
	for _, id := range advice.Probe {
		m.sendProbe(id, round, 0, size)
		if m.detector.Replies(id) {
			continue
		}
		m.emit(Output{Kind: Echo, To: id, N: int(round), On: advice.Large})
		if m.evicting(id) {
			m.dismiss(id)
		}
	}
}

// sendProbe pads the trailer to size bytes.
func (m *Machine) sendProbe(to totem.NodeID, round uint8, flags wire.HealthFlags, size int) {
	h := m.detector.Report(m.now, to, round)
	if h.Flags |= flags; m.isolated() && m.state == Operational && !m.waitingTransAck {
		h.Flags |= wire.HealthIsolated
	}
	from := m.beginExtension()
	m.control = h.Append(m.control)
	m.control = append(m.control, make([]byte, max(from+wire.HoldCancelLen+size-len(m.control), 0))...)
	m.emit(Output{Kind: Unicast, To: to, Frame: m.controlFrom(from)})
}

// receiveProbe reports whether a trailer is a probe or its reply.
func (m *Machine) receiveProbe(from totem.NodeID, trailer []byte, foreign bool) bool {
	var h wire.Health
	if from == 0 || from == m.id || !m.cfg.uses(ruleDetector) || !h.Parse(trailer, foreign) {
		return false
	}
	m.detector.Probed(m.now, from, m.memb.has(from), &h)
	if m.isolated() && len(m.candidates()) > 1 {
		m.failed.setMinus(m.proc, nodeSet{m.id})
		m.enterGather(ReasonConsensusTimeout)
	}
	if h.Flags.Has(wire.HealthIsolated) {
		m.withdrawn(from)
	}
	if !h.Flags.Has(wire.HealthReply) {
		m.sendProbe(from, h.Round, wire.HealthReply, min(len(trailer), largeProbe))
	}
	return true
}

// Echoed takes the reply to an [Echo]. It has no outputs, so it may be called at any time.
func (m *Machine) Echoed(now clock.Instant, from totem.NodeID, round uint8) {
	m.detector.Echoed(now, from, round)
}

// isolated reports whether this node is in quarantine. It then exchanges only probes with the others, because a C node would
// start a membership change at any other frame.
func (m *Machine) isolated() bool { return m.detector.Isolated() }

// evicting reports whether a node is in quarantine, and has yet to leave.
func (m *Machine) evicting(id totem.NodeID) bool {
	return m.proc.has(id) && !m.failed.has(id) && m.detector.Quarantined(m.now, id)
}

// dismiss makes a node without the extensions withdraw: it adopts the failed list of a member, and forms a ring alone.
func (m *Machine) dismiss(id totem.NodeID) {
	m.scratch.setMinus(m.proc, nodeSet{id})
	m.sendJoinTo(id, &wire.Join{Header: wire.Header{NodeID: m.id}, SystemFrom: m.id, RingSeq: m.ring.Seq, Proc: m.proc, Failed: m.scratch})
}

func (m *Machine) sendJoinTo(id totem.NodeID, j *wire.Join) {
	from := len(m.control)
	m.control = j.Append(m.control)
	m.emit(Output{Kind: Unicast, To: id, Frame: m.controlFrom(from)})
}

// withdrawn takes evidence that a node no longer counts on this one. If it is in quarantine, no timeout needs to pass.
func (m *Machine) withdrawn(id totem.NodeID) {
	if m.evicting(id) && !m.recovering() {
		m.failed.add(id)
		m.enterGather(ReasonConsensusTimeout)
	}
}

// keepQuorum ends the quarantine of nodes whose votes are needed, and reports whether that has added candidates.
func (m *Machine) keepQuorum() bool {
	var remaining nodeSet
	remaining.setMinus(m.candidates(), m.detector.Suspicion.Lost())
	before := len(m.proc)
	for _, id := range m.detector.Needed(remaining) {
		if !m.proc.has(id) {
			m.proc.add(id)
			m.recalled.add(id)
		}
	}
	return len(m.proc) != before
}

// briefRecalled sends the nodes whose votes are needed a LEAVE for each failed node. They adopt no failures from outside
// their ring, and would wait for the consensus timeout, which costs quorum.
func (m *Machine) briefRecalled() {
	for _, id := range m.recalled {
		for _, failed := range m.failed {
			if !m.failed.has(id) {
				m.sendJoinTo(id, &wire.Join{SystemFrom: failed, RingSeq: m.ring.Seq, Proc: m.proc, Failed: []totem.NodeID{id, failed}})
			}
		}
	}
}

// accusesHealthier reports whether a proposal declares a node failed that responds better than its sender. One of the two
// has to go. A node that returns from an outage accuses all those whose JOINs it has missed.
func (m *Machine) accusesHealthier(p *proposal) bool {
	return m.memb.has(p.from) && slices.ContainsFunc(p.failed, func(id totem.NodeID) bool {
		return m.memb.has(id) && !m.failed.has(id) && m.detector.Healthier(id, p.from)
	})
}

// excuseHealthy is called when consensus expires. A healthy node does not agree while it waits in COMMIT for a token that a
// culprit has lost. Then the culprit fails in its place.
func (m *Machine) excuseHealthy() {
	candidates := m.candidates()
	for _, culprit := range candidates {
		if !m.detector.Culprit(culprit) {
			continue
		}
		for _, id := range candidates {
			if !m.consensus.has(id) && !m.detector.Culprit(id) && m.detector.Healthier(id, culprit) {
				m.consensus.add(id)
				m.failed.add(culprit)
			}
		}
	}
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
}

// Detection returns the state of the failure detector.
func (m *Machine) Detection() Detection {
	d := &m.detector
	return Detection{d.Probations(m.now), d.Isolated(), d.Terms().Applied, d.WithoutOffer()}
}
