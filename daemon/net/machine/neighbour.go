package machine

import (
	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/daemon/net"
)

// restartResolution deletes the unresolved neighbour entries of an interface whose carrier has returned.
//
// The kernel flushes the entries when the carrier is lost. The next packet starts ARP or neighbour discovery, whose request
// is lost too and repeated only once a second. That prolongs a short outage, and a link that flaps at a multiple of that
// period never resolves. Without CAP_NET_ADMIN the deletion fails, and the kernel's timer remains.
func restartResolution(h *netlink.Handle, s net.State) {
	family := netlink.FAMILY_V6
	if s.Addr.Is4() {
		family = netlink.FAMILY_V4
	}
	entries, _ := h.NeighList(s.Index, family) // an interrupted dump still has valid entries
	for i := range entries {
		if entries[i].State == netlink.NUD_INCOMPLETE {
			_ = h.NeighDel(&entries[i])
		}
	}
}
