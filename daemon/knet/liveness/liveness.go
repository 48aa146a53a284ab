package liveness

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Timers are the parameters of a link.
type Timers struct {
	// Interval is the time between pings.
	Interval time.Duration `handover:"Interval"`
	// Timeout is the time without an answer until the link is down.
	Timeout time.Duration `handover:"Timeout"`
	// PongCount is how many answers a link needs before the one that takes it up.
	PongCount int `handover:"PongCount"`
	// Precision is the number of samples in the average latency.
	Precision int `handover:"Precision"`
}

// Link is one link to one peer. The zero value has no timers; see SetTimers.
type Link struct {
	Latency Latency `handover:"Latency"`

	timers  Timers        `handover:"timers"`
	up      bool          `handover:"up"`
	once    bool          `handover:"once"`    // it has been up
	answers int           `handover:"answers"` // since it was down
	pinged  clock.Instant `handover:"pinged"`  // 0: never, or a ping is wanted now
	ponged  clock.Instant `handover:"ponged"`  // 0: no answer since it was down
	follows bool          `handover:"follows"` // the last ping went out with an answer
	path    pathmon.Path  `handover:"-"`
	recheck bool          `handover:"-"` // see Refused
	damping damping       `handover:"-"`
	hurried bool          `handover:"-"`

	resortUntil clock.Instant `handover:"resortUntil,optional"` // see LastResort
}

// SetTimers changes the parameters. The state stays.
func (l *Link) SetTimers(t Timers) { l.timers = t }

// Up reports whether the link works.
func (l *Link) Up() bool { return l.up }

// Answered reports whether the peer has answered since the link was down.
func (l *Link) Answered() bool { return l.answers > 0 || l.up }

// Hurry says whether a link that is up is pinged at the Retry interval.
func (l *Link) Hurry(on bool) { l.hurried = on }

// Hurried returns what Hurry has set.
func (l *Link) Hurried() bool { return l.hurried }

// Retry returns how long a ping is awaited before it is repeated, when an answer is urgent.
func (l *Link) Retry() time.Duration {
	return min(max(tuning.UrgentPing, l.ResponseTimeout()), l.timers.Interval/3)
}

// rtt starts from libknet's average after a live upgrade.
func (l *Link) rtt() *pathmon.RTT {
	if l.path.RTT.Smoothed == 0 {
		return &pathmon.RTT{Smoothed: l.Latency.Average(), Variance: l.Latency.Average() / 2}
	}
	return &l.path.RTT
}

// RoundTrip returns the round trip of the last few seconds. Latency is for statistics.
func (l *Link) RoundTrip() time.Duration { return l.rtt().Smoothed }

// ResponseTimeout returns the time after which a response on this link is overdue.
func (l *Link) ResponseTimeout() time.Duration { return l.rtt().Timeout() }

// Loss returns the percentage of the last pings that were lost while the link was up.
func (l *Link) Loss() int { return l.path.Loss() }

// interval does not grow with the token timeout for a link whose state is about to change. It is longer for one whose
// last ping went out with the answer to the peer's: the next one will, too.
func (l *Link) interval() time.Duration {
	switch {
	case l.up && l.hurried || !l.up && l.answers > 0:
		return l.Retry()
	case !l.up && l.once:
		return min(l.timers.Interval, tuning.DownPing)
	case !l.up:
		return min(l.timers.Interval, tuning.AbsentPing)
	case l.follows:
		return l.timers.Interval + l.timers.Interval/4
	}
	return l.timers.Interval
}

// Due reports whether it is time for a ping. One that is nearly due counts, so that the pings of several links go
// out in one turn of the owner.
func (l *Link) Due(now clock.Instant) bool { return now >= l.DueAt() }

// DueAt returns the instant from which Due is true.
func (l *Link) DueAt() clock.Instant {
	const near = 8
	if l.pinged == 0 {
		return 0
	}
	d := l.interval()
	return l.pinged.Add(d - d/near)
}

// Lost reports whether the link has been up, and has not responded since it went down.
func (l *Link) Lost() bool { return l.once && !l.Answered() }

// HalfDue reports whether half of the ping interval has passed.
func (l *Link) HalfDue(now clock.Instant) bool { return now.Sub(l.pinged) >= l.interval()/2 }

// Pinged says that a ping has been sent.
func (l *Link) Pinged(now clock.Instant) {
	l.recheck = l.recheck && l.pinged == 0
	l.pinged, l.follows = now, false
	if l.up && !l.hurried {
		l.path.Sending(now)
	}
}

// Seen says that the peer has sent a ping. It reports whether to answer with a ping as well, which counts as sent then.
//
// A ping that is half due goes out now: both ends then wake once for both pings. And a peer whose own answers are missing may
// have started just now.
func (l *Link) Seen(now clock.Instant) bool {
	since := now.Sub(l.pinged)
	if since < l.timers.Interval/2 && (l.up || l.answers > 0 || since < l.Retry()) {
		return false
	}
	l.Pinged(now)
	l.follows = true
	return true
}

// Follow lets the peer's next ping come first, so that this end's goes out with the answer.
func (l *Link) Follow() { l.follows = true }

// Pong takes the answer to a ping of the time sent. It reports whether the link has come up by it.
func (l *Link) Pong(now, sent clock.Instant) (up bool) {
	if sent <= 0 || sent > now {
		return false // not an answer to this process
	}
	if l.ponged == 0 {
		l.damping.respondingAt = now
	}
	l.ponged = now
	l.path.Responded(now, sent, 0)
	d := now.Sub(sent)
	if d > l.timers.Timeout {
		return false
	}
	l.Latency.add(d, l.timers.Precision)
	if l.up {
		return false
	}
	if l.answers < l.timers.PongCount && (!l.recheck || sent < l.pinged) || l.Damped() {
		l.answers++
		return false
	}
	l.Force()
	return true
}

// Force takes the link up without waiting for more answers: the peer uses it already.
func (l *Link) Force() { l.up, l.once, l.resortUntil = true, true, 0 }

// timeout has room for the way there and back.
func (l *Link) timeout() time.Duration { return l.timers.Timeout + l.ResponseTimeout() }

// Expire reports whether the link has gone down because answers are missing, and since when.
func (l *Link) Expire(now clock.Instant) (down bool, silence time.Duration) {
	if l.ponged == 0 {
		return false, 0
	}
	silence = now.Sub(l.ponged)
	if silence < l.timeout() {
		return false, 0
	}
	if now.Sub(l.pinged) > max(l.interval(), l.timers.Interval)*3/2 {
		// This process has slept, and has not asked. The peer gets the time of one ping more.
		l.ponged = now.Add(max(l.interval(), l.timers.Interval) - l.timeout())
		return false, 0
	}
	l.damping.timedOut(now, l.timers)
	if down = l.Down(); down {
		l.Prolong(now)
	}
	return down, silence
}

// Down ends the link for a reason that is known. It reports whether it was up.
func (l *Link) Down() (was bool) {
	was = l.up
	l.up, l.answers, l.ponged, l.hurried = false, 0, 0, false
	l.recheck = false
	l.path.Down()
	return was
}

// Refused is Down for a closed port, which is no fault of the path. If the link was up, a ping is due at once, and the
// response to that ping restores it.
func (l *Link) Refused() (was bool) {
	l.damping.flapping = false
	if was = l.Down(); was {
		l.pinged, l.recheck = 0, true
	}
	return was
}

// Next is when Due or Expire may say something new.
func (l *Link) Next() clock.Instant {
	if l.pinged == 0 {
		return l.pinged
	}
	at := l.pinged.Add(l.interval())
	if l.ponged != 0 {
		at = min(at, l.ponged.Add(l.timeout()))
	}
	return at
}

// Latency is the time from a ping to its answer, in whole microseconds as libknet counts it.
type Latency struct {
	// Samples are those in the average, at most the precision.
	Samples uint32 `handover:"Samples"`
	// Min and Max are those of the average.
	Min     uint32 `handover:"Min"`
	Max     uint32 `handover:"Max"`
	average int64  `handover:"average"`
}

// Average returns the average.
func (l *Latency) Average() time.Duration { return time.Duration(l.average) * time.Microsecond }

func (l *Latency) add(d time.Duration, precision int) {
	l.Samples = uint32(min(int(l.Samples)+1, max(precision, 1)))
	n := int64(l.Samples)
	l.average = (l.average*(n-1) + d.Microseconds()) / n
	v := uint32(min(l.average, 1<<32-1))
	if l.Max == 0 && l.Min == 0 {
		l.Min = v
	}
	l.Min, l.Max = min(l.Min, v), max(l.Max, v)
}

// Clear begins the average anew.
func (l *Latency) Clear() { *l = Latency{} }
