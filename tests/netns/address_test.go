//go:build system

package netns

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Node 1 has its address on two ports, as in a switchless mesh. The port that does not lead to node 2 goes down.
func TestAddressOnTwoPorts(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{Knet, UDPU, UDP} {
		t.Run(transport, func(t *testing.T) {
			c := newAddressLab(t, Options{Nodes: 2, Links: 2, Transport: transport})
			c.configure("ring1_addr", "#")
			c.PartitionLink(0)
			for i, n := range c.Nodes {
				c.assign(n, "eth1", n.IP(0)+"/16")
				c.must(n.Netlink().RouteAdd(&netlink.Route{
					Dst: c.addr(c.Nodes[1-i].IP(0) + "/32").IPNet, LinkIndex: n.Link("eth1").Attrs().Index, Scope: netlink.SCOPE_LINK,
				}))
				if transport == UDP { // multicast uses one port: the first that has a carrier
					c.SetLink(0, n.ID, false)
				}
			}
			ring, n := c.UpAndFormed(patience), c.Node(1)
			c.must(n.Netlink().LinkSetDown(n.Link("eth0")))
			c.requireRing(ring)
		})
	}
}

// The address of node 1 is not on the interface that carries its traffic.
func TestAddressBehindAnotherInterface(t *testing.T) {
	t.Parallel()
	const v4, v6 = "10.200.0.1/32", "fd00:200::1/128"
	loopback := func(c addressLab, n *Node, cidr string) { c.assign(n, "lo", cidr) }
	down := func(c addressLab, n *Node, cidr string) {
		c.assign(n, "eth1", cidr)
		c.must(n.Netlink().LinkSetDown(n.Link("eth1")))
	}
	localRoute := func(c addressLab, n *Node, cidr string) {
		c.must(n.Netlink().RouteAdd(&netlink.Route{
			Dst: c.addr(cidr).IPNet, LinkIndex: n.Link("lo").Attrs().Index,
			Type: unix.RTN_LOCAL, Table: unix.RT_TABLE_LOCAL, Scope: netlink.SCOPE_HOST,
		}))
	}
	for _, transport := range []string{Knet, UDPU} {
		for _, x := range []struct {
			name, cidr string
			place      func(addressLab, *Node, string)
			late       bool
		}{
			{"loopback", v4, loopback, false},
			{"down", v4, down, false},
			{"late local route", v4, localRoute, true},
			{"IPv6 local route", v6, localRoute, false},
		} {
			t.Run(transport+" "+x.name, func(t *testing.T) {
				c := newAddressLab(t, Options{Nodes: 2, Links: 2, Transport: transport, IPv6: x.cidr == v6})
				n, addr, gateway := c.Node(1), c.addr(x.cidr), nodeIP(0, 1)
				if x.cidr == v6 {
					gateway = nodeIP6(0, 1)
				}
				c.configure("ring1_addr", "#", gateway.String(), addr.IP.String())
				c.must(c.Node(2).Netlink().RouteAdd(&netlink.Route{Dst: addr.IPNet, Gw: gateway}))
				if x.late {
					c.Start()
					c.WaitRing(patience, 1)
					x.place(c, n, x.cidr)
				} else {
					x.place(c, n, x.cidr)
					c.Start()
				}
				ring := c.WaitRing(patience)
				if transport == Knet {
					n.WaitLog(`Global data MTU changed to: 14\d\d\n`, 0, patience)
				}
				c.requireRing(ring)
				if strings.Contains(n.ReadLog(), "MTU misconfiguration") {
					t.Error("false MTU warning")
				}
			})
		}
	}
}

// While the nodelist address is missing, the daemon leaves a floating IP of the same subnet alone.
func TestAddressMissing(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{Knet, UDPU, UDP} {
		t.Run(transport, func(t *testing.T) {
			c := newAddressLab(t, Options{Nodes: 2, Transport: transport})
			n := c.Node(1)
			c.must(n.Netlink().AddrDel(n.Link("eth0"), c.addr(n.IP(0)+"/16")))
			c.assign(n, "eth0", "10.77.0.99/16")
			c.Start()
			c.WaitRing(patience, 1)
			requireUnbound := func(after string) {
				if sockets := n.Exec("cat", "/proc/net/udp"); strings.Contains(sockets, fmt.Sprintf(":%04X ", 5405)) {
					t.Fatalf("a socket is bound after the %s:\n%s", after, sockets)
				}
			}
			requireUnbound("start")
			n.Exec(c.cfgtool, "-R")
			requireUnbound("reload")
			c.upgrade(n)
			requireUnbound("live upgrade")
			n.WaitLog("the address 10.77.0.1; waiting for it", 0, patience)
			c.assign(n, "eth0", n.IP(0)+"/16")
			c.WaitRing(patience)
		})
	}
}

func TestAddressFromBindnetaddr(t *testing.T) {
	t.Parallel()
	for transport, network := range map[string]string{Knet: "10.77.0.0", UDPU: "10.77.0.0", UDP: "10.77.5.5"} {
		t.Run(transport, func(t *testing.T) {
			c := newAddressLab(t, Options{
				Transport: transport, TotemText: "interface {\nbindnetaddr: " + network + "\n}\n", Quorum: []KV{{Key: "expected_votes", Value: "1"}},
			})
			c.configure("ring0_addr", "#")
			c.UpAndFormed(patience)
			if sockets := c.Node(1).Exec("cat", "/proc/net/udp"); !strings.Contains(sockets, fmt.Sprintf(":%04X ", 5405)) {
				t.Errorf("no socket is bound:\n%s", sockets)
			}
		})
	}
}

// linkLocalLab returns two nodes that have fe80::ID on both interfaces.
func linkLocalLab(t *testing.T, opt Options) addressLab {
	opt.Nodes, opt.Links, opt.IPv6, opt.Totem = 2, 2, true, []KV{{Key: "ip_version", Value: "ipv6"}}
	c := newAddressLab(t, opt)
	for _, n := range c.Nodes {
		c.assign(n, "eth0", fmt.Sprintf("fe80::%d/64", n.ID))
		c.assign(n, "eth1", fmt.Sprintf("fe80::%d/64", n.ID))
	}
	return c
}

// zones configures one link-local link for each zone suffix.
func (c addressLab) zones(suffixes ...string) {
	var pairs []string
	if len(suffixes) == 1 {
		pairs = []string{"ring1_addr", "#"}
	}
	for link, zone := range suffixes {
		for _, n := range c.Nodes {
			pairs = append(pairs, nodeIP6(link, n.ID).String(), fmt.Sprintf("fe80::%d%s", n.ID, zone))
		}
	}
	c.configure(pairs...)
}

func TestAddressZone(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{UDPU, UDP} {
		t.Run(transport, func(t *testing.T) {
			c := linkLocalLab(t, Options{Transport: transport})
			c.zones("%eth0")
			c.PartitionLink(0)
			c.Start()
			c.zonesAfterUpgrade("%eth1")
			c.requireRing(c.WaitRing(patience))
		})
	}
	t.Run("knet with one port", func(t *testing.T) {
		c := linkLocalLab(t, Options{Transport: Knet, TotemText: "interface {\nlinknumber: 1\nmcastport: 5405\n}\n"})
		c.zones("%eth0", "%eth1")
		ring := c.UpAndFormed(patience)
		c.waitLinks(2)
		c.requireRing(ring)
		c.PartitionLink(0)
		c.waitLinks(1)
		c.requireRing(ring)
	})
	t.Run("knet zone added by reload", func(t *testing.T) {
		c := linkLocalLab(t, Options{Transport: Knet})
		c.zones("", "")
		ring := c.UpAndFormed(patience)
		c.Node(1).WaitLog("share one interface", 0, patience)
		c.zones("", "%eth1")
		c.Node(1).Exec(c.cfgtool, "-R")
		c.waitLinks(2)
		c.PartitionLink(0)
		c.waitLinks(1)
		c.requireRing(ring)
	})
}

// zonesAfterUpgrade moves isolated nodes to another zone. The new daemons inherit sockets of the wrong interface.
func (c addressLab) zonesAfterUpgrade(suffix string) {
	for _, n := range c.Nodes {
		c.WaitRing(patience, n.ID)
	}
	c.zones(suffix)
	for _, n := range c.Nodes {
		n.Exec(c.cfgtool, "-R")
		n.WaitLog("changed zone", 0, patience)
		c.upgrade(n)
	}
}
