package pathmon

import (
	"cmp"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Rotation estimates the round trip of the token. Its minimum expires as that of BBR does, so that it follows a longer path.
type Rotation struct {
	Min      time.Duration `handover:"least"`
	Smoothed time.Duration `handover:"took"`

	// slow has the rotations since slowAt, which have all taken more than twice Min.
	slow     RTT           `handover:"-"`
	slowAt   clock.Instant `handover:"-"`
	samples  int           `handover:"-"`
	unloaded bool          `handover:"-"`
}

// Target is how long a rotation may take under load, with some slack.
func (r *Rotation) Target(slack time.Duration) time.Duration {
	return time.Duration(tuning.RotationFactor)*r.Min + slack
}

// Visited takes two visits of a token that was not held in between. unloaded says that the ring's own traffic cannot explain a
// slow rotation.
func (r *Rotation) Visited(before, now clock.Instant, unloaded bool) {
	took := now.Sub(before)
	if r.Min == 0 || took <= 2*r.Min {
		*r = Rotation{Min: min(cmp.Or(r.Min, took), took), Smoothed: r.Smoothed}
	} else {
		r.slow.add(now, took)
		r.slowAt, r.samples, r.unloaded = cmp.Or(r.slowAt, before), r.samples+1, r.unloaded || unloaded
	}
	if r.unloaded && r.samples >= 2*tuning.Streak && now.Sub(r.slowAt) >= tuning.RoundTripMemory {
		*r = Rotation{Min: r.slow.Min, Smoothed: r.slow.Min}
	}
	// A lost token counts as a slow rotation, and no more.
	r.Smoothed += (min(took, 2*r.Target(tuning.Granularity)) - r.Smoothed) / 8
}
