package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// suspension is how long one call of [Machine.SuspendShortcuts] lasts.
const suspension = time.Second

// capability is this node's promise to understand the token's trailer at its next visit. A release without the shortcuts
// would use numbers that a sequencer has assigned, so a hand-over waits until no member can rely on that promise.
type capability struct {
	suspendedAt    clock.Instant
	suspendedUntil clock.Instant
	relied         bool
	// draining is set until this node has the messages up to last, which include all granted ones.
	draining bool
	last     seq.Num
}

// unanimous counts a visit of a node that agrees or not, and reports whether all members do. That takes two rotations,
// because a change of the route can almost double the time between two visits of a node.
func unanimous(count *uint32, agrees bool, members int) bool {
	enough := 2 * uint32(members)
	if *count = min(*count, enough-1) + 1; !agrees {
		*count = 0
	}
	return *count == enough
}

func (c *capability) suspend(now clock.Instant) {
	if c.promises(now) {
		c.suspendedAt = now
	}
	c.suspendedUntil = now.Add(suspension)
}

func (c *capability) promises(now clock.Instant) bool { return now >= c.suspendedUntil }

func (c *capability) ringEnded() { c.relied, c.draining = false, false }

// passed takes a token as it leaves.
func (c *capability) passed(t *wire.Token, s *wire.Shortcuts, members int, complete func(seq.Num) bool) {
	if c.relied {
		c.draining, c.last = true, t.Seq
	}
	c.relied = s.Appointment.Node != 0 || s.Capable > uint32(members)
	c.draining = c.draining && (c.relied || !complete(c.last))
}

// completeTo reports whether all messages up to last are here, and no empty one waits for a release that would deliver it.
func (o *ordering) completeTo(last seq.Num) bool {
	for s := o.delivered.Next(); s.LTE(last); s = s.Next() {
		if it := o.regular.get(s); it == nil || len(it.frame) == wire.McastHeaderLen {
			return false
		}
	}
	return true
}

func (c *capability) released() bool { return !c.relied && !c.draining }

// SuspendShortcuts reports whether the ring has stopped using the shortcuts, and is repeated until then. The next message then
// waits for the token, and [Machine.Hand] can save the state.
func (m *Machine) SuspendShortcuts(now clock.Instant) bool {
	if m.capability.suspend(now); m.begin(now) && !m.capability.released() {
		m.cancelHold()
		m.end()
	}
	// Release 0.4.0 refuses to take over while a message waits for receipts. Under steady load one may always do so.
	next := m.order.message(Operational, m.order.delivered.Next())
	return m.capability.released() && (!m.Withholding() || !next.sequenced() || now.Sub(m.capability.suspendedAt) >= suspension)
}
