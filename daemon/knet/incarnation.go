package knet

import (
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/network/incarnation"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

// accepts reports whether a packet comes from the incarnation that counts as the host.
func (h *Handle) accepts(n *host, p []byte, from netip.Addr) bool {
	if h.env.Incarnation == 0 || n.runs.Accepts(h.in.now, packet.Incarnation(p)) {
		return true
	}
	h.reject(n, p, from)
	return false
}

// acceptsPong also drops the responses to the pings of other incarnations of this node.
func (h *Handle) acceptsPong(n *host, p []byte, pong *packet.PingHeader, from netip.Addr) bool {
	if pong.Incarnation != h.env.Incarnation {
		return pong.Incarnation == 0 // the ping preceded a live upgrade
	}
	n.runs.Responded(h.in.now, clock.Instant(pong.Time), packet.Incarnation(p))
	return h.accepts(n, p, from)
}

// refused follows an ICMP port unreachable. It may concern an earlier run, so the link is checked at once.
func (h *Handle) refused(l *link) {
	if l.live.Refused() {
		h.ended(l, "connection refused by "+l.addr.String())
		h.wakeAt(h.env.Turns.Now())
	}
}

// reject records a packet that may come from another incarnation. The challenge is a ping on each link.
func (h *Handle) reject(n *host, p []byte, from netip.Addr) {
	challenge, warn := n.runs.Reject(h.in.now, packet.Incarnation(p), from)
	if warn {
		h.log.Errorf(incarnation.Warning, n.ID, from)
	}
	for _, l := range n.links {
		if challenge && l != nil && l.local.socket != nil {
			h.ping(l, h.in.now, true)
		}
	}
}

// resetInterval limits resetWindow, because a reset also discards the message that is being reassembled.
const resetInterval = 5 * time.Second

// resetWindow makes the next ping clear the duplicate window of a peer that knows no incarnations. Another daemon with this node's
// address may have moved that window ahead, and libknet then discards all fragmented messages until this one has caught up.
func (h *host) resetWindow(now clock.Instant) {
	if h.handle.env.Incarnation != 0 && !h.runs.Known() && now.Sub(h.resetAt) >= resetInterval {
		h.told, h.resetAt = false, now
	}
}
