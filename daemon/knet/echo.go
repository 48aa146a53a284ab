package knet

import "github.com/corosync-go/corosync/daemon/knet/packet"

// An echo request is a path MTU probe whose size field lies between the IDs of diagnostic probes and the smallest real size.
const echoIDs = 32

// largeEcho keeps the load of large requests the same on a link with jumbo frames.
const largeEcho = 1400

// Echo requests a reply on the links that carry a host's traffic. libknet replies too. id is below 32.
func (h *Handle) Echo(to NodeID, id uint8, large bool) {
	n := h.byID[to]
	if n == nil || h.closed {
		return
	}
	h.requestEcho(n, probeIDsBelow+uint16(id%echoIDs), large)
}

func (h *Handle) requestEcho(n *host, field uint16, large bool) {
	for _, l := range h.set.Policy.choose(nil, n, h.routes.turn) {
		length := packet.ProbeLen
		if large {
			length = min(l.mtu.ProbeLength(), largeEcho)
		}
		packet.PutProbe(h.control(n, length), uint16(h.set.Node), l.local.id, field)
		l.stats.TxPMTUBytes += h.sendControl(l)
		l.stats.TxPMTUPackets++
	}
	h.flush()
}

// OnEcho sets the function that receives the replies to [Handle.Echo]. It must not call the handle.
func (h *Handle) OnEcho(fn func(from NodeID, id uint8)) { h.echoReply = fn }

// echoed takes the size field of a reply.
func (h *Handle) echoed(from NodeID, size uint16) {
	if id := size - probeIDsBelow; id < echoIDs && h.echoReply != nil {
		h.echoReply(from, uint8(id))
	}
}
