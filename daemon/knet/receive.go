package knet

import (
	"errors"
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet/compress"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/knet/reassembly"
	"github.com/corosync-go/corosync/daemon/net"
)

const (
	// inboxSize is the number of datagrams, or of groups that the kernel has joined, read at once.
	inboxSize = 32
	// maxBatches is the number of batches after which others get their turn, even if more can be read.
	maxBatches = 4
	// maxDiscard is the number of batches that Discard reads, more than fit into the socket buffer.
	maxDiscard = 64
)

// lastWords is how long a host is heard after its port was found closed. Its process has ended then, but not its guardian.
const lastWords = time.Second

// input is what is being read.
type input struct {
	box      *net.Inbox
	plain    [][]byte
	next     []bool // the packet was protected as this node will do next
	messages [][]byte
	borrowed [][]byte // those of messages that are in buffers of the pool
	discard  bool     // messages are dropped
	now      clock.Instant
}

// readable reads what waits at a socket.
func (h *Handle) readable(lo *local) {
	for range maxBatches {
		if h.read(lo) || h.closed || lo.socket == nil {
			return
		}
	}
}

// Discard drops the messages that have arrived. Called from Handler.Receive, it may overwrite those of that call.
func (h *Handle) Discard() {
	h.in.discard = true
	for _, lo := range h.locals {
		for range maxDiscard {
			if lo == nil || lo.socket == nil || h.read(lo) {
				break
			}
		}
	}
	h.in.discard = false
}

// read takes one batch of datagrams. Pings are answered before messages are handed over.
func (h *Handle) read(lo *local) (empty bool) {
	in := &h.in
	in.box.Begin()
	empty = lo.socket.Receive(in.box)
	frames, from := in.box.Frames(), in.box.From()
	if len(frames) == 0 {
		return empty
	}
	h.process(lo, frames, from)
	return empty
}

// process takes datagrams, and hands over the messages that are complete with them.
func (h *Handle) process(lo *local, frames [][]byte, from []netip.AddrPort) {
	in := &h.in
	in.now = h.env.Turns.Now()
	if cap(in.plain) < len(frames) {
		in.plain, in.next = make([][]byte, len(frames)+inboxSize), make([]bool, len(frames)+inboxSize)
	}
	plain, next := in.plain[:len(frames)], in.next[:len(frames)]
	if h.crypt.active == nil && h.crypt.other == nil {
		h.crypt.open(plain, frames, next)
	} else {
		begin := time.Now()
		if h.crypt.active != nil && h.crypt.other != nil {
			h.openEither(plain, frames, next)
		} else {
			h.crypt.open(plain, frames, next)
		}
		h.stats.rxCrypt.add(time.Since(begin), len(frames))
	}
	first := len(in.messages)
	for i, p := range plain {
		if p == nil {
			h.unreadable(lo, from[i], frames[i])
			continue
		}
		if err := h.packet(lo, p, from[i].Addr(), next[i]); err != nil {
			h.dropped(lo, from[i], err)
			if errors.Is(err, errStranger) || errors.Is(err, errAddress) {
				h.answerStranger(lo, p, from[i])
			}
		}
	}
	h.flush()
	h.sendPending()
	messages, borrowed := in.messages[first:], in.borrowed
	in.borrowed = nil
	if len(messages) > 0 {
		h.handler.Receive(messages)
	}
	for i, b := range borrowed {
		h.pool.Put(b)
		borrowed[i] = nil
	}
	clear(messages)
	in.messages, in.borrowed = in.messages[:first], borrowed[:0]
}

// Reasons to drop a packet that is well formed.
var (
	errStranger    = errors.New("the sender is not in the nodelist")
	errAddress     = errors.New("the source address is not the sender's address on this link")
	errUnreachable = errors.New("no link to the sender is up yet")
)

// packet takes one packet. An error is the reason why it was dropped.
func (h *Handle) packet(lo *local, p []byte, from netip.Addr, next bool) error {
	t, id, err := packet.Parse(p)
	if err != nil {
		return err
	}
	if t == packet.Probe && h.takeNotice(p) {
		return nil
	}
	n := h.byID[NodeID(id)]
	if n == nil {
		return errStranger
	}
	if t == packet.Data {
		return h.data(lo, n, p, from, next)
	}
	// All others name their link in the same place.
	if p[6] >= packet.MaxLinks {
		return packet.ErrLink
	}
	l := n.links[p[6]]
	if l == nil || l.addr.Addr() != from {
		h.reject(n, p, from)
		return errAddress
	}
	if next || t == packet.Ping && h.crypt.phase == prepared {
		h.noteAhead(n, next)
	}
	n.touch()
	size := uint64(len(p))
	switch t {
	case packet.Ping:
		ping, err := packet.ParsePing(p)
		if err != nil {
			return err
		}
		l.stats.RxPingPackets++
		l.stats.RxPingBytes += size
		// The challenge precedes the pong, so a restarted host has responded before it can send data.
		accepted := h.accepts(n, p, from)
		if !accepted && n.runs.Duplicate(h.in.now).IsValid() {
			return nil // it must not rely on a link that drops its data
		}
		pong := h.control(n, packet.PingLen)
		packet.PutPong(pong, p, uint16(h.set.Node))
		packet.MarkPong(pong, h.env.Incarnation)
		l.stats.TxPongPackets++
		l.stats.TxPongBytes += h.sendControl(l)
		if !accepted {
			return nil
		}
		n.rx.Ping(ping.Seq, ping.Timed)
		n.learn(ping.Expands)
		n.relays = ping.Relays
		n.tunnels = ping.Tunnels || !ping.Expands // libknet sets neither
		if l.live.Seen(h.in.now) {
			h.ping(l, h.in.now, true)
		} else if h.set.Node > n.ID {
			l.live.Follow() // the two pings may have crossed
		}
	case packet.Pong:
		pong, err := packet.ParsePing(p)
		if err != nil {
			return err
		}
		if !h.acceptsPong(n, p, &pong, from) {
			return nil
		}
		l.stats.RxPongPackets++
		l.stats.RxPongBytes += size
		l.alien = false
		h.answered(l, clock.Instant(pong.Time))
		fresh := !l.live.Answered()
		if l.live.Pong(h.in.now, clock.Instant(pong.Time)) {
			h.up(l)
		} else if fresh || !l.live.Up() {
			h.wake(l)
		}
	case packet.Probe:
		l.stats.RxPMTUPackets++
		l.stats.RxPMTUBytes += size
		packet.PutReply(h.control(n, packet.ProbeLen), p, uint16(h.set.Node))
		h.sendControl(l)
	case packet.Reply:
		l.stats.RxPMTUPackets++
		l.stats.RxPMTUBytes += size
		_, size, err := packet.ParseProbe(p)
		if err != nil {
			return err
		}
		if size < probeIDsBelow && h.probeReply != nil {
			h.probeReply(n.ID, uint8(size), size&largeProbe != 0)
		}
		h.echoed(n.ID, size)
		h.tunnel.replied(n, size)
		l.mtu.Reply(int(size))
		h.resized(l)
		h.wake(l)
	}
	return nil
}

// data takes a Data, which may complete a message.
func (h *Handle) data(lo *local, n *host, p []byte, from netip.Addr, next bool) error {
	l := n.links[lo.id]
	if l == nil || l.addr.Addr() != from {
		if l = n.at(from); l == nil {
			h.reject(n, p, from)
			return errAddress
		}
	}
	if !h.accepts(n, p, from) {
		return nil
	}
	if next {
		h.noteAhead(n, true)
	}
	if !l.live.Up() && !n.reachable() {
		switch {
		case l.live.Answered() && !l.live.Damped():
			// The peer is faster: for it the link is up. One answer shows that it can hear this node.
			l.live.Force()
			h.up(l)
		case l.live.LastResort():
			l.live.Prolong(h.in.now)
		case n.via() != 0, n.closed != 0 && h.in.now.Sub(n.closed) < lastWords:
		default:
			return errUnreachable
		}
	}
	l.stats.RxDataPackets++
	l.stats.RxDataBytes += uint64(len(p))
	head, payload, err := packet.ParseData(p)
	if err != nil {
		return err
	}
	if h.crypt.active != nil {
		h.stats.RxCryptPackets++
	}
	if l != n.heard {
		h.heard(l)
	}
	message, err := n.rx.Data(h.in.now, &head, payload)
	switch {
	case errors.Is(err, reassembly.ErrFragments):
		return err
	case err != nil:
		return nil // no news
	case head.Channel != 0 && head.Channel < packet.RelayData:
		return h.tunnel.receive(n, &head, message)
	}
	borrowed := head.Fragments > 1
	if head.Compress != 0 {
		n.learn(compress.Model(head.Compress) == compress.Zstd)
		whole, err := h.expand(head.Compress, message)
		if borrowed {
			h.pool.Put(message)
		}
		if err != nil {
			return err
		}
		message, borrowed = whole, true
	}
	if borrowed {
		h.in.borrowed = append(h.in.borrowed, message)
	}
	if (!head.Relayed() || h.receiveRelayed(n, &head, message)) && !h.in.discard {
		h.in.messages = append(h.in.messages, message)
	}
	return nil
}

// at returns the first link whose other end has an address.
func (n *host) at(from netip.Addr) *link {
	for _, l := range n.links {
		if l != nil && l.addr.Addr() == from {
			return l
		}
	}
	return nil
}

// learn takes a sign that the host understands zstd.
func (n *host) learn(zstd bool) {
	if zstd && !n.zstd {
		n.zstd = true
		n.handle.routes.stale = true
	}
}
