package knet

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// A link that loses everything counts as up until its pings have not been answered for the timeout. Doubt is faster. It
// begins with a sign that messages are lost, and ends with the answer to a ping that is sent at once. Meanwhile messages take
// other links. So a sign that was wrong costs nothing.
//
// A link that loses some of the packets answers most pings. When the signs come again and again, it is spared for longer each
// time: a lost token costs more than any other link does.

// trust says how good a link is that is up. Those with most of it carry the messages.
type trust uint8

const (
	doubted trust = iota // something was lost, and no ping has been answered since
	spared               // it answers, and loses messages now and then
	trusted
)

func (l *link) trust() trust {
	switch {
	case l.doubt != 0:
		return doubted
	case l.spared:
		return spared
	}
	return trusted
}

// trust returns the most of any link to the host that works.
func (n *host) trust() trust {
	most := doubted
	for _, l := range n.links {
		if l != nil && l.live.Up() {
			most = max(most, l.trust())
		}
	}
	return most
}

// lost doubts the links that have carried a message in vain, to a host or to one of all.
func (h *Handle) lost(to NodeID) {
	now := h.env.Turns.Now()
	hosts := h.hosts
	if n := h.byID[to]; n != nil {
		hosts = []*host{n}
	} else if to != 0 {
		hosts = nil
	}
	for _, n := range hosts {
		for _, l := range h.set.Policy.choose(nil, n, h.routes.turn) {
			h.suspect(l, now)
		}
	}
	h.flush()
}

// heard notes the link on which the messages of a host come. When the host leaves the link that this node prefers, it may know
// of a fault that this node has yet to see. Such a fault is often one of the link as a whole, so it is doubted to all hosts.
func (h *Handle) heard(l *link) {
	n := l.host
	before := n.heard
	n.heard = l
	if before == nil || h.set.Policy != Passive || !before.live.Up() || int(before.local.id)+1 != n.best {
		return
	}
	for _, other := range h.hosts {
		if l := other.links[before.local.id]; l != nil && l.live.Up() {
			h.suspect(l, h.in.now)
		}
	}
}

// suspect doubts a link, unless it has just been proved: what is missed may have been sent before.
func (h *Handle) suspect(l *link, now clock.Instant) {
	since := now.Sub(l.proved)
	if l.doubt != 0 || since < min(l.local.set.Timers.Interval/8, tuning.UrgentPing) {
		return
	}
	if holdDown := pathmon.HoldDown(); l.proved != 0 && since < l.spare+holdDown.Longest {
		l.spare = holdDown.Next(l.spare)
	} else {
		l.spare = 0
	}
	l.doubt, l.spared = now, l.spare != 0
	l.host.touch()
	h.routes.stale = true
	if l.spared && l.host.trust() == trusted {
		h.log.Infof("link: host: %d link: %d is losing packets; preferring other links for %g s", l.host.ID, l.local.id, l.spare.Seconds())
	}
	l.host.resetWindow(now)
	h.ping(l, now, true)
	l.live.Pinged(now)
	l.live.Hurry(true)
	h.wake(l)
}

// answered follows the answer to a ping that was sent at a time.
func (h *Handle) answered(l *link, sent clock.Instant) {
	if l.doubt != 0 && sent >= l.doubt {
		l.doubt, l.proved = 0, h.in.now
		l.live.Hurry(false)
		h.routes.stale = true
	}
	if l.spared && l.doubt == 0 && h.in.now.Sub(l.proved) >= l.spare {
		l.spared = false
		h.routes.stale = true
	}
}
