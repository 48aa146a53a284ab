package liveness

import "github.com/corosync-go/corosync/daemon/clock"

// A link times out after half of the token timeout, and needs several pings to recover. That must not prolong an outage which the
// ring tolerates, so the link remains the last resort until the consensus timeout has passed too.

// LastResort reports whether a link that has timed out may still carry messages, if no other path works.
func (l *Link) LastResort() bool { return l.resortUntil != 0 }

// Prolong restarts that period, because a message has arrived.
func (l *Link) Prolong(now clock.Instant) { l.resortUntil = now.Add(4 * l.timers.Timeout) }

// Abandon ends that period when it is over, and reports whether it did.
func (l *Link) Abandon(now clock.Instant) bool {
	over := l.LastResort() && now >= l.resortUntil
	if over {
		l.resortUntil = 0
	}
	return over
}
