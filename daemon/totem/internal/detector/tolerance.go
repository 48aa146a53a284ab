package detector

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// tolerance is the time that stalls may add up to before probes start. It is 0 up to ten nodes. In a large ring, even a healthy
// membership change outlasts probeAfter, and the probes would slow the ring down for minutes.
func (d *Detector) tolerance() time.Duration {
	return max(min(10*d.Monitor.Interval-time.Second, d.cfg.Token/2), 0)
}

// endFruitlessProbes ends the probes of a large ring once it has worked for the token timeout, unless one has been lost or late.
// Its rounds are so far apart that they would go on for minutes, and there is nothing to remember.
func (d *Detector) endFruitlessProbes(now clock.Instant) {
	p := &d.progress
	neededAt := p.probeUntil.Add(-pathmon.Slots * d.Monitor.Interval)
	doubtful := func(p *path) bool { return p.Answered == 0 || p.Sent&^p.Answered&^1 != 0 }
	if d.tolerance() > 0 && now.Sub(neededAt) >= d.cfg.Token && !slices.ContainsFunc(p.paths.all, doubtful) {
		p.probeUntil = 0
	}
}

// tolerated is the account of the stalls that count against the tolerance.
type tolerated struct {
	used time.Duration
	// changed and failed are set if, since the last progress, the membership has changed and a member has failed.
	changed, failed bool
}

// Changed reports a ring with other members than the last. failed says that one has left without an announcement.
func (d *Detector) Changed(failed bool) {
	t := &d.progress.tolerated
	t.changed, t.failed = true, t.failed || failed
}

// add accounts for the time since the last progress. Starts and announced exits explain a stall, so probes would find nothing.
func (t *tolerated) add(elapsed, tolerance time.Duration, stalled bool) {
	if stalled && (!t.changed || t.failed) {
		*t = tolerated{used: min(t.used+elapsed, tolerance)}
	} else {
		*t = tolerated{used: max(t.used-elapsed/time.Duration(tuning.Forgiveness), 0)}
	}
}
