package status

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
)

// relayPrefix is followed by the ID of a peer. The value is the relay through which the node reaches it.
const relayPrefix = "runtime.totem.relay."

func (n *Node) relayTo(peer *Node) uint32 {
	return uint32(number(n.keys[relayPrefix+decimal(peer.ID)]))
}

// lacksDirectPath reports whether the node uses a relay to the peer, or has only links to it that are down.
func (n *Node) lacksDirectPath(peer *Node) bool {
	var configured, up bool
	for i := range n.Links {
		if l := &n.Links[i]; l.To == peer.ID {
			configured, up = true, up || l.Up
		}
	}
	return configured && !up || n.relayTo(peer) != 0
}

func directlyConnected(a, b *Node) bool { return !a.lacksDirectPath(b) && !b.lacksDirectPath(a) }

// canRelay reports whether the node is known to be able to connect two others. Of an earlier release, that is known only
// if it already does.
func (n *Node) canRelay(a, b *Node) bool {
	enabled := n.keys[filecheck.KeyRequested] != "" && n.keys["totem.knet_relay"] != "off"
	return (enabled || a.relayTo(b) == n.ID || b.relayTo(a) == n.ID) && directlyConnected(a, n) && directlyConnected(n, b)
}

// predictPaths refuses if two remaining members would have neither a direct link nor a relay.
func (c *Cluster) predictPaths(v *StopVerdict, stay []*Node) {
	for i, a := range stay {
		var lost []uint32
		for _, b := range stay[i+1:] {
			if !directlyConnected(a, b) && !slices.ContainsFunc(stay, func(n *Node) bool { return n.canRelay(a, b) }) {
				lost = append(lost, b.ID)
			}
		}
		if len(lost) > 0 {
			v.refuse(riskMember, "%s has no direct link to %s, and no relay between them would remain. Repair that path first.",
				c.names([]uint32{a.ID}), c.names(lost))
		}
	}
}
