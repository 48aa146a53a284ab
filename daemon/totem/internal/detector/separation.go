package detector

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file lets the quorum rules choose between two halves whose link is nearly dead. Retransmitted tokens would otherwise keep
// their stalled ring alive until the watchdogs reset all hosts.

func (c *Config) separates() bool { return c.MayWin != nil && !c.NoQuarantine }

func (p *path) replies(rounds int) int { return (p.Answered & pathmon.Latest(rounds)).Count() }

// reliable needs evidence: a node that has just returned has had no time to miss probes.
func (p *path) reliable() bool { return p.replies(pathmon.Slots/2) >= pathmon.Slots*3/8 }

// Separated returns the nodes that must not merge with this one.
func (d *Detector) Separated() (nodes []totem.NodeID) {
	for _, p := range d.progress.paths.all {
		if p.separatedAt != 0 {
			nodes = append(nodes, p.id)
		}
	}
	return nodes
}

// SeparatedFromAll reports whether that applies to the only other node.
func (d *Detector) SeparatedFromAll() bool { return len(d.cfg.Nodes) == 2 && d.Separated() != nil }

// separate returns the candidates beyond such a link, once their time is up. It refuses merges with them from half of that
// time on, because another node of this half may end the stall first.
func (d *Detector) separate(now clock.Instant, candidates []totem.NodeID) (failed []totem.NodeID) {
	d.reviewSeparation(now)
	limit := max(tuning.LongestWait, d.deadline())
	if !d.cfg.separates() || d.Stall(now) < limit/2 {
		return nil
	}
	failing := false
	failed = d.otherHalf(candidates, now.Add(-limit/2))
	for _, id := range failed {
		p := d.progress.paths.find(id)
		p.separatedAt = now
		failing = failing || p.replies(tuning.Streak) == 0
	}
	if !failing || d.Stall(now) < limit {
		return nil
	}
	d.cfg.Logf("Separating from nodes %v, because the link loses most packets. Only the side with quorum continues.", failed)
	return failed
}

// otherHalf returns the candidates that miss half of their probes, if the rest are healthy and exactly half of the cluster,
// and one side would keep quorum. If only theirs would, one of them must have been stalled since before an instant. A pause
// restarts that time, and nobody gains if healthy nodes yield to pausing ones.
func (d *Detector) otherHalf(candidates []totem.NodeID, before clock.Instant) (lossy []totem.NodeID) {
	healthy, stalled := []totem.NodeID{d.cfg.Self}, false
	for _, p := range d.progress.paths.all {
		switch {
		case !slices.Contains(candidates, p.id):
		case !p.report.Flags.Has(wire.HealthSeparates):
			return nil // it would keep quorum, and commit what it has sent during the stall
		case 2*p.misses() >= (p.Sent | 1).Count():
			lossy = append(lossy, p.id)
			stalled = stalled || p.reportedAt.Add(-p.report.Stall) <= before
		case p.misses() < tuning.PoorMargin && p.reliable():
			healthy = append(healthy, p.id)
		}
	}
	halves := 2*len(healthy) == len(d.cfg.Nodes) && len(healthy)+len(lossy) == len(candidates)
	if halves && (d.cfg.MayWin(healthy) || stalled && d.cfg.MayWin(lossy)) {
		return lossy
	}
	return nil
}

// reviewSeparation keeps probing each separated node until it responds well, or is down.
func (d *Detector) reviewSeparation(now clock.Instant) {
	for _, p := range d.progress.paths.all {
		switch silence := now.Sub(max(p.separatedAt, p.repliedAt, p.reportedAt)); {
		case p.separatedAt == 0:
		case p.reliable() || silence > d.cfg.longestProbation() || d.cfg.NoQuarantine:
			p.separatedAt = 0
		default:
			d.keepProbing(now)
		}
	}
}
