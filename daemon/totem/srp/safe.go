package srp

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// safety knows which messages all members have.
//
// The token carries the aru: what all have received without a gap. A node lowers it to its own. Only the node that has lowered it may
// raise it again. So one token can promise too much, and two in a row cannot. One is enough if this node has passed it on with nobody
// behind: whoever lowers it then cannot raise it before it is back.
type safety struct {
	all   seq.Num `handover:"all"`   // all members have everything up to here
	whole bool    `handover:"whole"` // nobody was behind when the token left
	sent  seq.Num `handover:"sent"`  // the number of the token's last message then
}

// came takes the aru of a token, and that of the one before.
func (s *safety) came(aru, before seq.Num) {
	s.all = seq.Min(aru, before)
	if s.whole {
		s.all = seq.Max(s.all, seq.Min(aru, s.sent))
	}
}

func (s *safety) left(t *wire.Token) { s.whole, s.sent = t.ARUAddr == 0, t.Seq }

// Safe is the number of the last message that all members have, as far as this node knows. Delivered is that of the last one that was
// handed up. Both count anew with each ring.
func (m *Machine) Safe() seq.Num { return m.order.safe.all }

// Delivered is described at Safe.
func (m *Machine) Delivered() seq.Num { return m.order.delivered }

func (it *item) safe() bool { return wire.IsSafe(it.frame, it.foreign) }

// Withholding reports whether a safe or sequenced message waits for confirmation that enough members have it.
func (m *Machine) Withholding() bool {
	return m.members.state == Operational && m.order.delivered != m.order.aru
}

// DeliverSafe is the input that delivers what Glance has confirmed.
func (m *Machine) DeliverSafe(now clock.Instant) {
	if m.begin(now) && m.members.state == Operational {
		m.deliver()
		m.end()
	}
}

// Glance lets Safe know what a token says that will be handed to Step later.
func (m *Machine) Glance(token []byte) {
	t := &m.in.token
	if m.members.state == Operational && m.parseToken(token) == nil && t.Ring == m.members.ring && !routing(&m.in.shortcuts) {
		m.order.glance(t)
	}
}
