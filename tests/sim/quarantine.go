package sim

import (
	"slices"
	"time"
)

// verdictDelay is how long a healed ring may take to quarantine a node for earlier faults. A probe counts as missed that late.
const verdictDelay = time.Second

// forgetLastMessages makes all clients send a last message again, because an evicted node has missed the first.
func (c *Cluster) forgetLastMessages() {
	for _, h := range c.hosts {
		for _, s := range h.slots {
			if s.cur != nil {
				s.cur.fin, s.cur.fins = false, nil
			}
		}
	}
}

// quarantining reports whether any node is in quarantine.
func (c *Cluster) quarantining() bool {
	return slices.ContainsFunc(c.hosts, func(h *host) bool {
		return h.up() && len(h.proc.node.Driver().Detection().Quarantined) > 0
	})
}

// forbidQuarantine reports the first quarantine before Heal as a violation.
func (c *Cluster) forbidQuarantine() {
	found := false
	c.repeat(500*time.Millisecond, func() {
		if !found && c.quarantining() {
			found = true
			c.violate("availability", "a node is quarantined for a fault of the whole network: %s", c.states())
		}
	})
}

// awaitReadmission lets the probations pass that the faults have caused. The bound for healing counts from their end.
func (c *Cluster) awaitReadmission() {
	c.faults["quarantine at the end"]++
	token := slices.Max(c.tokens)
	longest := 12 * (time.Duration(token)*time.Millisecond + consensusOf(token))
	limit := time.Duration(float64(longest)/slices.Min(c.Plan.Rates)) + c.bound()
	for end := c.world.Now().Add(limit); c.quarantining() && !c.stormed; c.run(50 * time.Millisecond) {
		if c.world.Now() > end {
			c.violate("liveness", "a node is still in quarantine %v after the last fault: %s", limit, c.states())
			return
		}
	}
	c.healed = c.world.Now()
}
