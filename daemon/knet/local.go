package knet

import (
	"net/netip"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/net"
)

// Those of libknet.
const (
	socketBuffer = 8 << 20
	// defaultTOS is low delay. IPv6 has no default.
	defaultTOS = 0x10
)

// openPause is the time until a socket that could not be opened is tried again.
const openPause = time.Second

// local is this node's end of a link: one address, and one socket for all hosts.
type local struct {
	handle  *Handle
	id      uint8
	set     Link
	tos     uint8
	monitor net.Monitor
	state   net.State
	socket  net.Socket // nil while the interface is down
	retry   clock.Instant
	refused bool // that the socket cannot be opened has been told
	batch   net.Batch
}

// applyLocal makes a link what the settings say.
func (h *Handle) applyLocal(id uint8) {
	set, lo := h.set.Links[id], h.locals[id]
	if lo != nil && (!set.Configured || set.Bind != lo.set.Bind || set.Exact != lo.set.Exact || set.Port != lo.set.Port || h.set.TOS != lo.tos) {
		lo.close()
		for _, n := range h.hosts {
			if l := n.links[id]; l != nil {
				h.down(l, "the link was removed")
				n.links[id] = nil
			}
		}
		h.locals[id], lo = nil, nil
	}
	if !set.Configured {
		return
	}
	if lo != nil {
		lo.set = set
		return
	}
	lo = &local{handle: h, id: id, set: set, tos: h.set.TOS}
	h.locals[id] = lo
	m, state, err := h.env.Network.Watch(set.Bind, lo.changed)
	if err != nil {
		// Without news of the interface, pings alone tell what works.
		h.log.Warningf("link: link: %d cannot monitor the interface of %v: %v", id, set.Bind, err)
		lo.state = net.State{Up: true, Addr: set.Bind.WithZone("")}
		return
	}
	lo.monitor, lo.state = m, lo.restrict(state)
	lo.logState()
}

// restrict rejects a substitute for the configured address. Peers would drop its packets, and it may be a floating IP.
func (lo *local) restrict(s net.State) net.State {
	if lo.set.Exact {
		return s.Only(lo.set.Bind)
	}
	return s
}

// logState reports an address that is not available as configured.
func (lo *local) logState() {
	switch log := lo.handle.log; {
	case lo.state.Routed:
		log.Noticef("link: link: %d no active interface has the address %v; using it through other interfaces", lo.id, lo.set.Bind)
	case !lo.state.Up:
		log.Warningf("link: link: %d no active interface has the address %v; waiting for it", lo.id, lo.set.Bind)
	}
}

// warnIfShared reports link-local links that use one interface.
func (lo *local) warnIfShared() {
	for _, other := range lo.handle.locals {
		if other == nil || other == lo || other.socket == nil || other.state.Index != lo.state.Index {
			continue
		}
		if net.Scoped(lo.state.Addr) && net.Scoped(other.state.Addr) {
			lo.handle.log.Warningf("link: links %d (%v) and %d (%v) share one interface and are not redundant; "+
				"select the interfaces with zones, as in fe80::1%%eth0", other.id, other.set.Bind, lo.id, lo.set.Bind)
		}
	}
}

// open opens the socket. If that fails it is tried again later.
func (lo *local) open() {
	h := lo.handle
	now := h.env.Turns.Now()
	if now < lo.retry {
		return
	}
	o := net.Options{
		Readable: func() { h.readable(lo) }, Fault: lo.fault,
		RecvBuffer: socketBuffer, SendBuffer: socketBuffer, Priority: net.Interactive, TOS: lo.class(),
		FreeBind: true, Whole: true, Scope: uint32(lo.state.Index),
	}
	s, err := h.env.Network.Listen(netip.AddrPortFrom(lo.state.Addr, lo.set.Port), o)
	if err != nil {
		lo.retry = now.Add(openPause)
		if !lo.refused {
			lo.refused = true
			h.log.Errorf("link: link: %d cannot be opened, retrying every second: %v", lo.id, err)
		}
		return
	}
	lo.socket, lo.retry, lo.refused = s, 0, false
	lo.warnIfShared()
}

// class is the traffic class of all packets.
func (lo *local) class() uint8 {
	if lo.tos == 0 && lo.state.Addr.Is4() {
		return defaultTOS
	}
	return lo.tos
}

func (lo *local) close() {
	if lo.monitor != nil {
		lo.monitor.Close()
		lo.monitor = nil
	}
	lo.shut()
	add(&lo.handle.sent, &lo.batch.Stats)
}

func (lo *local) shut() {
	if lo.socket != nil {
		lo.socket.Close()
		lo.socket = nil
	}
	lo.batch.Reset()
}

// changed takes news of the interface.
func (lo *local) changed(s net.State) {
	h := lo.handle
	if h.closed || h.locals[lo.id] != lo {
		return
	}
	old := lo.state
	s = lo.restrict(s)
	lo.state = s
	if s.Up != old.Up || s.Routed != old.Routed {
		lo.logState()
	}
	// Only a link-local socket is tied to an interface.
	if !s.Usable() || s.Addr != old.Addr || net.Scoped(s.Addr) && s.Index != old.Index {
		lo.shut()
		lo.retry = 0
	}
	for _, n := range h.hosts {
		if l := n.links[lo.id]; l != nil {
			// The path has probably gone with the interface. Fail over now; pings restore the link if it still works.
			if lo.socket == nil || old.Up && !s.Up && l.hasAlternative() {
				h.down(l, "the interface of "+lo.set.Bind.String()+" is down")
			}
			l.configure()
		}
	}
	h.keepWill()
	h.tick()
}

// fault takes the reason why a datagram did not arrive.
func (lo *local) fault(f net.Fault) {
	h := lo.handle
	for _, n := range h.byAddr[f.To.Addr().Unmap()] {
		l := n.links[lo.id]
		if l == nil || l.addr.Addr() != f.To.Addr().Unmap() {
			continue
		}
		n.touch()
		errno, _ := f.Err.(unix.Errno)
		if !f.Remote {
			if errno == unix.EMSGSIZE {
				l.egressMTU = f.MTU
			}
			// If the size in use fits, the refused packet was an MTU probe.
			if errno != unix.EMSGSIZE || f.MTU < l.mtu.Size() {
				l.stats.TxDataErrors++
			}
		}
		switch errno {
		case unix.EMSGSIZE:
			l.mtu.Refused(f.MTU)
			h.resized(l)
			h.wake(l)
		case unix.ECONNREFUSED:
			n.closed = h.env.Turns.Now()
			h.refused(l)
		case unix.ENETUNREACH, unix.EHOSTUNREACH, unix.ENETDOWN, unix.EHOSTDOWN, unix.ENONET:
			h.down(l, "no route to "+l.addr.Addr().String())
		}
	}
}
