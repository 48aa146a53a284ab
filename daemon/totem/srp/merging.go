package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// This file lets many rings merge without a timeout and in few steps, as when the ports of a switch return one by one.

// settleDispute takes the failures that a node of another ring lists, and reports whether the failed set grew. The paper ignores
// them, so that both sides disagree until the consensus timeout. Either the sender or the nodes that it lists cannot be in the next
// ring, and the larger side stays. Members are never given up for this: an accused one rejects the sender itself.
func (s *membership) settleDispute(self totem.NodeID, p *proposal, alive func(totem.NodeID) bool) bool {
	if s.memb.has(p.from) || p.failed.has(p.from) {
		return false
	}
	var accused, kept nodeSet
	accused.setMinus(p.failed, s.failed)
	kept.setMinus(p.proc, p.failed)
	living := slices.DeleteFunc(slices.Clone(accused), func(id totem.NodeID) bool { return id != self && !alive(id) })
	losers := accused
	switch {
	case len(living) > len(kept):
		losers = nodeSet{p.from}
	case accused.has(self): // they continue without this node, and may send no further JOIN
		losers = kept
	}
	if slices.ContainsFunc(losers, s.memb.has) || losers.has(self) || s.failed.hasAll(losers) {
		return false
	}
	s.fail(losers...)
	return true
}

// mergePause makes a large ring that has just grown collect further nodes for a moment. Each configuration change makes clients
// such as pmxcfs synchronize their state again.
type mergePause struct{ until clock.Instant }

// installed takes whether a new ring has members from other rings.
func (p *mergePause) installed(c *Config, now clock.Instant, merged bool) {
	if p.until = 0; merged && c.uses(ruleDetector) && len(c.Nodes) >= tuning.MergePauseFrom {
		p.until = now.Add(min(tuning.MergePause, c.Consensus/4))
	}
}

// collecting reports whether a merge waits for more nodes. One that completes the cluster or brings quorum never does.
func (m *Machine) collecting() bool {
	if m.members.state != Operational || m.now >= m.pause.until {
		return false
	}
	present := slices.DeleteFunc(slices.Clone(m.cfg.Nodes), func(id totem.NodeID) bool {
		return !m.members.memb.has(id) && !m.detector.Alive(m.now, id)
	})
	return len(present) < len(m.cfg.Nodes) && (m.majority(m.members.memb) || !m.majority(present))
}
