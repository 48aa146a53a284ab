package detector

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// This file makes a node give up quorum when the others evict it, but cannot tell it so.

// abandoned returns the candidates that do not reply, if they are a quorum and about to continue without this node.
func (d *Detector) abandoned(now clock.Instant, candidates []totem.NodeID) []totem.NodeID {
	since := d.progress.since
	if to := d.progress.stallTo; to != 0 && since.Sub(to) < tuning.ProbeAfter {
		since = d.progress.stallFrom // the others may not have seen the end of that stall
	}
	for _, p := range d.progress.paths.all {
		if p.report.Stall > 0 && slices.Contains(p.report.Poor, d.cfg.Self) {
			since = min(since, p.reportedAt.Add(-p.report.Stall)) // its clock for this node has started earlier
		}
	}
	limit := d.cfg.detection() + tuning.Grace/2
	if now < d.stallsAt() || now.Sub(max(since, d.progress.settledAt)) < limit || d.cfg.Quorate == nil {
		return nil
	}
	// Two nodes can see different losses on one path, and a single accuser whose clock still runs can evict this node.
	accused := slices.ContainsFunc(d.progress.paths.all, func(p *path) bool { return d.accuses(now, p) && now.Sub(p.excusedUsAt) >= limit })
	silent := slices.DeleteFunc(slices.Clone(candidates), func(id totem.NodeID) bool {
		p := d.progress.paths.find(id)
		if p == nil || p.misses() < tuning.PoorMargin || d.Responds(id) || d.terms.of(id) == nil || now.Sub(p.excusedAt) < limit && !accused {
			return true
		}
		if installed := d.quarantine.since; installed > since && !p.failsAfter(&d.Monitor, now, installed) {
			return true // it has formed a ring with this node since, and the probes of a large one are far apart
		}
		if len(p.unheard) > 0 && !d.backed(id) && !d.cfg.continues(d.membersExcept(p.unheard)) {
			return true // it needs this node
		}
		// Under loss that hits all nodes alike, reports still arrive, and accuse nobody.
		return p.reportedAt != 0 && now.Sub(p.reportedAt) < d.cfg.Consensus-tuning.Grace && !slices.Contains(p.report.Poor, d.cfg.Self)
	})
	// The consensus timeout spares the nodes of which a single JOIN has arrived, so part of their quorum may have failed already.
	others := silent
	heard := func(id totem.NodeID) bool {
		p := d.progress.paths.find(id)
		return now.Sub(max(p.heardAt, p.reportedAt, p.repliedAt)) < d.cfg.Consensus
	}
	if slices.ContainsFunc(silent, d.backed) || !slices.ContainsFunc(silent, heard) {
		others = append(d.membersExcept(candidates), silent...)
	}
	// Nodes that cannot quarantine this one continue only after their timeouts. Until then they may just be pausing.
	waiting := func(id totem.NodeID) bool {
		p := d.progress.paths.find(id)
		return now.Sub(p.reportedAt) < d.cfg.detection() && !slices.Contains(p.report.Poor, d.cfg.Self)
	}
	if !slices.ContainsFunc(silent, d.Replies) || !d.cfg.continues(others) || !d.cfg.Quorate(others) && slices.ContainsFunc(silent, waiting) {
		return nil
	}
	// A C node adopts this node's failures, and would leave the quorum with it.
	for _, id := range candidates {
		if p := d.progress.paths.find(id); id != d.cfg.Self && !d.Replies(id) && (p == nil || !p.reliable()) && !slices.Contains(silent, id) {
			silent = append(silent, id)
		}
	}
	return silent
}

// continues reports whether some nodes keep quorum without the others. A minority that has most of the votes cannot quarantine
// a node, but continues after its consensus timeout.
func (c *Config) continues(nodes []totem.NodeID) bool {
	lead := 0
	for id, votes := range c.Votes {
		if lead -= int(votes); slices.Contains(nodes, id) {
			lead += 2 * int(votes)
		}
	}
	return c.Quorate(nodes) || lead > 0 && 2*len(nodes) <= len(c.Nodes) && c.Quorate(c.Nodes)
}

// backed reports whether a peer has shown that it has a quorum without this node. A short silence does not: the peer may be the only
// other survivor of a failure.
func (d *Detector) backed(id totem.NodeID) bool {
	p := d.progress.paths.find(id)
	heard := d.membersExcept(p.unheard)
	return slices.Contains(p.report.Poor, d.cfg.Self) || slices.Contains(p.unheard, d.cfg.Self) && d.cfg.continues(heard)
}

// membersExcept returns the other members of the last ring, without some nodes and those that have announced their exit.
func (d *Detector) membersExcept(omitted []totem.NodeID) (nodes []totem.NodeID) {
	for _, m := range d.terms.members {
		if !slices.Contains(omitted, m.id) && !slices.Contains(d.quarantine.withdrawn, m.id) {
			nodes = append(nodes, m.id)
		}
	}
	return nodes
}
