package node

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/internal/network/incarnation"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
)

// newIncarnation identifies this start of the daemon. After a live upgrade, the transport restores that of its predecessor.
func (n *Node) newIncarnation() incarnation.ID {
	if n.env.CRules {
		return 0
	}
	return incarnation.New(n.wall(), n.env.Turns.Now())
}

// duplicates returns Condition.Duplicates.
func (n *Node) duplicates(network transport.Inspector) map[uint32]netip.Addr {
	found := map[uint32]netip.Addr{}
	for i := range n.config.Nodes {
		id := n.config.Nodes[i].NodeID
		if from := network.Peer(totem.NodeID(id)).Duplicate; from.IsValid() {
			found[id] = from
		}
	}
	return found
}
