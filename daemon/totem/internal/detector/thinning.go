package detector

import (
	"math/bits"
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// This file keeps the probes from filling a narrow link whose queue would drain without them.

const (
	// slowReply is a round trip that a full queue may explain. The shortest one is no reference, because the first probe
	// often meets that queue already.
	slowReply = 3 * queueing
	// thinning is the number of rounds per probe on a path with slow replies.
	thinning = 4
)

// Queueing reports whether the probes show a queue on some path.
func (d *Detector) Queueing() bool {
	return slices.ContainsFunc(d.progress.paths.all, func(p *path) bool { return p.slow || bits.OnesCount64(p.queued) >= suspectMargin })
}

// restrained reports whether probes must be few and small: a path has a queue or has yet to show that it has none, and no
// eviction is near.
func (d *Detector) restrained(now clock.Instant) bool {
	paths, limit := d.progress.paths.all, d.cfg.Token+d.cfg.Consensus/2
	urgent := func(p *path) bool { return p.report.Stall >= limit && d.current(now, p) }
	if d.quarantine.active() || d.Stall(now) >= limit || slices.ContainsFunc(paths, urgent) {
		return false
	}
	return d.Queueing() || slices.ContainsFunc(paths, func(p *path) bool { return p.answered == 0 })
}

// thin cancels most of this round's probes to nodes that reply slowly, and returns the nodes that still get one.
func (t *paths) thin(patience int) (probed []totem.NodeID) {
	recent := latest(min(thinning, patience/2)) &^ 1
	for _, p := range t.all {
		if p.slow && p.alive&latest(patience) != 0 && p.sent&recent != 0 {
			p.sent &^= 1
		} else {
			probed = append(probed, p.id)
		}
	}
	return probed
}
