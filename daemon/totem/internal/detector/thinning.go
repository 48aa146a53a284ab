package detector

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// This file keeps the probes from filling a narrow link whose queue would drain without them.

// slow reports whether a full queue may explain the last round trip. The shortest one is no reference, because the first probe
// often meets that queue already.
func (p *path) slow() bool { return p.Arrived != 0 && p.rtt.Latest > 3*tuning.QueueDelay }

// Queueing reports whether the probes show a queue on some path.
func (d *Detector) Queueing() bool {
	return slices.ContainsFunc(d.progress.paths.all, func(p *path) bool { return p.slow() || p.Queued.Count() >= suspectMargin() })
}

// restrained reports whether probes must be few and small: a path has a queue or has yet to show that it has none, and no
// eviction is near.
func (d *Detector) restrained(now clock.Instant) bool {
	paths, limit := d.progress.paths.all, d.cfg.Token+d.cfg.Consensus/2
	urgent := func(p *path) bool { return p.report.Stall >= limit && d.current(now, p) }
	if d.quarantine.active() || d.Stall(now) >= limit || slices.ContainsFunc(paths, urgent) {
		return false
	}
	return d.Queueing() || slices.ContainsFunc(paths, func(p *path) bool { return p.Answered == 0 })
}

// thin cancels most of this round's probes to nodes that reply slowly.
func (t *paths) thin(m *pathmon.Monitor) {
	recent := pathmon.Latest(min(tuning.Thinning, m.Timeout/2)) &^ 1
	for _, p := range t.all {
		if p.slow() && p.Alive&pathmon.Latest(m.Timeout) != 0 && p.Sent&recent != 0 {
			m.Skip(p.id)
			p.update(m)
		}
	}
}
