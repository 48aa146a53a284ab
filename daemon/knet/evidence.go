package knet

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/net"
)

// Evidence is what has been observed of a host, for diagnosis. Instants are 0 for never.
type Evidence struct {
	// Rejected counts invalid packets from the host's addresses. Reason describes the last one.
	Rejected   uint64
	RejectedAt clock.Instant
	Reason     string
	// RefusedAt is the last ICMP port unreachable.
	RefusedAt clock.Instant
	// NarrowedAt is when a path MTU last dropped without an ICMP error.
	NarrowedAt clock.Instant
	// Duplicate is the source address of a second daemon with the same node ID, while one is running.
	Duplicate netip.Addr
}

// Evidence returns the observations of a host.
func (h *Handle) Evidence(id NodeID) Evidence {
	n := h.byID[id]
	if n == nil {
		return Evidence{}
	}
	e := n.evidence
	e.RefusedAt = n.closed
	e.Duplicate = n.runs.Duplicate(h.env.Turns.Now())
	return e
}

func (n *host) noteRejection(now clock.Instant, reason string) {
	n.evidence.Rejected++
	n.evidence.RejectedAt, n.evidence.Reason = now, reason
}

// Interface returns the state of the local end of a link.
func (h *Handle) Interface(link int) net.State {
	if lo := h.locals[link]; lo != nil {
		return lo.state
	}
	return net.State{}
}

// A diagnostic probe is a path MTU probe, which libknet answers too and which does not affect the state of a link. The
// reply echoes its size field. Values below every real size carry the ID there.
const (
	largeProbe    = 1 << 8
	probeIDsBelow = 2 * largeProbe
)

// Probe sends a diagnostic probe on the links that carry the host's traffic, or on all if none is up.
func (h *Handle) Probe(to NodeID, id uint8, large bool) {
	n := h.byID[to]
	if n == nil || h.closed {
		return
	}
	links := h.set.Policy.preferred(n)
	if len(links) == 0 {
		links = n.links[:]
	}
	for _, l := range links {
		if l == nil || l.local.socket == nil {
			continue
		}
		length, field := packet.ProbeLen, uint16(id)
		if large {
			// A search falls back to a safe size seconds before it finishes, and that would hide a black hole.
			length, field = max(l.mtu.ProbeLength(), l.settledLength), field|largeProbe
			if at := n.evidence.NarrowedAt; at != 0 && h.env.Turns.Now().Sub(at) < tuning.LongestWait/2 {
				length = max(length, l.formerLength)
			}
		}
		packet.PutProbe(h.control(n, length), uint16(h.set.Node), l.local.id, field)
		l.stats.TxPMTUBytes += h.sendControl(l)
		l.stats.TxPMTUPackets++
	}
	h.flush()
}

// OnProbeReply sets the function that receives the replies to [Handle.Probe].
func (h *Handle) OnProbeReply(fn func(from NodeID, id uint8, large bool)) { h.probeReply = fn }

// noteMTU records the result of a finished search. silent says that it is below what the kernel knows.
func (l *link) noteMTU(now clock.Instant, silent bool) {
	length := l.mtu.ProbeLength()
	if silent && length < l.settledLength {
		l.formerLength, l.host.evidence.NarrowedAt = l.settledLength, now
	}
	l.settledLength = length
}
