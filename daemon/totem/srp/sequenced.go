package srp

import (
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file sends messages between the visits of the token, with numbers from the sequencer.

// maxGrant is the largest burst: that of a visit before the windows have grown.
const maxGrant = startVisit

// Sequenced reports whether the ring has a sequencer. [Machine.Wake] is then due for each new message.
func (m *Machine) Sequenced() bool { return m.short != nil && m.short.right.Sequencer() != 0 }

// AwaitingSafe notes that a client waits for [Machine.Safe]. It has no outputs, so it may be called at any time.
func (m *Machine) AwaitingSafe() {
	m.flow.await(m.order.delivered)
	if m.short != nil {
		m.short.traffic.Confirm()
		m.short.rest.await(m.order.delivered)
	}
}

func (o *ordering) lacksRegular(s seq.Num) bool { return o.lacks(Operational, s) }

// betweenVisits limits the frames from one visit to the next, so that one is left for a retransmission.
func (c *Config) betweenVisits() uint32 { return uint32(c.MaxMessages) - 1 }

// numbersWanted is how many frames this node has and may send before the next visit.
func (m *Machine) numbersWanted() uint32 {
	frames, bytes := m.short.sender.Used()
	most, mostBytes := uint32(maxGrant), tuning.HeavyBurst
	if m.cfg.congestion().Paced() {
		most, mostBytes = 1, tuning.TokenFirstBurst
	}
	if m.waitingTransAck || !m.hasMessages() || frames >= m.cfg.betweenVisits() || bytes >= mostBytes {
		return 0
	}
	if m.backlog() > 0 { // a single frame stays open for the messages that come before its grant
		m.src.Flush()
	}
	return min(max(m.backlog(), 1), most, m.cfg.betweenVisits()-frames)
}

// sendPending sends the queued messages if this node is the sequencer, and otherwise requests numbers for them. Only with
// again does it repeat a request.
func (m *Machine) sendPending(again bool) {
	if !m.Sequenced() {
		return
	}
	right, sender := &m.short.right, &m.short.sender
	if right.Sequencer() != m.id && sender.Waiting() && !again {
		return
	}
	request := wire.Grant{Node: m.id, First: sender.Lowest(), Count: m.numbersWanted()}
	switch {
	case request.Count == 0:
		sender.Withdraw()
		return
	case right.Sequencer() == m.id:
		right.Close(m.order.lacksRegular)
		g, _ := right.Grant(request)
		m.useGrant(g, m.cfg.betweenVisits())
	default:
		m.sendSequencing(right.Sequencer(), true, request)
		rtt := &m.detector.Monitor.Path(right.Sequencer()).RTT
		if wait := sender.Requested(rtt.Timeout()); wait > 0 && rtt.Smoothed > 0 {
			m.start(timerRequest, wait)
		}
	}
	m.resumeRotation()
}

// resumeRotation ends a token hold, because only the token reveals the loss of the last message.
func (m *Machine) resumeRotation() {
	if m.order.seqUnchanged < m.cfg.SeqnoUnchangedConst { // another node has asked for that
		m.order.endHold()
	}
	if m.cancelHold(); !m.timers.running(timerCancel) { // the representative may have missed an earlier cancellation
		m.postponeCancel()
	}
}

// useGrant sends a message for each unused number of a grant, until this node has sent limit frames since the last visit.
func (m *Machine) useGrant(g wire.Grant, limit uint32) (used bool) {
	for i := range min(g.Count, maxGrant) {
		s := g.First.Add(i)
		if frames, _ := m.short.sender.Used(); frames >= limit || !m.order.lacksRegular(s) {
			continue
		}
		var frame []byte
		var guarantee totem.Guarantee
		if m.short.sender.Lowest().LTE(s) {
			m.src.Flush()
			shape(m.src, m.cfg.NetMTU, m.flow.tokenGoesFirst(Operational, m.members.memb))
			frame, guarantee = m.pool.nextFrame(m.src, m.cfg.NetMTU, m.waitingTransAck)
		}
		if frame == nil {
			frame = m.pool.get(wire.McastHeaderLen) // delivery would wait for this number forever
		} else if guarantee != totem.Safe {
			guarantee = wire.Sequenced
		}
		m.order.originateAt(Operational, m.members.ring, s, m.id, frame, guarantee)
		m.order.received(Operational, s)
		m.multicastNew(s, frame, guarantee)
		m.timers.stop(timerRequest)
		m.stats.Shortcuts.Sent++
		used = true
	}
	return used
}

// sendSequencing sends a request or a grant, with the latest appointment. If to is 0, all members get it.
func (m *Machine) sendSequencing(to totem.NodeID, request bool, g wire.Grant) {
	s := wire.Sequencing{Ring: m.members.ring, Request: request, Appointment: m.short.right.Appointment(), Grant: g}
	m.send(to, s.Append(m.control.extension(m.id)))
}

// receiveSequencing reports whether a trailer is a request or a grant.
func (m *Machine) receiveSequencing(from totem.NodeID, trailer []byte, foreign bool) bool {
	var in wire.Sequencing
	if !m.cfg.Shortcuts || !in.Parse(trailer, foreign) {
		return false
	}
	if m.short == nil || in.Ring != m.members.ring || !m.members.isFellow(m.id, from) {
		return true
	}
	if in.Grant.Count > maxGrant || !m.order.plausible(in.Appointment, m.members.memb) {
		m.dropped()
		return true
	}
	m.short.right.Learn(in.Appointment)
	switch g := in.Grant; {
	case in.Request && g.Count > 0 && m.members.isFellow(m.id, g.Node):
		m.serveRequest(&in)
	case !in.Request && g.Node == m.id && m.useGrant(g, m.cfg.betweenVisits()):
		m.resumeRotation()
	}
	m.sendPending(false)
	m.deliver()
	return true
}

func (m *Machine) serveRequest(in *wire.Sequencing) {
	right := &m.short.right
	right.Close(m.order.lacksRegular)
	switch g, moved := right.Grant(in.Grant); {
	case moved:
		m.sendSequencing(0, false, g)
	case g.Count > 0:
		m.sendSequencing(g.Node, false, g)
	case m.members.isFellow(m.id, right.Sequencer()) && right.Appointment().After(in.Appointment):
		m.sendSequencing(right.Sequencer(), true, in.Grant)
	}
}
