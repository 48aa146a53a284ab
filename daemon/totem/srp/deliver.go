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
	if in.Ring != m.ring {
		if !in.Encapsulated {
			m.heardOn(in.Ring, in.SystemFrom)
		}
		if m.admits(in.SystemFrom, in.Ring) {
			m.foreignMcast(in.SystemFrom)
		}
		return
	}
	if !m.sentBy(in, m.membersOnRing()) {
		m.dropped()
		return
	}
	q := m.regular
	switch m.state {
	case Operational:
		// An encapsulated message that comes now has been received before; all had been when this state was entered.
		if in.Encapsulated {
			m.stats.RxDuplicate++
			return
		}
	case Gather:
		// After a failed attempt at a ring, m.ring is that ring, and the queue still holds the messages of the one before.
		if in.Encapsulated || m.oldSaved {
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
		q = m.recovery
	}
	if !m.store(q, in, frame) {
		return
	}
	m.timers.stop(timerCancel) // the token is moving
	m.high = seq.Max(m.high, in.Seq)
	m.updateARU(q)
	if m.state == Recovery {
		m.noteRecovered(in.Payload)
	}
	if m.state == Operational && !hurry {
		m.deliver()
	}
}

// sentBy says whether a message is from one of these. Services keep something of each sender, from a piece of a message to
// keys of the map, which would have no bound if any number could be one.
func (m *Machine) sentBy(in *wire.Mcast, members nodeSet) bool {
	return in.NodeID == in.SystemFrom && members.has(in.SystemFrom)
}

// store puts a copy of a received frame into the queue. It returns false if that has it already, or cannot.
func (m *Machine) store(q *sortQueue, in *wire.Mcast, frame []byte) bool {
	if !q.inRange(in.Seq) || q.get(in.Seq) != nil {
		m.duplicate(frameID{in.Ring, in.Seq})
		return false
	}
	m.pace.heard(in.SystemFrom)
	b := m.pool.get(len(frame))
	copy(b, frame)
	q.put(in.Seq, item{frame: b, systemFrom: in.SystemFrom, source: in.NodeID, foreign: in.Foreign})
	return true
}

// duplicate counts a message that was retransmitted for another node.
func (m *Machine) duplicate(id frameID) {
	m.stats.RxDuplicate++
	m.pace.again++
	if id.ring == m.ring {
		m.congestion().Missed(id.seq)
	}
}

// foreignMcast handles a message of another ring: there is somebody to merge with.
func (m *Machine) foreignMcast(from totem.NodeID) {
	if m.state == Commit || m.state == Recovery {
		m.dropped()
	}
	m.meet(from, ReasonForeignOperational, ReasonForeignGather)
}

// meet looks for a ring together with a node of another one. The reasons are those in OPERATIONAL and in GATHER. A ring that is being
// formed meets it again when it is operational.
func (m *Machine) meet(from totem.NodeID, operational, gather Reason) {
	switch {
	case m.state == Operational:
		m.proc.add(from)
		m.enterGather(operational)
	case m.state == Gather && !m.proc.has(from):
		m.proc.add(from)
		m.enterGather(gather)
	}
}

// deliver hands up everything before the first gap, or before the first safe message that a member may lack.
func (m *Machine) deliver() { m.deliverTo(m.high, m.safe.all) }

// deliverTo hands up the messages in order up to end. Safe messages qualify up to stable.
func (m *Machine) deliverTo(end, stable seq.Num) {
	if !m.cfg.uses(ruleSafeDelivery) {
		stable = end
	}
	for it := m.nextInOrder(end, stable); it != nil; it = m.nextInOrder(end, stable) {
		m.deliverItem(it)
	}
}

// deliverBehindGaps hands up what is held up to end, over gaps, but only what members of deliverMemb have originated: the
// missing messages of other processors might have been the cause of these.
func (m *Machine) deliverBehindGaps(end seq.Num) {
	for n := end.Sub(m.delivered); n > 0 && n <= queueSize; n-- {
		m.delivered = m.delivered.Next()
		if it := m.regular.get(m.delivered); it != nil && m.deliverMemb.has(it.systemFrom) {
			m.deliverItem(it)
		}
	}
}

func (m *Machine) deliverItem(it *item) {
	m.stats.Delivered++
	m.emit(Output{Kind: Deliver, From: it.source, Foreign: it.foreign, Frame: it.frame[wire.McastHeaderLen:]})
}
