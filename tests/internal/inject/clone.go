//go:build linux

package inject

import (
	"strings"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/tests/netns"
)

// startClone runs a daemon with the name and ID of original on another machine. With the same address, the two machines
// compete for the ARP entries of the others.
func (c *Cluster) startClone(clone, original *netns.Node, sameAddress bool) (disconnect func()) {
	disconnect, connect := c.carrierSwitch(clone)
	if clone.Proc() != nil { // from an earlier episode
		connect()
		return disconnect
	}
	clone.Exec("hostname", original.Name)
	if sameAddress {
		link := clone.Link("eth0")
		address := func(n *netns.Node) *netlink.Addr {
			addr, err := netlink.ParseAddr(n.IP(0) + "/16")
			c.must(err)
			return addr
		}
		c.must(clone.Netlink().AddrDel(link, address(clone)))
		c.must(clone.Netlink().AddrAdd(link, address(original)))
		c.must(clone.RouteMulticast(link))
		c.must(clone.WriteConf(c.conf()))
	} else {
		c.must(clone.WriteConf(strings.Replace(c.conf(), original.IP(0)+"\n", clone.IP(0)+"\n", 1)))
	}
	clone.Start()
	return disconnect
}
