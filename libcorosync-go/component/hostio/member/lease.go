package member

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

const (
	// LeaseGrace is the time between the end of a node's lease and the release of what its clients owned.
	LeaseGrace    = 500 * time.Millisecond
	minMargin     = 2500 * time.Millisecond
	renewInterval = time.Second
)

// leaseDuration adds a margin to the timeouts of a membership change. It covers the renewal interval, and the token rotations
// that form and synchronize the new ring. It grows with the timeouts, because slow networks and busy hosts have long ones.
func leaseDuration(s Settings) time.Duration {
	margin := s.Recovery / 2
	if s.Votes != nil && s.Votes.Shrinking && !s.Fencing {
		margin = s.Recovery * 2 / 3 // a contested ring renews no lease until it has established a session
	}
	return s.Recovery + s.Arbitration + max(minMargin, margin)
}

// lease has the times of this member's lease and of the others'. It implements replica.Leases.
type lease struct {
	core     *Core
	duration time.Duration
	longest  time.Duration // of all durations that any member is known to have used
	end      time.Duration // 0 without a lease
	renewAt  time.Duration
	limited  bool // what the service was told last
	// revokedAt is when the lease last ended. The heartbeats that were sent before then do not count.
	revokedAt time.Duration

	// ends has a time by which the lease of a member has ended. orphans has the time at which a client may be removed.
	ends     map[replica.Member]time.Duration
	orphans  map[replica.Client]time.Duration
	resumeAt time.Duration
	// paired says that a member last ran beside another one of its node. The daemon disconnects such a process if it
	// cannot be killed, and its clients then stay connected.
	paired map[replica.Member]bool
}

func newLease(c *Core) lease {
	return lease{core: c, ends: make(map[replica.Member]time.Duration), paired: make(map[replica.Member]bool), limited: true}
}

// Lease is component.Server.Lease.
func (c *Core) Lease() (remaining time.Duration, limited bool) {
	if !c.config.Leases || !c.lease.limited {
		return 0, false
	}
	return max(c.lease.end-c.host.Now(), 0), true
}

func (l *lease) setDuration(d time.Duration) { l.duration, l.longest = d, max(l.longest, d) }

func (l *lease) Heartbeat() replica.Heartbeat {
	if l.core.retiring {
		return replica.Heartbeat{}
	}
	return replica.Heartbeat{Sent: l.core.host.Now(), Duration: l.duration}
}

// Heard counts from the delivery, which is later than the time from which the sender counts.
func (l *lease) Heard(from replica.Member, duration time.Duration) {
	if l.longest = max(l.longest, duration); duration == 0 { // it has ended its lease
		l.ends[from] = l.core.host.Now()
	} else {
		l.ends[from] = max(l.ends[from], l.core.host.Now()+duration)
	}
}

func (l *lease) Renewed(beat replica.Heartbeat) {
	if l.check(); l.end == 0 && (l.core.gate.awaited != 0 || l.core.machine.Phase() == replica.Asking) {
		return // a round or a wait for fencing keeps a lease, but begins none: the state may be stale
	}
	end := beat.Sent + beat.Duration
	if end > l.core.host.Now() && end > l.end && beat.Sent >= l.revokedAt && !l.core.retiring {
		l.end, l.limited = end, true
		l.core.wakeBy(end)
		l.core.host.Renewed()
	}
}

func (l *lease) Superseded() { l.revoke() }

// check ends a lease that has lapsed.
func (l *lease) check() {
	if l.end != 0 && l.core.host.Now() >= l.end {
		l.core.host.Warningf("this node's lease expired; its clients lose what they hold")
		l.revoke()
	}
}

func (l *lease) revoke() {
	if l.end == 0 && l.limited {
		return
	}
	l.end, l.limited, l.revokedAt = 0, true, l.core.host.Now()
	l.core.host.Revoked()
}

// settle follows the quorum and the protocol.
func (l *lease) settle() {
	switch core := l.core; {
	case core.refuses():
		l.revoke()
	case l.limited && core.machine.Serving() && core.machine.Protocol() == 1 && !core.retiring:
		l.check()
		l.end, l.limited = 0, false
		core.host.Renewed()
	}
}

func (l *lease) established(o replica.Outcome) {
	members := l.core.machine.Members()
	for i, m := range members { // sorted by node
		l.paired[m] = i > 0 && members[i-1].Node == m.Node || i+1 < len(members) && members[i+1].Node == m.Node
	}
	if clear(l.orphans); !o.Continuous { // heartbeats may have been missed, and a session does not wait for one from each member
		clear(l.ends)
		for _, m := range members {
			l.ends[m] = l.core.host.Now() + l.longest
		}
		for _, by := range l.core.machine.Clients() { // so that this wait runs beside that for unknown leases
			l.ends[by] = l.core.host.Now() + l.longest
		}
	}
	if l.resumeAt = l.core.host.Now() + LeaseGrace; o.Outsiders {
		l.resumeAt += l.longest
	}
}

// tick renews this member's lease, and removes the clients whose leases have ended.
func (l *lease) tick(now time.Duration) {
	m := l.core.machine
	if l.check(); now >= l.renewAt || l.end == 0 {
		l.renewAt = now + renewInterval
		m.Renew()
	}
	if m.UnknownLeases() && now >= l.resumeAt {
		m.Resume()
	}
	if !m.Serving() || m.Protocol() == 1 || m.UnknownLeases() {
		return
	}
	orphans, owners := make(map[replica.Client]time.Duration), make(map[replica.Member]bool)
	var expired []replica.Client
	for c, by := range m.Clients() {
		owners[by] = true
		end, orphan := l.ended(c, by, now)
		if !orphan {
			continue
		}
		if earlier, known := l.orphans[c]; known {
			end = min(end, earlier)
		}
		if orphans[c] = end; now >= end+LeaseGrace {
			expired = append(expired, c)
		}
	}
	l.remove(expired)
	l.orphans = orphans
	for member, end := range l.ends {
		if !owners[member] && now > end+l.duration {
			delete(l.ends, member)
			delete(l.paired, member)
		}
	}
}

func (l *lease) remove(clients []replica.Client) {
	slices.SortFunc(clients, replica.Client.Compare)
	for _, c := range clients {
		if by, _ := l.core.machine.Owner(c); by == l.core.config.Self {
			l.core.machine.Leave(c.Number)
		} else {
			l.core.machine.Expire(c)
		}
	}
}

// ended returns when a client without a living member has lost its lease, or will have.
func (l *lease) ended(c replica.Client, by replica.Member, now time.Duration) (end time.Duration, orphan bool) {
	members := l.core.machine.Members()
	switch {
	case by == l.core.config.Self: // it was disconnected when this member's history was replaced, unless it is being handed over
		return now, !l.core.host.Connected(c.Number) && !l.core.Beside()
	case slices.Contains(members, by):
		return 0, false
	case !l.paired[by] && slices.ContainsFunc(members, func(m replica.Member) bool { return m.Node == by.Node }):
		return now, true // its process has exited, and been restarted
	}
	if _, heard := l.ends[by]; !heard {
		l.ends[by] = now + l.longest
	}
	return l.ends[by], true
}
