package knet

import (
	"math"
	"net/netip"

	"github.com/corosync-go/corosync/daemon/net"
)

// loopbackMTU is what libknet says of the link of a node to itself.
const loopbackMTU = 65535

// LinkStatus is what is known of one link to a host.
type LinkStatus struct {
	LinkStats
	// Src is the own address, and To the other one.
	Src, To netip.Addr
}

// Link describes a link to a host; the zero value if there is none. This node has link 0 to itself, which carries only
// what it sends to all: the owner hands it over without a network.
func (h *Handle) Link(id NodeID, link int) LinkStatus {
	if id == h.set.Node && link == 0 {
		own := h.set.Links[0].Bind
		s := LinkStatus{LinkStats: h.own, Src: own, To: own}
		s.Enabled, s.Connected, s.MTU, s.UpCount, s.LatencyMin = true, true, loopbackMTU, 1, math.MaxUint32
		s.TxTotalPackets, s.TxTotalBytes = s.TxDataPackets, s.TxDataBytes
		return s
	}
	n := h.byID[id]
	if n == nil || n.links[link] == nil {
		return LinkStatus{}
	}
	l := n.links[link]
	return LinkStatus{LinkStats: l.counters(), Src: l.local.set.Bind, To: l.addr.Addr()}
}

// Reachable reports whether a link to the host works, or a relay.
func (h *Handle) Reachable(id NodeID) bool {
	n := h.byID[id]
	return n != nil && (n.reachable() || n.via() != 0)
}

// Sent counts what the sockets sent since the start.
func (h *Handle) Sent() net.SendStats {
	sum := h.sent
	for _, lo := range h.locals {
		if lo != nil {
			add(&sum, &lo.batch.Stats)
		}
	}
	return sum
}

func add(sum, s *net.SendStats) {
	sum.Datagrams += s.Datagrams
	sum.Bytes += s.Bytes
	sum.Calls += s.Calls
	sum.Errors += s.Errors
}

// Received counts what was read from the sockets.
func (h *Handle) Received() net.ReceiveStats { return h.in.box.Stats }
