//go:build linux

package lab

import (
	"fmt"
	"net"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"
)

// Netlink returns a NETLINK_ROUTE handle in the node's network namespace, for its links, addresses, routes, neighbours
// and qdiscs. The cluster closes the handle.
func (n *Node) Netlink() *netlink.Handle { return n.netlink }

func (n *Node) openNetlink() error {
	ns, err := netns.GetFromPid(n.init.Process.Pid)
	if err != nil {
		return fmt.Errorf("open network namespace: %w", err)
	}
	defer func() { _ = ns.Close() }()
	if n.netlink, err = netlink.NewHandleAt(ns, unix.NETLINK_ROUTE); err != nil {
		return fmt.Errorf("open netlink socket: %w", err)
	}
	return nil
}

// connect attaches the node to one network and assigns its addresses. Multicast is routed through network 0.
func (n *Node) connect(network int) error {
	name := fmt.Sprintf("eth%d", network)
	if err := addPort(n.c.port(network, n.ID), name, n.init.Process.Pid, n.c.Opt.MTU, n.c.bridge(network, "")); err != nil {
		return err
	}
	link, err := n.netlink.LinkByName(name)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	n.c.wiring.add(network, n.ID, n.c.bridge(network, ""), link)
	for _, addr := range []*netlink.Addr{
		{IPNet: &net.IPNet{IP: NodeIP(network, n.ID), Mask: net.CIDRMask(16, 32)}},
		{IPNet: &net.IPNet{IP: NodeIP6(network, n.ID), Mask: net.CIDRMask(64, 128)}, Flags: unix.IFA_F_NODAD},
	} {
		if err := n.netlink.AddrAdd(link, addr); err != nil {
			return fmt.Errorf("add %v to %s: %w", addr, name, err)
		}
	}
	if err := n.netlink.LinkSetUp(link); err != nil {
		return fmt.Errorf("set %s up: %w", name, err)
	}
	if network != 0 {
		return nil
	}
	return n.RouteMulticast(link)
}

// RouteMulticast sets the route for IPv4 multicast, which the kernel removes when the link goes down.
func (n *Node) RouteMulticast(link netlink.Link) error {
	multicast := &net.IPNet{IP: net.IPv4(224, 0, 0, 0), Mask: net.CIDRMask(4, 32)}
	if err := n.netlink.RouteReplace(&netlink.Route{LinkIndex: link.Attrs().Index, Dst: multicast, Scope: netlink.SCOPE_LINK}); err != nil {
		return fmt.Errorf("add multicast route: %w", err)
	}
	return nil
}
