package srp

import (
	"cmp"
	"math"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file withholds a message with the guarantee wire.Sequenced until a majority holds it. All members acknowledge it to the
// sequencer, which announces the result, and so does the token. Without receipts, the token confirms it like a safe message.

func (it *item) sequenced() bool { return wire.IsSequenced(it.frame, it.foreign) }

// majority counts the members if there are no quorum rules.
func (m *Machine) majority(nodes []totem.NodeID) bool {
	if m.cfg.Quorum == nil {
		return 2*len(nodes) > len(m.members.memb)
	}
	return m.cfg.Quorum.Majority(nodes)
}

// unconfirmedLimits returns how many frames this node may send with a token and deliver without receipts, and their largest size.
// What it delivers alone is lost if it is evicted, so that must not exceed a visit of upstream. A stall or its own lost messages may lead
// to an eviction. So may a frame of several datagrams, which may never cross a lossy or narrow link.
func (m *Machine) unconfirmedLimits(t *wire.Token) (frames uint32, size int) {
	switch {
	case m.short == nil || m.waitingTransAck:
		return math.MaxUint32, math.MaxInt
	case m.detector.Probing() || m.detector.Stall(m.now) > 0 || m.short.outstanding.Overdue(t.ARU):
		return 0, 0
	case len(m.members.memb) > 2 && !m.cfg.NoQuarantine:
		return startVisit, usualFrame
	}
	return startVisit, math.MaxInt
}

// awaitsOwnMessages reports whether new messages must stay in the send queue. If both sides of a split merge again before one has
// lost quorum, each commits all that it has sent on this ring. That happens while a quorum device has yet to vote, and if the only
// peer is a C node. Such a ring must not accumulate messages during a stall.
func (m *Machine) awaitsOwnMessages() bool {
	return m.short != nil && !m.waitingTransAck && m.detector.Stall(m.now) > 0 && m.short.outstanding.Overdue(m.order.delivered) &&
		(m.cfg.QuorumDevice || len(m.members.memb) == 2 && m.besideC())
}

// waiveReceipts releases the messages of earlier rotations in a ring with C nodes, if the fault is another member's. C nodes send
// no receipts, and the token confirms nothing while one member lags. Such a ring has no sequencer, so all these messages
// were sent with the token, and the C nodes have delivered them.
func (m *Machine) waiveReceipts(t *wire.Token) {
	if m.short != nil && m.detector.WatchLaggard(m.now, t.ARUAddr) {
		m.short.receipts.Confirm(seq.Min(m.order.safe.sent, m.order.aru))
	}
}

// receiptDue returns the node that awaits a receipt for the sequenced messages that have arrived in order since its last call, or 0.
func (s *shortcuts) receiptDue(o *ordering) (to totem.NodeID) {
	for n := seq.Max(s.acknowledged, o.delivered).Next(); n.LTE(o.aru); n = n.Next() {
		if it := o.message(Operational, n); it.sequenced() {
			to = cmp.Or(s.right.Sequencer(), it.source)
		}
	}
	s.acknowledged = o.aru
	return to
}

// confirmed returns the number up to which no message waits for a majority. Node self and the sender of a message may be one.
func (s *shortcuts) confirmed(o *ordering, self totem.NodeID, majority func([]totem.NodeID) bool) seq.Num {
	n := seq.Max(s.receipts.Confirmed(), o.delivered)
	for ; n.LT(o.aru); n = n.Next() {
		it := o.message(Operational, n.Next())
		if s.pair = [2]totem.NodeID{self, it.source}; it.sequenced() && (it.source == self || !majority(s.pair[:])) {
			break
		}
	}
	return n
}

// passReceipt takes a node's receipt to the node that counts them. That announces the one of a majority to all members.
func (m *Machine) passReceipt(from, to totem.NodeID, s seq.Num) {
	r := wire.Receipt{Ring: m.members.ring, Seq: s}
	if to == m.id {
		if !m.short.receipts.Add(from, s, m.majority) {
			return
		}
		to, r.Majority, r.Seq = 0, true, m.short.receipts.Confirmed()
	}
	m.send(to, r.Append(m.control.extension(m.id)))
}

// receiveReceipt reports whether a trailer is a receipt.
func (m *Machine) receiveReceipt(from totem.NodeID, trailer []byte, foreign bool) bool {
	var r wire.Receipt
	switch {
	case !m.cfg.Shortcuts || !r.Parse(trailer, foreign):
		return false
	case m.short == nil || r.Ring != m.members.ring || !m.members.isFellow(m.id, from) || !m.order.inRange(Operational, r.Seq):
		return true
	case r.Majority:
		m.short.receipts.Confirm(r.Seq)
	default:
		m.passReceipt(from, m.id, r.Seq)
	}
	m.deliver()
	return true
}
