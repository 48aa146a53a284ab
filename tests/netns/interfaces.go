//go:build linux

package netns

import (
	"errors"
	"net"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Faults of a node's own network configuration, shared by several tests.

// configured logs a change to the node's network, and fails the test if err is not nil.
func (n *Node) configured(change string, err error) {
	n.c.t.Helper()
	n.c.logf("%s: %s", n.Name, change)
	if err != nil {
		n.c.t.Fatalf("%s: %s: %v", n.Name, change, err)
	}
}

func (n *Node) interfaceDown(name string) {
	n.c.t.Helper()
	n.configured(name+" down", n.Netlink().LinkSetDown(n.Link(name)))
}

func (n *Node) interfaceUp(name string) {
	n.c.t.Helper()
	n.configured(name+" up", n.Netlink().LinkSetUp(n.Link(name)))
}

// misdirect loses the node's unicast frames to a peer on network 0, by sending them to an unused hardware address.
func (n *Node) misdirect(peer *Node) {
	n.c.t.Helper()
	n.configured("misdirect frames to "+peer.Name, n.Netlink().NeighSet(n.falseNeighbour(peer)))
}

// endMisdirect undoes misdirect. The entry is already gone if the interface went down meanwhile.
func (n *Node) endMisdirect(peer *Node) {
	n.c.t.Helper()
	if err := n.Netlink().NeighDel(n.falseNeighbour(peer)); !errors.Is(err, unix.ENOENT) {
		n.configured("restore frames to "+peer.Name, err)
	}
}

func (n *Node) falseNeighbour(peer *Node) *netlink.Neigh {
	return &netlink.Neigh{
		LinkIndex: n.Link("eth0").Attrs().Index, IP: nodeIP(0, peer.ID),
		HardwareAddr: net.HardwareAddr{2, 0, 0, 0, 0xff, 0xff}, State: netlink.NUD_PERMANENT,
	}
}

// narrowQdisc limits eth0 as a fault describes, with bursts of 8 KiB.
func (n *Node) narrowQdisc(f fault.Fault) netlink.Qdisc {
	bytesPerSecond := uint64(f.BitsPerSecond / 8)
	return &netlink.Tbf{
		QdiscAttrs: netlink.QdiscAttrs{LinkIndex: n.Link("eth0").Attrs().Index, Handle: netlink.MakeHandle(1, 0), Parent: netlink.HANDLE_ROOT},
		Rate:       bytesPerSecond, Buffer: netlink.Xmittime(bytesPerSecond, 8<<10), Limit: uint32(float64(bytesPerSecond) * f.Delay.Seconds()),
	}
}
