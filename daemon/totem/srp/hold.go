package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Wake releases a held token, because there is something to send. With a sequencer it also sends that.
func (m *Machine) Wake(now clock.Instant) {
	if !m.begin(now) || !m.order.tokenHeld && !m.Sequenced() {
		return
	}
	m.sendPending(false)
	if m.cancelHold(); m.Sequenced() {
		m.deliver()
	}
	m.end()
}

// cancelHold asks the representative, which may be this node, to send on the token that it holds.
func (m *Machine) cancelHold() {
	if !m.order.endHold() {
		return
	}
	if !m.short.announced() {
		m.sendHoldCancel(false)
		return
	}
	// The other members need to know only if the token is lost, and then the representative tells them.
	if !m.members.isRep(m.id) {
		m.cancelAtRepresentative()
	}
	m.cancelSent()
}

// postponeCancel adds jitter, so that one node's repetition suppresses those of the others.
func (m *Machine) postponeCancel() {
	m.start(timerCancel, max(tuning.CancelRetry, m.flow.tokenOverdue(m.members.state))+time.Duration(m.rnd.Int63n(int64(tuning.CancelRetry/2))))
}

func (m *Machine) sendHoldCancel(again bool) {
	m.multicastCancel(again)
	m.cancelSent()
}

func (m *Machine) cancelAtRepresentative() {
	c := wire.HoldCancel{Header: wire.Header{NodeID: m.id}, Ring: m.members.ring}
	m.stats.TokenHoldCancelTx++
	m.send(m.members.ring.Rep, c.Append(m.control.spare()))
}

func (m *Machine) multicastCancel(again bool) {
	c := wire.HoldCancel{Header: wire.Header{NodeID: m.id}, Ring: m.members.ring}
	m.stats.TokenHoldCancelTx++
	m.emit(Output{Kind: Multicast, Frame: m.control.add(c.Append(m.control.spare())), Again: again})
}

func (m *Machine) cancelSent() {
	// In C the frame comes back and has its effect then. The others see the same, and the message leaves a turn earlier.
	m.stats.TokenHoldCancelRx++
	m.holdCancelled()
	if m.cfg.Adapt {
		m.start(timerCancel, max(tuning.CancelRetry, m.flow.tokenOverdue(m.members.state)))
	}
}

// receiveHoldCancel handles a TOKEN_HOLD_CANCEL.
func (m *Machine) receiveHoldCancel(frame []byte) {
	c := &m.in.cancel
	if err := c.Parse(frame); err != nil {
		m.malformed(frame, err)
		return
	}
	if c.Ring.Seq == 0 {
		trailer := frame[wire.HoldCancelLen:]
		if m.receiveSlice(trailer, c.Foreign) || m.receiveInstalled(c.NodeID, trailer, c.Foreign) || m.receiveProbe(c.NodeID, trailer, c.Foreign) {
			return
		}
		if m.receiveSequencing(c.NodeID, trailer, c.Foreign) || m.receiveReceipt(c.NodeID, trailer, c.Foreign) || m.receiveRoundTrip(c.NodeID, trailer, c.Foreign) {
			return
		}
		if m.receiveRepair(c.NodeID, trailer, c.Foreign) || m.hearTokenFirst(c.NodeID, frame, wire.HoldCancelLen, c.Foreign) {
			return
		}
		if msg, ok := wire.ParseDirect(frame, wire.HoldCancelLen, c.Foreign); ok {
			kind := DirectOutside
			if m.members.memb.has(c.NodeID) {
				kind = Direct
			}
			m.emit(Output{Kind: kind, From: c.NodeID, Frame: msg, Foreign: c.Foreign})
			return
		}
		m.detector.Heartbeat(m.now, c.NodeID)
		m.hear(c.NodeID, trailer, c.Foreign)
		return
	}
	m.stats.TokenHoldCancelRx++
	if c.Ring != m.members.ring {
		return
	}
	m.holdCancelled()
	if m.timers.running(timerCancel) {
		m.postponeCancel()
	}
}

func (m *Machine) holdCancelled() {
	held := m.order.seqUnchanged > 0
	if m.order.holdCancelled(); held {
		m.startFastRetransmit(true)
	}
	m.detector.Waiting(m.now)
	if m.members.isRep(m.id) {
		if m.short.announced() {
			m.order.endHold()
		}
		m.retransmitExpired()
		m.copyTokenSoon()
	} else if m.cfg.Adapt && m.members.state == Operational {
		wait := m.flow.retransmitInterval(&m.cfg, m.members.state, m.order.expectsHold())
		m.timers.advance(timerRetransmit, m.now.Add(wait)) // the token may be lost instead of held
	}
}

// sendMergeDetect tells nodes of other rings that this one exists.
func (m *Machine) sendMergeDetect() {
	d := wire.MergeDetect{Header: wire.Header{NodeID: m.id}, SystemFrom: m.id, Ring: m.members.ring}
	m.stats.MembMergeDetectTx++
	m.detector.MergeDetectSent()
	m.emit(Output{Kind: Multicast, Loop: true, Frame: m.control.add(d.Append(m.control.spare()))})
}

// receiveMergeDetect handles a MERGE_DETECT. One of this node itself is ignored even if the ring has changed meanwhile.
func (m *Machine) receiveMergeDetect(frame []byte) {
	d := &m.in.merge
	if err := d.Parse(frame); err != nil {
		m.malformed(frame, err)
		return
	}
	m.stats.MembMergeDetectRx++
	if d.Ring == m.members.ring {
		m.recovery.ringAnnounced(d.Ring)
		return
	}
	if d.SystemFrom == m.id {
		return
	}
	if d.SystemFrom == 0 {
		m.dropped()
		return
	}
	m.heardOn(d.Ring, d.SystemFrom)
	m.hear(d.SystemFrom, nil, d.Foreign)
	if m.admits(d.SystemFrom, d.Ring) {
		m.meet(d.SystemFrom, ReasonMergeOperational, ReasonMergeGather)
	}
}
