package component

import (
	"maps"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

const (
	// LeaseGrace is the time between the end of a node's lease and the release of what its clients owned.
	LeaseGrace = 500 * time.Millisecond
	// leaseMargin is what a lease lasts longer than the recovery of the ring. It covers the renewal interval and a round.
	leaseMargin   = 2500 * time.Millisecond
	renewInterval = time.Second
)

// bootTime is a monotonic clock that includes suspension.
func bootTime() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &now) // all supported kernels have it
	return time.Duration(now.Nano())
}

// lease has the times of this member's lease and of the others'. It implements replica.Leases, under the server's mutex.
type lease struct {
	server   *Server
	duration time.Duration
	end      time.Duration // 0 without a lease
	lapse    *time.Timer
	renewAt  time.Duration
	limited  bool // what the service was told last
	// revokedAt is when the lease last ended. The heartbeats that were sent before then do not count.
	revokedAt time.Duration

	// ends has a time by which the lease of a member has ended. orphans has the time at which a client may be removed.
	ends     map[replica.Member]time.Duration
	orphans  map[Client]time.Duration
	resumeAt time.Duration
}

func (l *lease) init(s *Server) {
	l.server, l.ends, l.limited = s, make(map[replica.Member]time.Duration), true
	l.lapse = time.AfterFunc(time.Hour, func() { s.Do(l.check) })
	l.lapse.Stop()
}

// Lease returns for how long the clients of this member may rely on what they own. limited is false if there are no
// leases, because the server has none or a member speaks only protocol 1. It is called as the methods of a [Local] are.
func (s *Server) Lease() (remaining time.Duration, limited bool) {
	if !s.Leases || !s.lease.limited {
		return 0, false
	}
	return max(s.lease.end-bootTime(), 0), true
}

func (l *lease) Heartbeat() replica.Heartbeat {
	if l.server.retiring {
		return replica.Heartbeat{}
	}
	return replica.Heartbeat{Sent: bootTime(), Duration: l.duration}
}

// Heard counts from the delivery, which is later than the time from which the sender counts.
func (l *lease) Heard(from replica.Member, duration time.Duration) {
	if duration == 0 { // it has ended its lease
		l.ends[from] = bootTime()
	} else {
		l.ends[from] = max(l.ends[from], bootTime()+duration)
	}
}

func (l *lease) Renewed(beat replica.Heartbeat) {
	if l.check(); l.end == 0 && l.server.gate.awaited != 0 {
		return // a wait for fencing keeps a lease, but begins none: the state may be stale
	}
	end := beat.Sent + beat.Duration
	if remaining := end - bootTime(); remaining > 0 && end > l.end && beat.Sent >= l.revokedAt && !l.server.retiring {
		l.end, l.limited = end, true
		l.lapse.Reset(remaining)
		l.server.call(l.server.Renewed)
	}
}

func (l *lease) Superseded() { l.revoke() }

// check ends a lease that has lapsed.
func (l *lease) check() {
	if l.end != 0 && bootTime() >= l.end {
		l.server.notices.Warningf("this node's lease expired; its clients lose what they hold")
		l.revoke()
	}
}

func (l *lease) revoke() {
	if l.end == 0 && l.limited {
		return
	}
	l.end, l.limited, l.revokedAt = 0, true, bootTime()
	l.lapse.Stop()
	l.server.call(l.server.Revoked)
}

// settle follows the quorum and the protocol.
func (l *lease) settle() {
	switch s := l.server; {
	case s.refuses():
		l.revoke()
	case l.limited && s.machine.Serving() && s.machine.Protocol() == 1 && !s.retiring:
		l.check()
		l.end, l.limited = 0, false
		l.lapse.Stop()
		s.call(s.Renewed)
	}
}

func (l *lease) established(o replica.Outcome) {
	if clear(l.orphans); !o.Continuous { // heartbeats may have been missed
		maps.DeleteFunc(l.ends, func(m replica.Member, _ time.Duration) bool {
			return !slices.Contains(l.server.machine.Members(), m)
		})
	}
	if l.resumeAt = bootTime() + LeaseGrace; o.Outsiders {
		l.resumeAt += l.duration
	}
}

// tick renews this member's lease, and removes the clients whose leases have ended.
func (l *lease) tick() {
	m, now := l.server.machine, bootTime()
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
	orphans, owners := make(map[Client]time.Duration), make(map[replica.Member]bool)
	for c, by := range m.Clients() {
		owners[by] = true
		end, orphan := l.ended(c, by, now)
		if !orphan {
			continue
		}
		if earlier, known := l.orphans[c]; known {
			end = min(end, earlier)
		}
		if orphans[c] = end; now < end+LeaseGrace {
			continue
		}
		if by == l.server.self {
			m.Leave(c.Number)
		} else {
			m.Expire(c)
		}
	}
	l.orphans = orphans
	for member, end := range l.ends {
		if !owners[member] && now > end+l.duration {
			delete(l.ends, member)
		}
	}
}

// ended returns when a client without a living member has lost its lease, or will have.
func (l *lease) ended(c Client, by replica.Member, now time.Duration) (end time.Duration, orphan bool) {
	s, members := l.server, l.server.machine.Members()
	switch {
	case by == s.self: // it was disconnected when this member's history was replaced, unless it is being handed over
		return now, s.locals[c.Number] == nil && s.sessions[c.Number] == nil && !s.Beside()
	case slices.Contains(members, by):
		return 0, false
	case slices.ContainsFunc(members, func(m replica.Member) bool { return m.Node == by.Node }):
		return now, true // its process has exited, and been restarted
	}
	if _, heard := l.ends[by]; !heard {
		l.ends[by] = now + l.duration
	}
	return l.ends[by], true
}

func (s *Server) call(f func()) {
	if f != nil {
		f()
	}
}
