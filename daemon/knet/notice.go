package knet

import (
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/net"
)

// A notice is one authenticated datagram that needs neither a working link nor an entry in the receiver's nodelist. It is a
// path MTU probe with a body in place of the fill, so libknet and earlier releases ignore the body.
const (
	noticeField = 1<<16 - 2
	// answerInterval limits the notices to unlisted senders, whose pings may be replayed from a forged address.
	answerInterval = 50 * time.Millisecond
)

// Notices is the user of notices. Its methods must not call the handle.
type Notices interface {
	// Noticed takes a body, which is valid during the call.
	Noticed(body []byte)
	// Notice returns the body for an unlisted node that has the key, or nil.
	Notice() []byte
}

type notices struct {
	user     Notices
	answerAt clock.Instant
}

// SetNotices enables notices.
func (h *Handle) SetNotices(user Notices) { h.notices.user = user }

// Notify sends a notice on all links to a host, up or not. The body must fit into a datagram of the smallest MTU.
func (h *Handle) Notify(to NodeID, body []byte) {
	n := h.byID[to]
	if n == nil || h.closed {
		return
	}
	for _, l := range n.links {
		if l != nil {
			h.sendNotice(l.local, l.addr, body)
		}
	}
}

func (h *Handle) sendNotice(lo *local, to *net.Addr, body []byte) {
	if h.crypt.active == nil || body == nil {
		return
	}
	p := make([]byte, packet.ProbeLen, packet.ProbeLen+len(body))
	packet.PutProbe(p, uint16(h.set.Node), lo.id, noticeField)
	lo.batch.NewRun()
	lo.batch.Frame(h.crypt.active.Seal(nil, append(p, body...)))
	lo.batch.To(to)
	h.flush()
}

// takeNotice reports whether a probe is a notice.
func (h *Handle) takeNotice(p []byte) bool {
	_, field, _ := packet.ParseProbe(p)
	if field != noticeField || len(p) == packet.ProbeLen || p[packet.ProbeLen] == 0 {
		return false
	}
	if h.notices.user != nil && h.crypt.active != nil {
		h.notices.user.Noticed(p[packet.ProbeLen:])
	}
	return true
}

// answerStranger responds to the ping of a node that has no such address in the nodelist.
func (h *Handle) answerStranger(lo *local, p []byte, from netip.AddrPort) {
	if t, _, _ := packet.Parse(p); t != packet.Ping || h.notices.user == nil || h.in.now.Before(h.notices.answerAt) {
		return
	}
	h.notices.answerAt = h.in.now.Add(answerInterval)
	h.sendNotice(lo, net.NewAddr(from, uint32(lo.state.Index)), h.notices.user.Notice())
}
