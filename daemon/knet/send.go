package knet

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/net"
)

// Message is what one node sends to another one, or to all.
type Message struct {
	// To is the receiver; 0 means all hosts.
	To NodeID
	// Data has 1 to [packet.MaxMessage] bytes. It is not kept.
	Data []byte
	// Again says that the same message has been sent before and seems to be lost. The links that carried it are doubted.
	Again bool

	// These are set on the hops of a relayed message; see [packet.DataHeader].
	channel uint8
	peer    NodeID
}

const (
	// arenaSize is the room for the packets of one flush. It fits into the cache of a core, and holds any message with
	// the smallest fragments.
	arenaSize = 256 << 10
	// mostAround bounds what is around a fragment: header, salt, padding and hash.
	mostAround = packet.DataLen + 16 + 16 + 64
	// smallest is a fragment size that fits everywhere, whatever the encryption.
	smallest = 389
	// announce is the interval of the sequence numbers that an untimed Ping announces (SEQ_MAX / 8).
	announce = 8191
)

// routes are the links that messages to all hosts take now.
type routes struct {
	stale bool
	turn  int     // batches sent, for RoundRobin
	links []*link // ordered by host ID
	size  int     // the smallest fragment size of them
	whole int     // see Whole
	zstd  bool    // all of the hosts understand zstd
}

// output builds packets in one buffer that is used again and again.
type output struct {
	seq    uint16
	arena  []byte
	used   int
	plain  [][]byte // packets that are not yet sealed, and the room for each
	sealed [][]byte
}

// update finds the links that the next batch takes.
func (h *Handle) update() {
	r := &h.routes
	if !r.stale && h.set.Policy != RoundRobin {
		return
	}
	r.stale = false
	r.turn++
	clear(r.links)
	r.links = r.links[:0]
	h.relay.active = h.relay.active[:0]
	for _, n := range h.hosts {
		if n.via() != 0 {
			h.relay.active = append(h.relay.active, n)
			continue
		}
		r.links = h.set.Policy.carriers(r.links, n, r.turn)
	}
	r.fit()
	n := packet.DataLen + r.size
	if h.crypt.active != nil {
		n += h.crypt.active.Overhead(n)
	}
	r.whole = min(net.MaxSegments, max(net.MaxSegmentsBytes/n, 1)) * r.size
	r.whole *= max(packet.MaxMessage/r.whole, 1)
}

// fit chooses the fragment size and the compression that suit all links.
func (r *routes) fit() {
	r.size, r.zstd = packet.MaxMessage, true
	for _, l := range r.links {
		r.size = min(r.size, l.mtu.Payload())
		r.zstd = r.zstd && l.host.zstd
	}
}

// Whole returns the size of the large messages that cost least: their fragments have one size and leave together. It is that of the last
// Send, and 0 before the first.
func (h *Handle) Whole() int { return h.routes.whole }

// to returns the links to one host.
func (r *routes) to(id NodeID) []*link {
	first, _ := slices.BinarySearchFunc(r.links, id, func(l *link, id NodeID) int { return cmp.Compare(l.host.ID, id) })
	end := first
	for end < len(r.links) && r.links[end].host.ID == id {
		end++
	}
	return r.links[first:end]
}

func (r *routes) reach(id NodeID) bool { return len(r.to(id)) > 0 }

// Send sends messages. To each host they leave in the order of the slice, which its duplicate window relies on. Messages to
// hosts that cannot be reached are dropped.
//
// A message for one host behind messages for all shares their batch to that host.
func (h *Handle) Send(messages []Message) {
	for i := range messages {
		if messages[i].Again {
			h.lost(messages[i].To)
		}
	}
	h.update()
	if len(h.relay.active) > 0 {
		h.sendRelayed(messages)
	}
	h.transmit(messages)
}

// transmit sends messages on the direct links.
func (h *Handle) transmit(messages []Message) {
	if h.crypt.phase == prepared && slices.ContainsFunc(h.routes.links, func(l *link) bool { return l.host.ahead }) {
		h.sendTwice(messages)
	} else {
		h.send(messages)
	}
	h.renewWill()
}

// sendTwice sends to the hosts that have not switched to the new encryption, and then to those that have. The second round has
// numbers of its own: a host sees only one of them.
func (h *Handle) sendTwice(messages []Message) {
	r, k := &h.routes, &h.crypt
	links := r.links
	for _, ahead := range []bool{false, true} {
		r.links = nil
		for _, l := range links {
			if l.host.ahead == ahead {
				r.links = append(r.links, l)
			}
		}
		h.send(messages)
		k.active, k.other, k.turned = k.other, k.active, !k.turned
	}
	r.links = links
}

func (h *Handle) send(messages []Message) {
	r, o := &h.routes, &h.out
	for i := 0; i < len(messages); {
		if len(r.links) == 0 {
			return
		}
		h.announce()
		o.begin()
		for i < len(messages) && messages[i].To == 0 && h.fits(messages[i].Data) {
			h.encode(&messages[i])
			i++
		}
		all := len(o.plain)
		last := NodeID(0)
		if i < len(messages) && messages[i].To != 0 {
			switch {
			case !r.reach(messages[i].To):
				i++
			case h.fits(messages[i].Data):
				for last = messages[i].To; i < len(messages) && messages[i].To == last && h.fits(messages[i].Data); i++ {
					h.encode(&messages[i])
				}
			}
		}
		h.seal()
		h.address(all, last)
		h.flush()
	}
}

// fits reports whether a message can join the packets that are there.
func (h *Handle) fits(data []byte) bool {
	o := &h.out
	switch {
	case len(data) == 0 || len(data) > packet.MaxMessage:
		return true // encode drops it
	case len(o.plain) == 0:
		return true
	case o.next()%announce == 0:
		return false
	}
	return o.used+len(data)+(len(data)/h.routes.size+1)*mostAround <= len(o.arena)
}

func (o *output) begin() {
	clear(o.plain)
	clear(o.sealed)
	o.plain, o.sealed, o.used = o.plain[:0], o.sealed[:0], 0
	if o.arena == nil {
		o.arena = make([]byte, arenaSize)
	}
}

// next is the number of the next message: 0 does not exist.
func (o *output) next() uint16 {
	if o.seq == 1<<16-1 {
		return 1
	}
	return o.seq + 1
}

// encode makes the packets of a message, all of the same size but the last.
func (h *Handle) encode(m *Message) {
	data := m.Data
	if len(data) == 0 || len(data) > packet.MaxMessage {
		h.stats.refused++
		return
	}
	o, size := &h.out, h.routes.size
	if m.To == 0 {
		h.own.TxDataPackets++
		h.own.TxDataBytes += uint64(len(data))
	}
	o.seq = o.next()
	head := packet.DataHeader{Seq: o.seq, Broadcast: m.To == 0, Channel: m.channel, Peer: uint16(m.peer), Incarnation: h.env.Incarnation}
	head.Compress, data = h.compress(data)
	n := (len(data) + size - 1) / size
	head.Fragments = uint8(n)
	for i := 1; i <= n; i++ {
		part := data[:min(size, len(data))]
		data = data[len(part):]
		p := h.room(h.crypt.active, packet.DataLen+len(part))
		head.Fragment = uint8(i)
		head.Put(p, uint16(h.set.Node))
		copy(p[packet.DataLen:], part)
	}
}

// room adds a packet of n bytes to those that are not yet sealed. It lies where sealing needs no copy.
func (h *Handle) room(box *envelope.Box, n int) []byte {
	o, salt, size := &h.out, 0, n
	if box != nil {
		salt, _, _ = box.Sizes()
		size += box.Overhead(n)
	}
	slot := o.arena[o.used : o.used+size : o.used+size]
	o.used += size
	p := slot[salt : salt+n]
	o.plain = append(o.plain, p)
	o.sealed = append(o.sealed, slot[:0])
	return p
}

// address puts the sealed packets into the batches: the first all of them for every host, and those behind for the host
// last.
func (h *Handle) address(all int, last NodeID) {
	o := &h.out
	if len(o.sealed) == 0 {
		return
	}
	links := h.routes.links
	if all == 0 {
		links = h.routes.to(last)
	}
	h.count(links, all, last)
	for _, lo := range h.locals {
		if lo == nil {
			continue
		}
		begun := false
		var end *link
		for _, l := range links {
			switch {
			case l.local != lo:
			case l.host.ID == last:
				end = l
			case all > 0:
				if !begun {
					begun = true
					lo.run(o.sealed[:all])
				}
				lo.batch.To(l.addr)
			}
		}
		if end != nil {
			lo.run(o.sealed)
			lo.batch.To(end.addr)
		}
	}
}

// seal protects the packets, and counts what it costs.
func (h *Handle) seal() {
	o := &h.out
	if h.crypt.active == nil {
		seal(h.crypt.active, o.sealed, o.plain)
		return
	}
	begin := time.Now()
	seal(h.crypt.active, o.sealed, o.plain)
	h.stats.txCrypt.add(time.Since(begin), len(o.sealed))
	h.stats.TxCryptPackets += uint64(len(o.sealed))
	for i := range o.sealed {
		h.stats.TxCryptByteOverhead += uint64(len(o.sealed[i]) - len(o.plain[i]))
	}
}

func (lo *local) run(frames [][]byte) {
	lo.batch.NewRun()
	for _, f := range frames {
		lo.batch.Frame(f)
	}
}

// count adds the packets to the counters of the links that carry them.
func (h *Handle) count(links []*link, all int, last NodeID) {
	o := &h.out
	var first, total uint64
	firstFull := len(o.sealed) // the first packet that needs the whole path MTU
	for i, f := range o.sealed {
		total += uint64(len(f))
		if i < all {
			first = total
		}
		if len(o.plain[i]) == h.routes.size+packet.DataLen {
			firstFull = min(firstFull, i)
		}
	}
	for _, l := range links {
		n, bytes := all, first
		if l.host.ID == last {
			n, bytes = len(o.sealed), total
		}
		l.host.told = l.host.told || n > 0
		l.stats.TxDataPackets += uint64(n)
		l.stats.TxDataBytes += bytes
		if firstFull < n && h.routes.size == l.told {
			l.mtu.Used()
			next := l.next()
			if next < l.host.idle.next {
				l.host.touch()
			}
			h.wakeAt(next)
		}
	}
}

// announce sends the pings that go before some sequence numbers, on all links.
func (h *Handle) announce() {
	seq := h.out.next()
	if seq%announce != 0 {
		return
	}
	now := h.env.Turns.Now()
	before := h.out.seq
	h.out.seq = seq
	for _, n := range h.hosts {
		for _, l := range n.links {
			if l != nil && l.local.socket != nil {
				h.ping(l, now, false)
			}
		}
	}
	h.out.seq = before
	h.flush()
}

// flush hands all batches to the sockets, and the buffer is free again.
func (h *Handle) flush() {
	for _, lo := range h.locals {
		if lo == nil || lo.batch.Empty() {
			continue
		}
		if lo.socket == nil {
			lo.batch.Reset()
			continue
		}
		lo.socket.Send(&lo.batch)
	}
	h.out.begin()
}

// control returns the room for a packet to a host that is no Data. sendControl has to follow.
func (h *Handle) control(to *host, n int) []byte {
	if h.out.arena == nil || h.out.used+n+mostAround > len(h.out.arena) {
		h.flush()
	}
	return h.room(h.crypt.box(to), n)
}

// sendControl puts the packet of control into the batch of a link, and returns the size of the datagram. It leaves with the
// next flush.
func (h *Handle) sendControl(l *link) uint64 {
	o := &h.out
	i := len(o.plain) - 1
	seal(h.crypt.box(l.host), o.sealed[i:], o.plain[i:])
	l.local.batch.NewRun()
	l.local.batch.Frame(o.sealed[i])
	l.local.batch.To(l.addr)
	return uint64(len(o.sealed[i]))
}
