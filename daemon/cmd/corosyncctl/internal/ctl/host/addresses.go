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

// candidate is an address that can serve a cluster.
type candidate struct {
	netip.Prefix
	link, rank int
}

// candidates ranks the addresses: those of the node's name, those on an interface with a default route, static ones, and those
// with a subnet, which a floating address often lacks. Among equals, IPv4 precedes IPv6, and older addresses precede newer ones.
func candidates(name string) (list []candidate, err error) {
	all, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	if err != nil {
		return nil, fmt.Errorf("list the addresses of this node: %w", err)
	}
	var named []netip.Addr
	if all = slices.DeleteFunc(all, unsuitable); len(all) > 1 {
		named, _ = config.OS{}.Resolve(name) // most names have no useful address
	}
	for i := range all {
		a := &all[i]
		bits, size := a.Mask.Size()
		c := candidate{Prefix: netip.PrefixFrom(addrOf(a.IP), bits), link: a.LinkIndex}
		isNamed := slices.ContainsFunc(named, func(n netip.Addr) bool { return n.Unmap() == c.Addr() })
		for _, merit := range []bool{isNamed, hasDefaultRoute(a.LinkIndex), c.Addr().Is4() || a.Flags&unix.IFA_F_PERMANENT != 0, bits < size} {
			if c.rank *= 2; merit {
				c.rank++
			}
		}
		at := len(list)
		for at > 0 && c.Addr().Is6() && list[at-1].Addr().Is6() && list[at-1].link == c.link { // the kernel lists the newest first
			at--
		}
		list = slices.Insert(list, at, c)
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Or(b.rank-a.rank, a.Addr().BitLen()-b.Addr().BitLen()) })
	return list, nil
}

// Addresses returns the addresses that can serve a cluster, best first.
func Addresses(name string) (addrs []netip.Addr, err error) {
	list, err := candidates(name)
	for _, c := range list {
		addrs = append(addrs, c.Addr())
	}
	return addrs, err
}

// Best returns the best of the addresses that match. There are several if nothing tells them apart.
func Best(name string, matches func(address netip.Prefix, link int) bool) (addrs []netip.Addr) {
	list, _ := candidates(name) // the caller reports that there is none
	list = slices.DeleteFunc(list, func(c candidate) bool { return !matches(c.Prefix, c.link) })
	for _, c := range list {
		if c.rank == list[0].rank && c.Addr().Is4() == list[0].Addr().Is4() {
			addrs = append(addrs, c.Addr())
		}
	}
	return addrs
}

// unsuitable excludes floating IPv4 and temporary IPv6 addresses, both of which the kernel marks as secondary.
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

// Sources returns the addresses for a link to a peer, as Best does. With IPv6, the route gives only the subnet, because the
// kernel prefers a temporary address, or else the newest one.
func Sources(name string, peer netip.Addr) []netip.Addr {
	routes, err := netlink.RouteGet(peer.AsSlice())
	if err != nil || len(routes) == 0 || routes[0].Src == nil {
		return nil
	}
	source := addrOf(routes[0].Src)
	if source.Is4() || !source.IsGlobalUnicast() {
		return []netip.Addr{source}
	}
	return Best(name, func(address netip.Prefix, _ int) bool { return address.Contains(source) })
}

// Temporary reports whether an address of this node is one of IPv6 privacy extensions.
func Temporary(addr netip.Addr) bool {
	all, _ := netlink.AddrList(nil, netlink.FAMILY_V6) // an interrupted dump is still useful
	return slices.ContainsFunc(all, func(a netlink.Addr) bool { return addrOf(a.IP) == addr && a.Flags&unix.IFA_F_TEMPORARY != 0 })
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
