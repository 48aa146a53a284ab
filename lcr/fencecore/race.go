package fencecore

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// race is the schedule of one of two partitions that both have quorum. They cannot communicate, so they take turns. An agent
// is killed at the end of its turn, and a pause of one delay follows, in which its last command takes effect.
//
// The two opening turns count from the loss of contact, which makes the usual case quick. All later turns follow the time
// of day. They therefore stay apart however long the race lasts, and whatever restarts or flaps meanwhile.
type race struct {
	origin  time.Duration // by when both sides have noticed
	second  bool          // the other side is preferred
	opening bool          // both sides are known to have the same origin

	delay, length time.Duration // the latter of a later turn
}

// turn is an interval of the monotonic clock.
type turn struct {
	begin, end time.Duration
	opening    bool
}

// newRace returns nil unless the absent nodes may be fencing this partition. lost is when the contact ended.
func newRace(p Policy, ring ipcmsg.Absences, target ipcmsg.Absence, lost time.Duration) *race {
	mayRun := func(a ipcmsg.Absence) bool { return !a.Clean && !a.Crashed }
	if p.Delay == 0 || p.Delegated || p.Arbitrated || len(ring.Members) > len(ring.Absent) || !slices.ContainsFunc(ring.Absent, mayRun) {
		return nil
	}
	r := &race{origin: lost + target.Detection, opening: target.Seen != 0 && !target.Unconfirmed, delay: p.Delay}
	r.length = p.Timeout + r.margin() // the first agent of a turn gets its whole timeout
	if p.Preferred != 0 {
		r.second = !isMember(ring, p.Preferred)
	} else {
		r.second = len(ring.Members) == 0 || ring.Absent[0].ID < ring.Members[0].ID // both are sorted
	}
	return r
}

// margin is the least time that an agent gets.
func (r *race) margin() time.Duration { return r.delay / 2 }

// next returns the first turn in which an agent can still start. wall is the time of day at now.
func (r *race) next(now time.Duration, wall time.Time) turn {
	t, offset := turn{begin: now, end: r.origin + r.delay, opening: true}, time.Duration(0)
	if r.second {
		t.begin, t.end, offset = r.origin+2*r.delay, r.origin+3*r.delay, r.length+r.delay
	}
	if r.opening && now+r.margin() < t.end {
		return t
	}
	from, period := max(now, r.origin+4*r.delay), 2*(r.length+r.delay)
	elapsed := (time.Duration(wall.UnixNano()) + from - now + period - offset) % period
	if elapsed+r.margin() >= r.length {
		elapsed -= period
	}
	return turn{begin: max(from, from-elapsed), end: from - elapsed + r.length}
}

// advance moves an attempt that would just miss a turn into that turn.
func (r *race) advance(now time.Duration, wall time.Time, at time.Duration) time.Duration {
	earliest := max(now, at-r.delay-r.margin())
	if last := r.next(earliest, wall.Add(earliest-now)).end - r.margin() - retryPause; last > now {
		return min(at, last)
	}
	return at
}

// handicap returns why the other side should have the first chance, or "". disqualified is set if this side must not win at
// all: a service needs the other side, or none would continue here.
func handicap(services map[string]member.Outlook) (why string, disqualified bool) {
	phrases := map[member.Outlook]string{
		member.Empty: " has no state here", member.Stranded: " would have to wait for the fenced node", member.Unavailable: " is unavailable here",
	}
	var reasons []string
	count := map[member.Outlook]int{}
	for _, name := range slices.Sorted(maps.Keys(services)) {
		outlook := services[name]
		if count[outlook]++; phrases[outlook] != "" {
			reasons = append(reasons, "service "+name+phrases[outlook])
		}
	}
	return strings.Join(reasons, ", "), count[member.Stranded] > 0 || len(services) > 0 && count[member.Unavailable] == len(services)
}
