package simnet

import (
	"net/netip"
	"slices"

	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net"
)

// DefaultMTU is that of an interface until [Host.SetMTU].
const DefaultMTU = 1500

// Host is a machine: an interface in each link, and the sockets of its processes.
type Host struct {
	net      *Network
	id       ID
	number   int      // in Network.hosts
	ifaces   []*iface // by link
	sockets  []*socket
	monitors []*monitor

	neighbours    map[netip.Addr]*iface // see Attract
	dropSegmented func(segments [][]byte) bool
}

// iface is an interface.
type iface struct {
	host   *Host
	link   int
	prefix netip.Prefix // address and network
	mtu    int
	up     bool
	ways   []*direction // to the hosts, by their number; nil until the first datagram

	transmit, port fifo
}

// AddHost adds a machine. It has the first address on link 0, the next one on link 1, and so on.
func (n *Network) AddHost(id ID, addrs ...netip.Prefix) *Host {
	h := &Host{net: n, id: id, number: len(n.hosts)}
	for link, a := range addrs {
		i := &iface{host: h, link: link, prefix: a, mtu: DefaultMTU, up: true}
		h.ifaces = append(h.ifaces, i)
		n.addrs[a.Addr()] = i
	}
	n.hosts = append(n.hosts, h)
	return h
}

// SetInterface takes the interface in a link, or in all, down or up.
func (h *Host) SetInterface(link int, up bool) {
	h.change(link, func(i *iface) bool {
		same := i.up == up
		i.up = up
		return !same
	})
}

// SetMTU changes the MTU of the interface in a link, or in all.
func (h *Host) SetMTU(link, mtu int) {
	h.change(link, func(i *iface) bool {
		same := i.mtu == mtu
		i.mtu = mtu
		return !same
	})
}

// change changes interfaces and tells those who watch them.
func (h *Host) change(link int, fn func(*iface) bool) {
	for _, i := range h.ifaces {
		if link != AllLinks && link != i.link || !fn(i) {
			continue
		}
		for _, m := range h.monitors {
			if m.iface == i {
				m.proc.loop.Next(m.tell)
			}
		}
	}
}

func (i *iface) state() net.State {
	return net.State{Up: i.up, Addr: i.prefix.Addr(), Index: i.link + 1, MTU: i.mtu}
}

// way returns the direction to another interface of the link.
func (i *iface) way(to *iface) *direction {
	n := i.host.net
	at := to.host.number
	for len(i.ways) <= at {
		i.ways = append(i.ways, nil)
	}
	if i.ways[at] == nil {
		i.ways[at] = n.direction(Way{i.link, i.host.id, to.host.id})
	}
	return i.ways[at]
}

// Process is the network as one process has it. It implements net.Network.
type Process struct {
	host *Host
	loop *simloop.Node
	from *Process // whose sockets it takes over; nil: nobody's
}

var _ net.Network = (*Process)(nil)

// Process returns the network of a new process.
func (h *Host) Process(loop *simloop.Node) *Process { return &Process{host: h, loop: loop} }

// Successor returns the network of a process that takes over the sockets of this one, with all that waits there, as it opens its own.
func (p *Process) Successor(loop *simloop.Node) *Process {
	return &Process{host: p.host, loop: loop, from: p}
}

// Close closes all that the process has opened, as its death does.
func (p *Process) Close() {
	for _, s := range slices.Clone(p.host.sockets) {
		if s.proc == p {
			s.Close()
		}
	}
	for _, m := range slices.Clone(p.host.monitors) {
		if m.proc == p {
			m.Close()
		}
	}
}

// monitor implements net.Monitor.
type monitor struct {
	proc   *Process
	iface  *iface
	report func(net.State)
	closed bool
}

// Watch reports the changes of an interface.
func (p *Process) Watch(bind netip.Addr, report func(net.State)) (net.Monitor, net.State, error) {
	m := &monitor{proc: p, report: report}
	for _, i := range p.host.ifaces {
		if a := i.prefix.Addr(); a == bind || m.iface == nil && i.prefix.Contains(bind) {
			m.iface = i
		}
	}
	p.host.monitors = append(p.host.monitors, m)
	if m.iface == nil {
		return m, net.State{}, nil
	}
	return m, m.iface.state(), nil
}

func (m *monitor) tell() {
	if !m.closed {
		m.report(m.iface.state())
	}
}

// Check does nothing: all changes are reported.
func (m *monitor) Check() {}

// Close ends the reports.
func (m *monitor) Close() {
	m.closed = true
	h := m.proc.host
	h.monitors = slices.DeleteFunc(h.monitors, func(o *monitor) bool { return o == m })
}
