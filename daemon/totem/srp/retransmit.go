package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// largeBuffer is the size from which a buffer is not left to a small frame.
const largeBuffer = 16384

// nextFrame returns the next frame of the source, in a buffer with room for the header in front; nil if there is none.
func (m *Machine) nextFrame() ([]byte, totem.Guarantee) {
	if m.src.Pending(m.waitingTransAck) <= 0 {
		return nil, 0
	}
	b := m.pool.get(wire.McastHeaderLen + m.cfg.NetMTU)
	n, g, ok := m.src.Next(b[wire.McastHeaderLen:], m.waitingTransAck)
	if !ok || n < 0 || n > m.cfg.NetMTU {
		m.pool.put(b)
		return nil, 0
	}
	frame := b[:wire.McastHeaderLen+n]
	if cap(b) >= largeBuffer && cap(b) > 4*len(frame) {
		frame = m.pool.get(len(frame))
		copy(frame[wire.McastHeaderLen:], b[wire.McastHeaderLen:])
		m.pool.put(b)
	}
	return frame, g
}

// serveRequests multicasts again what the token asks for and this node has, up to allowed messages, and removes it from the
// list. What nobody can serve stays, except what cannot be missing: there is room for few requests.
func (m *Machine) serveRequests(t *wire.Token, q *sortQueue, allowed uint32) uint32 {
	if len(t.RTR) > 0 {
		m.retransmitLog.write(m.log, m.now, t.RTR)
	}
	for _, r := range t.RTR { // first, because a loss may shrink this burst
		if r.Ring == m.ring {
			m.congestion().Missed(r.Seq)
		}
	}
	served := uint32(0)
	kept, wanted := t.RTR[:0], m.slices.wanted[:0]
	for i, r := range t.RTR {
		if r.Ring != m.ring || !q.inRange(r.Seq) || t.Seq.Sub(r.Seq) >= queueSize {
			continue
		}
		var it *item
		if served < allowed && !m.congestion().Full() && !m.cfg.buggify("request not served") {
			it = q.get(r.Seq)
		}
		if it == nil {
			kept, wanted = append(kept, r), append(wanted, m.slices.wanted[i])
			continue
		}
		size := m.retransmit(r.Seq, it, m.slices.wanted[i])
		kind := Relayed
		if (it.resent || it.source == m.id) && size == len(it.frame) {
			kind = Repeated
		}
		m.congestion().Sending(r.Seq, size, kind)
		it.resent = true
		m.stats.McastRetx++
		m.stats.McastRx++
		served++
	}
	t.RTR, m.slices.wanted = kept, wanted
	return served
}

// request adds to the token what this node misses. A message is requested when it was missing at some visits: it may have
// been overtaken by the token.
func (m *Machine) request(t *wire.Token, q *sortQueue) {
	room := wire.MaxRTR
	if m.cfg.buggify("retransmit list full") {
		room = min(len(t.RTR)+1, room)
	}
	visits := uint32(m.cfg.MissCountConst)
	if m.tokenGoesFirst() {
		visits = max(visits, missing)
	}
	for n, s := t.Seq.Sub(m.aru), m.aru.Next(); n > 0 && len(t.RTR) < room && q.inRange(s); n, s = n-1, s.Next() {
		if q.get(s) != nil || q.miss(s) < visits {
			continue
		}
		wanted := m.slices.missing(frameID{m.ring, s})
		if i := slices.IndexFunc(t.RTR, func(r wire.RTR) bool { return r.Seq == s }); i < 0 {
			m.slices.wanted = append(m.slices.wanted, wanted)
			t.RTR = append(t.RTR, wire.RTR{Ring: m.ring, Seq: s})
			m.stats.RetransRequest++
		} else if m.slices.wanted[i] != wire.WholeFrame {
			m.slices.wanted[i] |= wanted
		}
	}
}

// sendToken sends the token that this node holds on, or, if forward is not set, keeps it; in both cases until a newer one
// comes it may be sent again.
func (m *Machine) sendToken(frame []byte, forward bool) {
	m.saved = append(m.saved[:0], frame...)
	if forward {
		m.unicast(frame)
	}
}

func (m *Machine) unicast(frame []byte) {
	m.emit(Output{Kind: Unicast, To: m.target, Loop: m.target == m.id, Frame: frame})
}

// resendToken sends the last token again, byte by byte.
func (m *Machine) resendToken() {
	if len(m.saved) > 0 {
		m.unicast(m.controlFrame(m.saved))
	}
}

// tokenMissing sends the last token again because no newer one has come: it may be lost.
func (m *Machine) tokenMissing() {
	before := len(m.outputs)
	m.retransmitExpired()
	for i := range m.outputs[before:] {
		m.outputs[before+i].Again = true
	}
	if m.cfg.Adapt && m.state == Operational && m.hasMessages() && !m.timers.running(timerCancel) {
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
	if m.state == Gather {
		return
	}
	m.resendToken()
	m.startRetransmit()
}
