package member

import "slices"

// A failed fence can last for days, and the changes of clients that have given up stay queued. These bound them.
const maxGatedChanges, maxGatedBytes = 8192, 32 << 20

// gate keeps the machine frozen in a ring with quorum until all nodes outside that ring are known to be down.
type gate struct {
	passed  uint64 // the last ring that has passed
	awaited uint64 // the ring for which fencing has been requested, or 0
	// reason says why the gate is closed. It is empty until the fencing service has responded.
	reason string
	// waitedBefore is set if the service did not serve with the absent nodes either.
	waitedBefore bool
}

// Outlook says what would become of a service if its node won a fence race.
type Outlook string

// The outlooks.
const (
	Continues Outlook = "continues"
	// Empty: it would start without a state, which the other node may have.
	Empty Outlook = "empty"
	// Stranded: it would wait for the node that has lost.
	Stranded Outlook = "stranded"
	// Unavailable: its process or its disk does not respond, or it has been waiting for another reason.
	Unavailable Outlook = "unavailable"
)

// Outlook returns "" unless the service waits for fencing.
func (c *Core) Outlook() Outlook {
	if c.gate.awaited == 0 {
		return ""
	}
	switch waits, empty := c.machine.Forecast(); {
	case c.config.Ephemeral || c.config.Leases:
		return Continues
	case waits && !c.gate.waitedBefore:
		return Stranded
	case waits || c.Stalled():
		return Unavailable
	case empty:
		return Empty
	}
	return Continues
}

// Fencing takes a response of the fencing service: why the ring must still wait, or "" if all nodes outside it are down.
func (c *Core) Fencing(ring uint64, reason string) {
	g := &c.gate
	if ring != g.awaited || reason != "" && reason == g.reason {
		return
	}
	if g.reason = reason; reason == "" {
		g.passed = ring
	}
	c.evaluateQuorum()
}

// FencingReason returns why the service waits for fencing, or "".
func (c *Core) FencingReason() string { return c.gate.reason }

// passGate reports whether the current ring, which has quorum, may proceed.
func (c *Core) passGate() bool {
	g, configured := &c.gate, c.settings.Nodes
	outside := func(node uint32) bool { return !slices.Contains(c.nodes, node) }
	if !c.settings.Fencing || g.passed == c.ring || configured != nil && !slices.ContainsFunc(configured, outside) {
		c.leaveGate()
		g.passed = c.ring
		return true
	}
	if g.awaited != c.ring {
		c.leaveGate()
		g.awaited, c.lease.renewAt = c.ring, 0
		c.host.Fence(c.ring)
	}
	return false
}

// leaveGate ends the wait for fencing, if there is one.
func (c *Core) leaveGate() {
	g := &c.gate
	if g.awaited == 0 {
		return
	}
	if g.passed != g.awaited { // the absent nodes may have extended their leases unnoticed
		clear(c.lease.ends)
	}
	g.awaited, g.reason = 0, ""
	c.host.Fence(0)
}
