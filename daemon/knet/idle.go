package knet

import "github.com/corosync-go/corosync/daemon/clock"

// idle lets a tick skip a host whose links all work and have nothing due. Otherwise each link that comes up or finishes an MTU
// check would cost a pass over all links. The zero value makes the next tick examine the host.
type idle struct {
	until clock.Instant // a tick before then finds nothing to do
	next  clock.Instant // a tick is needed then
}

// touch must accompany every change of the host's links or route outside a tick.
func (n *host) touch() { n.idle = idle{} }

// rest notes how long the host can be skipped. Its links have just been checked, and its route is about to be.
func (n *host) rest() {
	n.touch()
	if n.via() != 0 || !n.reachable() {
		return
	}
	rest := idle{until: clock.Never, next: clock.Never}
	for _, l := range n.links {
		if l == nil {
			continue
		}
		if !l.live.Up() || l.doubt != 0 || l.local.socket == nil {
			return
		}
		rest.next = min(rest.next, l.next())
		rest.until = min(rest.until, rest.next, l.live.DueAt())
	}
	n.idle = rest
}

// busyHosts returns the hosts that a tick has to examine, and when the first of the others needs one.
func (h *Handle) busyHosts(now clock.Instant) (busy []*host, next clock.Instant) {
	busy, next = h.busy[:0], clock.Never
	for _, n := range h.hosts {
		if now < n.idle.until {
			next = min(next, n.idle.next)
		} else {
			busy = append(busy, n)
		}
	}
	h.busy = busy
	return busy, next
}
