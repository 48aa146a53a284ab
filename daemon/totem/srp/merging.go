package srp

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// This file lets many rings merge without a timeout and in few steps, as when the ports of a switch return one by one.

// A verdict is the response to the failures that a node of another ring lists. The paper ignores them, so that both sides disagree
// until the consensus timeout.
type verdict uint8

const (
	noVerdict verdict = iota
	// adoptFailures follows a majority, or gives up nodes that are silent anyway. It never concerns a member.
	adoptFailures
	// decline lets the sender complete its ring without this node. It then returns with an empty list.
	decline
)

func (s *membership) judgeDispute(self totem.NodeID, p *proposal, alive func(totem.NodeID) bool, majority func([]totem.NodeID) bool) verdict {
	var accused, kept nodeSet
	accused.setMinus(p.failed, s.failed)
	kept.setMinus(p.proc, p.failed)
	living := slices.ContainsFunc(accused, alive)
	switch {
	case len(accused) == 0 || s.memb.has(p.from) || p.failed.has(p.from) || p.failed.has(self):
		return noVerdict
	case !slices.ContainsFunc(accused, s.memb.has) && (!living || majority(kept)):
		return adoptFailures
	case living:
		return decline
	}
	return noVerdict
}

// settleDispute reports whether a proposal has made the failed set grow.
func (m *Machine) settleDispute(p *proposal) bool {
	switch m.members.judgeDispute(m.id, p, func(id totem.NodeID) bool { return m.detector.Alive(m.now, id) }, m.majority) {
	case adoptFailures:
		m.members.fail(p.failed...)
		return true
	case decline:
		// Only the sender sees this rejection. As part of this node's proposal, it would start a dispute with all others.
		j := m.members.join(m.id)
		j.Failed = []totem.NodeID{p.from}
		m.send(p.from, j.Append(m.control.spare()))
	case noVerdict:
	}
	return false
}

// mergePause makes a large ring that has just grown collect further nodes for a moment. Each configuration change makes clients
// such as pmxcfs synchronize their state again.
type mergePause struct {
	until      clock.Instant
	rejectedAt clock.Instant // the first time since the last ring
}

// installed takes whether a new ring has members from other rings.
func (p *mergePause) installed(c *Config, now clock.Instant, merged bool) {
	if *p = (mergePause{}); merged && c.uses(ruleDetector) && len(c.Nodes) >= tuning.LargeRing {
		p.until = now.Add(min(tuning.MergePause, c.Consensus/4))
	}
}

// awaitsReturn reports whether to ignore a JOIN of another ring that lists this node as failed. Its sender is about to complete
// its ring and to return. If each rejection were answered with another, they would not die out in a large cluster, nor on a link
// whose delay exceeds the interval of the JOINs. A minority whose last merge has failed therefore waits for up to the consensus timeout.
func (p *mergePause) awaitsReturn(c *Config, now clock.Instant, s *membership, from totem.NodeID, majority func([]totem.NodeID) bool) bool {
	switch {
	case len(s.failed) > 0 || s.memb.has(from):
		return false
	case s.shortLived && !majority(s.memb):
		return true
	case len(c.Nodes) < tuning.LargeRing:
		return false
	}
	p.rejectedAt = cmp.Or(p.rejectedAt, now)
	return now.Sub(p.rejectedAt) < min(c.Consensus/2, time.Duration(tuning.ReturnWait)*(c.Join+c.SendJoin))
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
