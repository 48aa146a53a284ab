package relay

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// staleAfter is when a relay without a reply is replaced if another one works.
func staleAfter() time.Duration { return time.Duration(tuning.MissedPings) * tuning.UrgentPing }

// Direct is the condition of the direct links to a host.
type Direct uint8

// The conditions.
const (
	Working   Direct = iota
	Uncertain        // a ping is outstanding, or a link is coming up
	Failed
)

// Route is the path to one host. The zero value is the direct one.
type Route struct {
	via      uint16        `handover:"via"`
	replied  clock.Instant `handover:"replied"`  // last reply through via
	probed   clock.Instant `handover:"probed"`   // last probe through via
	search   clock.Instant `handover:"search"`   // start of the search; 0 if there is none
	searched clock.Instant `handover:"searched"` // its last round
	restored clock.Instant `handover:"restored"` // since when the direct path has not failed; 0 while it has
	returned clock.Instant `handover:"returned"` // when traffic last returned to it
	hold     time.Duration `handover:"hold"`
}

// Via returns the relay in use, or 0.
func (r *Route) Via() uint16 { return r.via }

// Update applies the condition of the direct path, and the timeouts.
func (r *Route) Update(now clock.Instant, direct Direct) {
	if direct == Failed {
		r.restored = 0
	} else if r.restored == 0 {
		r.restored = now
	}
	stale := now.Sub(r.replied) >= staleAfter()
	switch {
	case r.via == 0:
	case direct == Working && (stale || now.Sub(r.restored) >= r.hold):
		r.via, r.returned = 0, now
	case now.Sub(r.replied) >= tuning.RelayTimeout:
		r.via = 0
	}
	if direct != Failed || r.via != 0 && !stale {
		r.search = 0
	} else if r.search == 0 {
		r.search, r.searched = now, 0
	}
}

// Reply takes the reply to a probe that has passed through a relay. Update precedes it.
func (r *Route) Reply(now clock.Instant, via uint16) {
	if via != r.via && r.search == 0 {
		return
	}
	if r.via == 0 {
		r.hold = pathmon.HoldDown().After(r.hold, now.Sub(r.returned))
	}
	r.via, r.replied, r.search = via, now, 0
}

// Searches counts the searches of a node, which share its budget of probes.
type Searches struct {
	eager, lazy int
	// lazyRound is the oldest round of the lazy searches. All of them follow it, so that they share one timer.
	lazyRound clock.Instant
}

// Add counts a route if it searches.
func (s *Searches) Add(now clock.Instant, r *Route) {
	switch {
	case r.search == 0:
	case r.eager(now):
		s.eager++
	default:
		if s.lazy++; s.lazy == 1 || r.searched < s.lazyRound {
			s.lazyRound = r.searched
		}
	}
}

// eager is false for a long search, which is most likely for a host that is down.
func (r *Route) eager(now clock.Instant) bool { return now.Sub(r.search) < 2*staleAfter() }

// Probes is what is due for a route.
type Probes struct {
	// Keepalive asks for a probe through the relay in use.
	Keepalive bool
	// Candidates is the number of other nodes to probe through.
	Candidates int
	// Next is when Update and Due have to be called again.
	Next clock.Instant
}

// Due returns the probes to send now, and counts them as sent. all includes this route.
func (r *Route) Due(now clock.Instant, all Searches) Probes {
	p := Probes{Next: clock.Never}
	if r.via != 0 {
		if p.Keepalive = now.Sub(r.probed) >= tuning.UrgentPing; p.Keepalive {
			r.probed = now
		}
		p.Next = r.probed.Add(tuning.UrgentPing)
	}
	if r.search == 0 {
		return p
	}
	interval, rivals, last := tuning.AbsentPing, max(all.lazy, 1), all.lazyRound
	if r.eager(now) {
		interval, rivals, last = tuning.UrgentPing, max(all.eager, 1), r.searched
	}
	interval *= time.Duration((rivals + tuning.RelaySearch - 1) / tuning.RelaySearch)
	if r.searched == 0 || now.Sub(last) >= interval {
		r.searched, p.Candidates = now, max(tuning.RelaySearch/rivals, 1)
	}
	p.Next = min(p.Next, r.searched.Add(interval))
	return p
}
