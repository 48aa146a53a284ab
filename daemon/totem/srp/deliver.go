package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// receiveMcast handles a multicast message. If hurry is set, a token is about to be handled, and delivery waits for it.
func (m *Machine) receiveMcast(frame []byte, hurry bool) {
	in := &m.in.mcast
	if err := in.Parse(frame); err != nil {
		m.malformed(frame, err)
		return
	}
	m.stats.McastRx++
	if in.SystemFrom == 0 || len(frame) > wire.MaxFrame {
		m.dropped()
		return
	}
	if in.Ring != m.members.ring {
		if !in.Encapsulated {
			m.heardOn(in.Ring, in.SystemFrom)
		}
		if !m.admits(in.SystemFrom, in.Ring) {
			return
		}
		if m.members.state == Commit || m.members.state == Recovery {
			m.dropped()
		}
		m.meet(in.SystemFrom, ReasonForeignOperational, ReasonForeignGather)
		return
	}
	if !sentBy(in, m.members.membersOnRing()) {
		m.dropped()
		return
	}
	switch m.members.state {
	case Operational:
		// An encapsulated message that comes now has been received before; all had been when this state was entered.
		if in.Encapsulated {
			m.stats.RxDuplicate++
			return
		}
	case Gather:
		// After a failed attempt at a ring, m.members.ring is that ring, and the queue still holds the messages of the one before.
		if in.Encapsulated || m.recovery.oldSaved {
			m.dropped()
			return
		}
	case Commit:
		m.dropped()
		return
	case Recovery:
		// Nobody sends other messages on this ring before all have seen the last token of the recovery, so one that comes
		// now is not what it seems; in the queue of the old ring it would be taken for a message of that ring.
		if !in.Encapsulated {
			m.dropped()
			return
		}
	}
	if !m.store(m.members.state, in, frame) {
		return
	}
	if !m.Sequenced() {
		m.timers.stop(timerCancel) // the token is moving
	}
	if m.short != nil {
		m.short.traffic.Frame(in.SystemFrom, in.Guarantee == totem.Safe)
	}
	m.order.received(m.members.state, in.Seq)
	if m.members.state == Recovery && m.cfg.uses(ruleRecoverOnce) {
		m.recovery.noteRecovered(&m.order, in.Payload)
	}
	if m.members.state == Operational && !hurry {
		m.deliver()
	}
}

// sentBy says whether a message is from one of these. Services keep something of each sender, from a piece of a message to
// keys of the map, which would have no bound if any number could be one.
func sentBy(in *wire.Mcast, members nodeSet) bool {
	return in.NodeID == in.SystemFrom && members.has(in.SystemFrom)
}

// store puts a copy of a received frame into the queue of a state. It returns false if that has it already, or cannot.
func (m *Machine) store(state State, in *wire.Mcast, frame []byte) bool {
	if !m.order.store(state, in, frame) {
		m.duplicate(frameID{in.Ring, in.Seq})
		return false
	}
	m.flow.received(in.SystemFrom, len(frame))
	return true
}

// duplicate counts a message that was retransmitted for another node.
func (m *Machine) duplicate(id frameID) {
	m.stats.RxDuplicate++
	m.flow.duplicate()
	if id.ring == m.members.ring {
		m.cfg.congestion().Missed(id.seq)
	}
}

// meet looks for a ring together with a node of another one. The reasons are those in OPERATIONAL and in GATHER. A ring that is being
// formed meets it again when it is operational.
func (m *Machine) meet(from totem.NodeID, operational, gather Reason) {
	switch {
	case m.members.state == Operational:
		m.members.consider(from)
		m.enterGather(operational)
	case m.members.state == Gather && !m.members.proc.has(from):
		m.members.consider(from)
		m.enterGather(gather)
	}
}

// deliver hands up everything before the first gap, or before the first message that too few members are known to hold.
func (m *Machine) deliver() { m.deliverTo(m.order.high, m.order.safe.all) }

// deliverTo hands up the messages in order up to end. Safe messages qualify up to stable.
func (m *Machine) deliverTo(end, stable seq.Num) {
	if !m.cfg.uses(ruleSafeDelivery) {
		stable = end
	}
	confirmed := stable
	if m.short != nil {
		m.short.receipts.Confirm(m.order.safe.all)
		if to := m.short.receiptDue(&m.order); to != 0 {
			m.passReceipt(m.id, to, m.order.aru)
		}
		confirmed = m.short.confirmed(&m.order, m.id, m.majority)
	}
	m.order.deliverInOrder(end, stable, confirmed, m.deliverItem)
}

func (m *Machine) deliverItem(it *item) {
	if len(it.frame) == wire.McastHeaderLen { // a granted number that was not needed
		return
	}
	m.stats.Delivered++
	m.emit(Output{Kind: Deliver, From: it.source, Foreign: it.foreign, Frame: it.frame[wire.McastHeaderLen:]})
}
