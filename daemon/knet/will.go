package knet

import (
	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/net"
)

// will is a message that the guardian sends to all hosts when this process has died. It is made and sealed in advance, so the
// guardian needs no key.
//
// Its sequence number has to be new to receivers, whatever is sent until then. They take a number for old that is up to 4096 behind
// the last. So the number is half a circle ahead, and the message is made anew when half of that is used up.
type will struct {
	data []byte
	seq  uint16
}

const (
	willAhead = 1 << 15
	willLeast = willAhead / 2
)

// Bequeath gives the guardian a message for all hosts; nil takes it back. The message is not kept after the call.
func (h *Handle) Bequeath(data []byte) {
	h.will.data = append(h.will.data[:0], data...)
	h.keepWill()
}

// renewWill is called when messages have been sent.
func (h *Handle) renewWill() {
	if len(h.will.data) > 0 && h.will.seq-h.out.seq < willLeast {
		h.keepWill()
	}
}

// keepWill tells the guardian what to send, and on which ways. It is called when any of it has changed.
func (h *Handle) keepWill() {
	g := h.env.Guardian
	if g == nil || h.closed {
		return
	}
	if len(h.will.data) == 0 {
		g.Keep(nil, nil)
		return
	}
	h.will.seq = max(h.out.seq+willAhead, 1)
	datagrams := h.sealWill(nil, h.crypt.active)
	if h.crypt.phase != settled {
		// Some may have switched, and some not. Who can open both gets one message.
		datagrams = h.sealWill(datagrams, h.crypt.other)
	}
	g.Keep(datagrams, h.ways())
}

// sealWill appends the packets of the message. Their size fits everywhere.
func (h *Handle) sealWill(list [][]byte, box *envelope.Box) [][]byte {
	data := h.will.data
	n := (len(data) + smallest - 1) / smallest
	head := packet.DataHeader{Seq: h.will.seq, Broadcast: true, Fragments: uint8(n), Incarnation: h.env.Incarnation}
	for i := 1; i <= n; i++ {
		part := data[:min(smallest, len(data))]
		data = data[len(part):]
		p := make([]byte, packet.DataLen, packet.DataLen+len(part))
		head.Fragment = uint8(i)
		head.Put(p, uint16(h.set.Node))
		p = append(p, part...)
		if box != nil {
			p = box.Seal(nil, p)
		}
		list = append(list, p)
	}
	return list
}

// ways are all links to all hosts, up or not. A message that comes on several links is one message.
func (h *Handle) ways() []net.Way {
	var list []net.Way
	for _, lo := range h.locals {
		if lo == nil || !lo.state.Usable() {
			continue
		}
		for _, n := range h.hosts {
			if l := n.links[lo.id]; l != nil {
				list = append(list, net.Way{
					From: lo.state.Addr, To: l.addr.AddrPort, Scope: uint32(lo.state.Index), TOS: lo.class(),
				})
			}
		}
	}
	return list
}
