package simnet

import (
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// socket implements net.Socket.
type socket struct {
	proc   *Process
	iface  *iface // nil if the host does not have the address
	local  netip.AddrPort
	opts   net.Options
	closed bool

	queue   []received
	first   int // in queue
	pending bool
	readFn  func()

	round []net.Delivery // scratch of Send
}

// received is a datagram that waits.
type received struct {
	data []byte
	from netip.AddrPort
}

var broadcast = netip.AddrFrom4([4]byte{255, 255, 255, 255})

// isGroup reports whether an address stands for several hosts of a link.
func isGroup(a netip.Addr) bool { return a.IsMulticast() || a == broadcast }

// Listen opens a socket.
func (p *Process) Listen(addr netip.AddrPort, o net.Options) (net.Socket, error) {
	s := &socket{proc: p, local: addr, opts: o}
	s.readFn = s.read
	at := addr.Addr()
	if o.Multicast != nil && o.Multicast.Join {
		at = o.Multicast.Local
	}
	for _, i := range p.host.ifaces {
		if i.prefix.Addr() == at {
			s.iface = i
		}
	}
	if s.iface == nil && !o.FreeBind {
		return nil, fmt.Errorf("bind to %v: %w", addr, unix.EADDRNOTAVAIL)
	}
	for _, t := range p.host.sockets {
		if t.local == addr && t.proc == p.from {
			s.queue, t.queue, t.first = t.queue[t.first:], nil, 0
			t.Close()
			if len(s.queue) > 0 {
				s.pending = true
				p.loop.Input(s.readFn)
			}
			break
		}
		if t.local == addr && !(o.ReuseAddr && t.opts.ReuseAddr) {
			return nil, fmt.Errorf("bind to %v: %w", addr, unix.EADDRINUSE)
		}
	}
	p.host.sockets = append(p.host.sockets, s)
	return s, nil
}

// Close closes the socket.
func (s *socket) Close() {
	if s.closed {
		return
	}
	s.closed = true
	for _, r := range s.queue[s.first:] {
		s.recycle(r)
	}
	s.queue, s.first = nil, 0
	h := s.proc.host
	h.sockets = slices.DeleteFunc(h.sockets, func(o *socket) bool { return o == s })
}

func (s *socket) recycle(r received) { s.proc.host.net.free = append(s.proc.host.net.free, r.data) }

// takes reports whether a datagram that has arrived on an interface is for this socket.
func (s *socket) takes(i *iface, dest netip.AddrPort) bool { return s.iface == i && s.local == dest }

// push puts a copy of a datagram into the queue, if there is room.
func (s *socket) push(data []byte, from netip.AddrPort) {
	n := s.proc.host.net
	if len(s.queue)-s.first >= n.queue {
		return
	}
	s.queue = append(s.queue, received{append(n.buffer(), data...), from})
	if !s.pending {
		s.pending = true
		s.proc.loop.Input(s.readFn)
	}
}

// read is a turn in which datagrams wait.
func (s *socket) read() {
	s.pending = false
	before := len(s.queue) - s.first
	if s.closed || before == 0 {
		return
	}
	if s.opts.Readable != nil {
		s.opts.Readable()
	}
	left := len(s.queue) - s.first
	if left == 0 || s.pending {
		return
	}
	s.pending = true
	if left < before {
		s.proc.loop.Input(s.readFn)
	} else {
		s.proc.loop.Next(s.readFn) // which takes time, so that who does not read does not stop it
	}
}

// Receive takes datagrams from the queue.
func (s *socket) Receive(in *net.Inbox) (empty bool) {
	in.Stats.Calls++
	for ; s.first < len(s.queue); s.first++ {
		if in.Free() == 0 {
			return false
		}
		r := s.queue[s.first]
		in.Put(r.data, r.from)
		s.recycle(r)
		s.queue[s.first] = received{}
	}
	s.queue, s.first = s.queue[:0], 0
	return true
}

// Send sends a batch. Chance is asked frame by frame, and for each frame in the order of addresses. So a run does not
// depend on the order in which a transport serves its peers.
func (s *socket) Send(b *net.Batch) {
	if !s.closed && !b.Empty() {
		b.Stats.Calls++
		s.proc.host.offload(b)
		for all := b.Deliveries(); len(all) > 0; {
			n := different(all)
			s.sendRound(b, all[:n])
			all = all[n:]
		}
	}
	b.Reset()
}

// different is the number of deliveries until a host may come again.
func different(all []net.Delivery) int {
	for n := range all {
		if isGroup(all[n].To.Addr()) {
			return max(n, 1)
		}
		for i := range n {
			if all[i].To == all[n].To {
				return n
			}
		}
	}
	return len(all)
}

// sendRound sends datagrams for different destinations.
func (s *socket) sendRound(b *net.Batch, all []net.Delivery) {
	s.round = append(s.round[:0], all...)
	slices.SortStableFunc(s.round, func(a, b net.Delivery) int { return a.To.AddrPort.Compare(b.To.AddrPort) })
	for i, more := 0, true; more; i++ {
		more = false
		for _, d := range s.round {
			if frames := b.Runs()[d.Run].Frames; i < len(frames) {
				more = true
				s.send(frames[i], d.To.AddrPort, &b.Stats)
			}
		}
	}
}

// send sends a datagram.
func (s *socket) send(data []byte, to netip.AddrPort, stats *net.SendStats) {
	n, i := s.proc.host.net, s.iface
	group := isGroup(to.Addr())
	switch {
	case i == nil || !i.up || !group && !i.prefix.Contains(to.Addr()):
		stats.Errors++
		s.later(net.Fault{To: to, Err: unix.ENETUNREACH})
		return
	case s.opts.Whole && packetSize(data, to.Addr()) > i.mtu:
		stats.Errors++
		s.later(net.Fault{To: to, Err: unix.EMSGSIZE, MTU: i.mtu})
		return
	}
	stats.Datagrams++
	stats.Bytes += uint64(len(data))
	left, ok := i.transmit.pass(n.world.Now(), packetSize(data, to.Addr()))
	if !ok {
		return
	}
	if !group {
		if dest := i.host.resolve(to.Addr()); dest != nil && dest.link == i.link {
			n.carry(s, dest, to, data, left)
		}
		return
	}
	for _, h := range n.hosts {
		if h != i.host && i.link < len(h.ifaces) {
			n.carry(s, h.ifaces[i.link], to, data, left)
		}
	}
}

// later tells a fault in the next turn.
func (s *socket) later(f net.Fault) {
	if s.opts.Fault != nil {
		s.proc.loop.Next(func() { s.fault(f) })
	}
}

// tell tells a fault that has come from the network.
func (s *socket) tell(f net.Fault) { s.proc.loop.Input(func() { s.fault(f) }) }

func (s *socket) fault(f net.Fault) {
	if !s.closed {
		s.opts.Fault(f)
	}
}
