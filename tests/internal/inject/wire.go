//go:build linux

package inject

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/netns"
)

// insertWire routes a node's link through this process: port, new bridge, TAP, shapers, TAP, the cluster's bridge.
// A TAP device has no offloads, so the shapers see the frames that a cable would carry.
func (c *Cluster) insertWire(n *netns.Node, inbound, outbound *shaper) {
	var forwarders sync.WaitGroup
	c.T().Cleanup(forwarders.Wait)

	port, err := netlink.LinkByIndex(n.Link("eth0").Attrs().ParentIndex)
	c.must(err)
	name := fmt.Sprint("wire", port.Attrs().Index)
	bridge := &netlink.Bridge{LinkAttrs: netlink.NewLinkAttrs(), MulticastSnooping: new(false)}
	bridge.Name = name
	c.must(netlink.LinkAdd(bridge))
	c.T().Cleanup(func() { _ = netlink.LinkDel(bridge) })
	c.must(netlink.LinkSetUp(bridge))
	node, network := c.openTAP(name+"a", bridge.Index), c.openTAP(name+"b", port.Attrs().MasterIndex)
	c.must(netlink.LinkSetMaster(port, bridge))

	forwarders.Go(func() { c.forward(network, node, inbound) })
	forwarders.Go(func() { c.forward(node, network, outbound) })
}

func (c *Cluster) openTAP(name string, bridge int) *os.File {
	tap := &netlink.Tuntap{LinkAttrs: netlink.NewLinkAttrs(), Mode: netlink.TUNTAP_MODE_TAP, Flags: netlink.TUNTAP_NO_PI, NonPersist: true, Queues: 1}
	tap.Name = name
	if err := unix.Access("/dev/net/tun", unix.R_OK|unix.W_OK); err != nil {
		c.T().Skipf("skip: /dev/net/tun: %v", err)
	}
	if err := netlink.LinkAdd(tap); errors.Is(err, os.ErrPermission) || errors.Is(err, unix.ENODEV) {
		c.T().Skipf("skip: no TAP devices: %v", err)
	} else {
		c.must(err)
	}
	c.T().Cleanup(func() { _ = tap.Fds[0].Close() })
	// The queue holds a window of the largest frames while this process waits for a CPU.
	c.must(errors.Join(netlink.LinkSetTxQLen(tap, 20_000), netlink.LinkSetMasterByIndex(tap, bridge), netlink.LinkSetUp(tap)))
	return tap.Fds[0]
}

// forward copies frames until the source is closed.
func (c *Cluster) forward(from, to *os.File, sh *shaper) {
	type frame struct {
		due  time.Duration
		data []byte
	}
	var queue []frame
	start, buf := time.Now(), make([]byte, 1<<16)
	for {
		size, err := from.Read(buf)
		now := time.Since(start)
		switch {
		case errors.Is(err, os.ErrClosed):
			return
		case errors.Is(err, os.ErrDeadlineExceeded):
		case err != nil:
			c.T().Errorf("wire: %v", err)
			return
		case !c.active.Load() || binary.BigEndian.Uint16(buf[12:]) == unix.ETH_P_ARP:
			// Lost ARP frames would add outages that the scenario does not describe.
			_, _ = to.Write(buf[:size])
		default:
			if due, ok := sh.arrival(now, size); ok {
				i := sort.Search(len(queue), func(i int) bool { return queue[i].due > due })
				queue = slices.Insert(queue, i, frame{due, slices.Clone(buf[:size])})
			}
		}
		for ; len(queue) > 0 && queue[0].due <= now; queue = queue[1:] {
			_, _ = to.Write(queue[0].data) // fails only during shutdown
		}
		var deadline time.Time
		if len(queue) > 0 {
			deadline = start.Add(queue[0].due)
		}
		_ = from.SetReadDeadline(deadline) // the next Read reports a closed file
	}
}
