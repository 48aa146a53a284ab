package host

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
)

// Addresses returns the addresses that can serve a cluster, best first: those of the node's name, those on an interface
// with a default route, and then the others in the kernel's order. Within each group, IPv4 precedes IPv6.
func Addresses(name string) ([]netip.Addr, error) {
	all, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	if err != nil {
		return nil, fmt.Errorf("list the addresses of this node: %w", err)
	}
	rank := map[netip.Addr]int{}
	var usable []netip.Addr
	for _, a := range slices.DeleteFunc(all, unsuitable) {
		if usable = append(usable, addrOf(a.IP)); hasDefaultRoute(a.LinkIndex) {
			rank[addrOf(a.IP)] = 1
		}
	}
	if len(usable) > 1 {
		named, _ := config.OS{}.Resolve(name) // most names have no useful address
		for _, a := range named {
			rank[a.Unmap()] = 2
		}
	}
	slices.SortStableFunc(usable, func(a, b netip.Addr) int { return cmp.Or(rank[b]-rank[a], a.BitLen()-b.BitLen()) })
	return usable, nil
}

// unsuitable excludes floating and temporary addresses, both of which the kernel marks as secondary.
func unsuitable(a netlink.Addr) bool {
	i, err := net.InterfaceByIndex(a.LinkIndex)
	return err != nil || i.Flags&net.FlagRunning == 0 || !a.IP.IsGlobalUnicast() ||
		a.Flags&(unix.IFA_F_SECONDARY|unix.IFA_F_DEPRECATED|unix.IFA_F_TENTATIVE) != 0
}

func hasDefaultRoute(index int) bool {
	routes, _ := netlink.RouteListFiltered(netlink.FAMILY_ALL, &netlink.Route{LinkIndex: index}, netlink.RT_FILTER_OIF)
	return slices.ContainsFunc(routes, func(r netlink.Route) bool { return r.Dst == nil || r.Dst.IP.IsUnspecified() })
}

func addrOf(ip net.IP) netip.Addr {
	a, _ := netip.AddrFromSlice(ip)
	return a.Unmap()
}

// Source returns the local address that the routing table selects for a peer.
func Source(peer netip.Addr) (netip.Addr, bool) {
	routes, err := netlink.RouteGet(peer.AsSlice())
	if err != nil || len(routes) == 0 {
		return netip.Addr{}, false
	}
	return addrOf(routes[0].Src), routes[0].Src != nil
}

// Interface returns the interface that has an address, or nil.
func Interface(addr netip.Addr) *net.Interface {
	all, _ := netlink.AddrList(nil, netlink.FAMILY_ALL) // an interrupted dump is still useful
	for _, a := range all {
		if addrOf(a.IP) == addr.WithZone("") {
			i, _ := net.InterfaceByIndex(a.LinkIndex)
			return i
		}
	}
	return nil
}
