package detector

import (
	"math/bits"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// This file lets a quorum device choose between two nodes whose link is nearly dead. Retransmitted tokens would otherwise keep
// their stalled ring alive until the watchdogs reset both.

const (
	// separateAfter is half of the timeout of Proxmox VE's watchdog.
	separateAfter = 30 * time.Second
	// failingRounds without a reply show that the fault has not ended.
	failingRounds = 4
)

// separation has the peer that this node ignores, and the last sign of its life.
type separation struct {
	peer   []totem.NodeID
	seenAt clock.Instant
}

// Separated reports whether this node stays away from its only peer.
func (d *Detector) Separated() bool { return len(d.progress.separation.peer) > 0 }

// separate returns the peer when a separation begins. Both nodes measure the same round trips, so they reach the same result.
func (d *Detector) separate(now clock.Instant) []totem.NodeID {
	s, paths := &d.progress.separation, &d.progress.paths
	if !d.cfg.QuorumDevice || d.cfg.NoQuarantine || len(d.cfg.Nodes) != 2 || len(paths.all) != 1 {
		*s = separation{}
		return nil
	}
	p := paths.all[0]
	replies := func(rounds int) int { return bits.OnesCount64(p.answered & latest(rounds)) }
	switch {
	case d.Separated():
		s.seenAt, d.progress.probeUntil = max(s.seenAt, p.repliedAt, p.reportedAt), now.Add(window*d.cfg.interval())
		if replies(window/2) >= window*3/8 || now.Sub(s.seenAt) > d.cfg.longestProbation() {
			d.cfg.Logf("No longer separated from node %d.", p.id)
			*s = separation{}
		}
	case d.Stall(now) >= max(separateAfter, d.cfg.deadline()) && 2*p.misses() >= bits.OnesCount64(p.sent|1) && replies(failingRounds) == 0:
		d.cfg.Logf("Separating from node %d until the link recovers: it loses most packets. The quorum device decides which node continues.", p.id)
		*s = separation{[]totem.NodeID{p.id}, now}
		return s.peer
	}
	return nil
}
