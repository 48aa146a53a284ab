package machine

import (
	"fmt"
	"net/netip"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

var broadcast = netip.AddrFrom4([4]byte{255, 255, 255, 255})

// setMulticast prepares a socket for a group or for broadcasts, on the interface with the given index.
func setMulticast(fd int, m *net.Multicast, index int) error {
	group := m.Group.Unmap()
	switch {
	case group == broadcast:
		if err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_BROADCAST, 1); err != nil {
			return fmt.Errorf("allow broadcasts: %w", err)
		}
		return nil
	case !group.IsMulticast():
		return fmt.Errorf("%v is not a multicast address", m.Group)
	case m.Join:
		return join(fd, group, m.Local.Unmap(), index)
	}
	return setSource(fd, group.Is4(), m, index)
}

// join makes the socket receive datagrams sent to the group.
func join(fd int, group, local netip.Addr, index int) error {
	var err error
	if group.Is4() {
		mreq := unix.IPMreqn{Multiaddr: group.As4(), Address: local.As4(), Ifindex: int32(index)}
		err = unix.SetsockoptIPMreqn(fd, unix.IPPROTO_IP, unix.IP_ADD_MEMBERSHIP, &mreq)
	} else {
		mreq := unix.IPv6Mreq{Multiaddr: group.As16(), Interface: uint32(index)}
		err = unix.SetsockoptIPv6Mreq(fd, unix.IPPROTO_IPV6, unix.IPV6_JOIN_GROUP, &mreq)
	}
	if err != nil {
		return fmt.Errorf("join %v: %w", group, err)
	}
	return nil
}

// setSource says where multicasts leave, how far they go, and that they do not come back.
func setSource(fd int, v4 bool, m *net.Multicast, index int) error {
	var err error
	if v4 {
		mreq := unix.IPMreqn{Address: m.Local.Unmap().As4(), Ifindex: int32(index)}
		err = unix.SetsockoptIPMreqn(fd, unix.IPPROTO_IP, unix.IP_MULTICAST_IF, &mreq)
	} else {
		err = unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_IF, index)
	}
	if err != nil {
		return fmt.Errorf("set the multicast interface: %w", err)
	}
	if err = setIP(fd, v4, unix.IP_MULTICAST_LOOP, unix.IPV6_MULTICAST_LOOP, 0); err != nil {
		return fmt.Errorf("turn off multicast loop: %w", err)
	}
	if err = setIP(fd, v4, unix.IP_MULTICAST_TTL, unix.IPV6_MULTICAST_HOPS, m.TTL); err != nil {
		return fmt.Errorf("set the multicast TTL: %w", err)
	}
	return nil
}
