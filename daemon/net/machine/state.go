package machine

import (
	"errors"
	"fmt"
	stdnet "net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// dumpTries bounds the attempts to get a consistent netlink dump while interfaces or addresses are changing.
const dumpTries = 5

// linkInfo and addrInfo are the parts of the kernel's answers that choose needs.
type linkInfo struct {
	up       bool
	mtu      int
	names    []string // including alternative names
	carrier  bool
	loopback bool
	dummy    bool
}

// external reports whether the interface can lead to other hosts.
func (l linkInfo) external() bool { return l.up && !l.loopback && !l.dummy }

type addrInfo struct {
	prefix    netip.Prefix
	index     int
	tentative bool // IPv6 duplicate address detection is pending or has failed
}

// snapshot is the host's network configuration.
type snapshot struct {
	addrs []addrInfo
	links map[int]linkInfo
	// isLocal reports whether the routing table delivers an address to this host.
	isLocal func(netip.Addr) bool
}

// choose finds the address to bind: bind itself if the machine has it, else the first address in the network of bind. A
// configuration may name a network (bindnetaddr).
func (h *snapshot) choose(bind netip.Addr) net.State {
	addrs := h.inZone(bind)
	bind = bind.Unmap().WithZone("")
	if s := h.assigned(bind, addrs); s.Addr.IsValid() {
		return s
	}
	var subnet net.State
	isNetwork := false
	for _, a := range addrs {
		if a.prefix.Contains(bind) && !subnet.Up {
			subnet, isNetwork = h.assigned(a.prefix.Addr(), addrs), a.prefix.Masked().Addr() == bind
		}
	}
	switch {
	case isNetwork:
	case bind.IsLoopback() && subnet.Addr.IsValid():
		// Every address of 127/8 is there without being listed.
		subnet.Addr = bind
	case h.routed(bind):
		return net.State{Routed: true, Addr: bind}
	}
	return subnet
}

// inZone returns the addresses of the interface that the zone of bind names, or all addresses if no zone applies.
func (h *snapshot) inZone(bind netip.Addr) []addrInfo {
	zone := bind.Zone()
	if zone == "" || !net.Scoped(bind) {
		return h.addrs
	}
	for index, l := range h.links {
		if zone == strconv.Itoa(index) || slices.Contains(l.names, zone) {
			return slices.DeleteFunc(slices.Clone(h.addrs), func(a addrInfo) bool { return a.index != index })
		}
	}
	return h.addrs // upstream ignores zones, so a working configuration may have one that names no interface
}

// assigned returns the state of an address that any number of interfaces may have.
func (h *snapshot) assigned(addr netip.Addr, addrs []addrInfo) net.State {
	var s net.State
	best, largestMTU := -1, 0
	for _, a := range addrs {
		if a.prefix.Addr() != addr {
			continue
		}
		largestMTU = max(largestMTU, h.links[a.index].mtu)
		if rank := h.rank(a); rank > best || rank == best && a.index < s.Index {
			best, s = rank, net.State{Up: rank > 0, Addr: addr, Index: a.index}
		}
	}
	switch l := h.links[s.Index]; {
	case !s.Addr.IsValid():
	case net.Scoped(addr):
		s.MTU = l.mtu
	case !s.Up && h.routed(addr):
		s.Routed = true
	case !l.dummy:
		// The route to each peer selects the port, so this is only an upper bound.
		s.MTU = largestMTU
	}
	return s
}

// rank orders the interfaces that have the same address. 0 means unusable.
func (h *snapshot) rank(a addrInfo) int {
	switch l := h.links[a.index]; {
	case !l.up || a.tentative:
		return 0
	case !l.external():
		return 1
	case !l.carrier && !net.Scoped(a.prefix.Addr()): // carrier loss must not move a link-local address to another network
		return 2
	}
	return 3
}

// routed reports whether other hosts may reach addr although no interface that is up has it.
func (h *snapshot) routed(addr netip.Addr) bool {
	if net.Scoped(addr) || addr.IsLoopback() || addr.IsUnspecified() {
		return false
	}
	for _, l := range h.links {
		if l.external() {
			return h.isLocal(addr)
		}
	}
	return false
}

// look asks the kernel. With netlink.ErrDumpInterrupted, the state is based on lists that may be incomplete.
func look(h *netlink.Handle, bind netip.Addr) (s net.State, err error) {
	for range dumpTries {
		var host *snapshot
		if host, err = dump(h, bind); host == nil {
			return net.State{}, err
		}
		s = host.choose(bind)
		s.NoCarrier = s.Up && host.links[s.Index].external() && !host.links[s.Index].carrier
		if err == nil || s.Only(bind).Up {
			return s, nil
		}
	}
	return s, err
}

// dump lists the interfaces, and the addresses of the family of bind. An interrupted dump returns a snapshot and an error.
func dump(h *netlink.Handle, bind netip.Addr) (*snapshot, error) {
	family := unix.AF_INET
	if !bind.Unmap().Is4() {
		family = unix.AF_INET6
	}
	addrs, addrErr := h.AddrList(nil, family)
	if failed(addrErr) {
		return nil, fmt.Errorf("list local addresses: %w", addrErr)
	}
	links, linkErr := h.LinkList()
	if failed(linkErr) {
		return nil, fmt.Errorf("list network interfaces: %w", linkErr)
	}
	host := &snapshot{links: make(map[int]linkInfo, len(links)), isLocal: func(a netip.Addr) bool {
		routes, err := h.RouteGet(a.AsSlice())
		return err == nil && len(routes) > 0 && routes[0].Type == unix.RTN_LOCAL
	}}
	for _, a := range addrs {
		if p, ok := prefix(a.IPNet); ok {
			tentative := a.Flags&(unix.IFA_F_TENTATIVE|unix.IFA_F_OPTIMISTIC) == unix.IFA_F_TENTATIVE
			host.addrs = append(host.addrs, addrInfo{p, a.LinkIndex, tentative})
		}
	}
	for _, l := range links {
		at := l.Attrs()
		host.links[at.Index] = linkInfo{
			up: at.RawFlags&unix.IFF_UP != 0, mtu: at.MTU, names: append(at.AltNames, at.Name),
			carrier: at.RawFlags&unix.IFF_LOWER_UP != 0, loopback: at.RawFlags&unix.IFF_LOOPBACK != 0, dummy: l.Type() == "dummy",
		}
	}
	return host, errors.Join(addrErr, linkErr)
}

// failed reports whether a netlink request has returned no result at all.
func failed(err error) bool { return err != nil && !errors.Is(err, netlink.ErrDumpInterrupted) }

func prefix(n *stdnet.IPNet) (netip.Prefix, bool) {
	if n == nil {
		return netip.Prefix{}, false
	}
	a, ok := netip.AddrFromSlice(n.IP)
	if !ok {
		return netip.Prefix{}, false
	}
	ones, bits := n.Mask.Size()
	a = a.Unmap()
	if bits == 0 || ones > a.BitLen() {
		return netip.Prefix{}, false
	}
	return netip.PrefixFrom(a, ones), true
}
