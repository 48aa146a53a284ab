package config

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// RepairNodelist restores the nodelist keys that a refused reload has deleted in release 06049e7, and
// reports whether the map was damaged in that way. It uses the running configuration, never the file.
// Deleted keys of other sections return with the next successful reload.
func (c *Config) RepairNodelist(m *icmap.Map) bool {
	const localPos = "nodelist.local_node_pos"
	status, _ := m.GetInt32(keyReloadStatus)
	listed := slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Pos == c.LocalNo && n.NodeID == c.NodeID })
	if status != statusInvalid || m.Has(localPos) || !listed {
		return false
	}
	_ = m.SetUint32(localPos, uint32(c.LocalNo))
	for _, n := range c.Nodes {
		prefix := fmt.Sprintf("nodelist.node.%d.", n.Pos)
		if n.NodeID != 0 {
			_ = m.SetUint32(prefix+"nodeid", n.NodeID)
		}
		if n.Votes != 1 {
			_ = m.SetUint32(prefix+"quorum_votes", n.Votes)
		}
		if n.Name != "" {
			_ = m.SetString(prefix+"name", n.Name)
		}
		for link, addr := range n.Addrs {
			if addr != "" {
				_ = m.SetString(fmt.Sprintf("%sring%d_addr", prefix, link), addr)
			}
		}
	}
	return true
}
