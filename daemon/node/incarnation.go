package node

import (
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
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

// vetting returns transport.Settings.Vetting. With two_node, a clone that meets the other node for a moment keeps quorum
// from then on, as its original does. An original that receives nothing sends at least twice in the time returned.
func vetting(c *config.Config) time.Duration {
	if !c.Quorum.TwoNode || len(c.Nodes) > 2 {
		return 0
	}
	return c.Totem.Token() / 2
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
