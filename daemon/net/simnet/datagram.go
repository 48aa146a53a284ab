package simnet

import (
	"net/netip"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/net"
)

// datagram is one copy under way.
type datagram struct {
	net      *Network
	dir      *direction
	source   *socket
	to       *iface
	dest     netip.AddrPort // as the sender wrote it: a group, too
	data     []byte
	arriveFn func()
}

// carry decides what becomes of a datagram on its way to an interface. left is when it has left the sender.
func (n *Network) carry(s *socket, to *iface, dest netip.AddrPort, data []byte, left clock.Instant) {
	d := s.iface.way(to)
	if n.tap != nil {
		n.tap(d.way, data)
	}
	if !n.passes(d) || n.drop != nil && n.drop(d.way, data) {
		return
	}
	c := d.conditions
	if c == nil {
		c = &n.usual
	}
	if c.MTU > 0 && s.opts.Whole && packetSize(data, dest.Addr()) > c.MTU {
		n.answer(s, d, net.Fault{To: dest, Err: unix.EMSGSIZE, MTU: c.MTU, Remote: true})
		return
	}
	left, ok := to.port.pass(left, packetSize(data, dest.Addr()))
	if !ok {
		return
	}
	if n.distance != nil {
		left = left.Add(n.distance(d.way))
	}
	copies := 1
	if n.chance(c.Loss) {
		copies = 0
	}
	if n.chance(c.Duplicate) {
		copies++
	}
	for range copies {
		at := left.Add(c.Delay + n.upTo(c.Jitter))
		if n.chance(c.Reorder) {
			at = at.Add(n.upTo(c.ReorderBy))
		} else {
			at = max(at, d.last)
			d.last = at
		}
		g := n.datagram()
		g.dir, g.source, g.to, g.dest, g.data = d, s, to, dest, append(n.buffer(), data...)
		n.world.Do(at.Sub(n.world.Now()), g.arriveFn)
	}
}

// arrive ends the way of a datagram. It looks at the way again: a cut also stops datagrams that are under way.
func (g *datagram) arrive() {
	n, data := g.net, g.data
	source, to, dest, dir := g.source, g.to, g.dest, g.dir
	g.data, g.source = nil, nil
	n.idle = append(n.idle, g)
	if to.up && n.passes(dir) {
		found := false
		for _, s := range to.host.sockets {
			if s.takes(to, dest) {
				found = true
				s.push(data, source.local)
			}
		}
		if !found && !isGroup(dest.Addr()) {
			n.answer(source, dir, net.Fault{To: dest, Err: unix.ECONNREFUSED, Remote: true})
		}
	}
	n.free = append(n.free, data)
}

// answer tells a sender why a datagram has not arrived, if the way back is open.
func (n *Network) answer(s *socket, d *direction, f net.Fault) {
	if !n.answers || s.opts.Fault == nil {
		return
	}
	back := n.direction(Way{d.way.Link, d.way.To, d.way.From})
	c := back.conditions
	if c == nil {
		c = &n.usual
	}
	n.world.Do(c.Delay, func() {
		if n.passes(back) && s.iface.up {
			s.tell(f)
		}
	})
}

// packetSize is the size of the IP packet that a datagram makes.
func packetSize(data []byte, to netip.Addr) int {
	if to.Is4() {
		return len(data) + 28
	}
	return len(data) + 48
}

func (n *Network) datagram() *datagram {
	if k := len(n.idle); k > 0 {
		g := n.idle[k-1]
		n.idle = n.idle[:k-1]
		return g
	}
	g := &datagram{net: n}
	g.arriveFn = g.arrive
	return g
}

func (n *Network) buffer() []byte {
	if k := len(n.free); k > 0 {
		b := n.free[k-1]
		n.free = n.free[:k-1]
		return b[:0]
	}
	return make([]byte, 0, 2048)
}
