package liveness

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// damping gives up the fast recovery of a link that has timed out again soon after it recovered. Such a link must then
// respond for as long as libknet needs for its pongs.
type damping struct {
	enabled, failed, flapping bool
	// respondingAt is the first pong since the link was down.
	respondingAt clock.Instant
}

func (d *damping) timedOut(now clock.Instant, t Timers) {
	d.flapping, d.failed = d.failed && now.Sub(d.respondingAt) < 4*t.Timeout, true
}

// SetDamping says whether the link recovers slowly when it flaps.
func (l *Link) SetDamping(on bool) { l.damping.enabled = on }

// Damped reports whether the link has to stay down although it responds.
func (l *Link) Damped() bool {
	d := &l.damping
	return d.enabled && d.flapping && l.ponged.Sub(d.respondingAt) < time.Duration(l.timers.PongCount+1)*l.timers.Interval
}
