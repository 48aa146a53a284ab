package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// serveRequests multicasts again what the token asks for and this node has, up to allowed messages, and removes it from the
// list. What nobody can serve stays, except what cannot be missing: there is room for few requests.
func (m *Machine) serveRequests(t *wire.Token, allowed uint32) uint32 {
	if len(t.RTR) > 0 {
		m.retransmitLog.write(m.log, m.now, t.RTR)
	}
	for _, r := range t.RTR { // first, because a loss may shrink this burst
		if r.Ring == m.members.ring {
			m.cfg.congestion().Missed(r.Seq)
		}
	}
	// Under random loss, retransmissions may never end. New messages get every other visit meanwhile.
	if m.slices.crowdedOut && m.backlog() > 0 {
		allowed = 0
	}
	served, whole := uint32(0), false
	m.slices.filterRequests(t, func(r wire.RTR, wanted wire.SliceSet) (keep bool) {
		if !m.order.canBeMissing(m.members.state, t, r) {
			return false
		}
		var it *item
		if served < allowed && !m.cfg.congestion().Full() && !m.cfg.buggify("request not served") {
			it = m.order.message(m.members.state, r.Seq)
		}
		if it == nil {
			return true
		}
		size := m.retransmit(r.Seq, it, wanted)
		m.cfg.congestion().Sending(r.Seq, size, it.retransmitted(m.id, size))
		whole = wanted == wire.WholeFrame && size > usualFrame
		m.stats.McastRetx++
		m.stats.McastRx++
		served++
		return false
	})
	// New messages would only lengthen a queue. They then take a turn only if a configured limit is the cause.
	exhausted := m.cfg.Adapt && served > 0 && served == allowed
	configured := int(served) >= min(m.cfg.MaxMessages, m.cfg.WindowSize/max(len(m.members.memb), 1))
	m.slices.setCrowdedOut(whole && m.cfg.congestion().Full() || exhausted && (configured || !m.detector.Queueing()))
	return served
}

// sendToken sends the saved token, for the first time or again.
func (m *Machine) sendToken() {
	if to := m.members.target; len(m.order.saved) > 0 {
		m.emit(Output{Kind: Unicast, To: to, Loop: to == m.id, Frame: m.control.add(m.order.saved)})
	}
}

// tokenMissing sends the last token again because no newer one has come: it may be lost.
func (m *Machine) tokenMissing() {
	before := len(m.outputs)
	m.retransmitExpired()
	for i := range m.outputs[before:] {
		m.outputs[before+i].Again = true
	}
	if m.members.state == Recovery && m.recovery.completable() {
		m.sendInstalled() // a member that has missed it would abandon the recovery that this node completes
	}
	if m.cfg.Adapt && m.members.state == Operational && m.hasMessages() && !m.timers.running(timerCancel) {
		m.postponeCancel()
	}
}

// hasMessages includes a frame that is still being packed, if the source can tell.
func (m *Machine) hasMessages() bool {
	if s, ok := m.src.(interface{ Idle() bool }); ok {
		return !s.Idle()
	}
	return m.backlog() > 0
}

// retransmitExpired protects against the loss of a token: until a newer one comes, the last one is sent again.
func (m *Machine) retransmitExpired() {
	if m.members.state == Gather {
		return
	}
	m.sendToken()
	m.startRetransmit()
}

// retransmitted notes that node self has retransmitted size bytes of a message, and classifies that.
func (it *item) retransmitted(self totem.NodeID, size int) Transmission {
	kind := Relayed
	if (it.resent || it.source == self) && size == len(it.frame) {
		kind = Repeated
	}
	it.resent = true
	return kind
}
