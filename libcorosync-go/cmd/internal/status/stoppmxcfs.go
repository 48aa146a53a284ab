package status

import "slices"

// pmxcfsGroup replicates /etc/pve on Proxmox VE.
const pmxcfsGroup = "pve_dcdb_v1\x00"

// predictPmxcfs refuses to take a current copy of /etc/pve away while a remaining member has an outdated one. pmxcfs
// reconnects several seconds after a restart, and the node's vote counts before that.
func (c *Cluster) predictPmxcfs(v *StopVerdict, stay []*Node) {
	i := slices.IndexFunc(c.Groups, func(g Group) bool { return g.Name == pmxcfsGroup })
	connected := func(id uint32) bool {
		return i >= 0 && slices.ContainsFunc(c.Groups[i].Members, func(m Member) bool { return m.Node == id })
	}
	if !slices.ContainsFunc(v.Nodes, connected) {
		return
	}
	for _, n := range stay {
		if !connected(n.ID) {
			v.refuse(riskData, "pmxcfs is not connected on %s, so changes to /etc/pve could be lost. Wait, or check pve-cluster there.", c.names([]uint32{n.ID}))
		}
	}
}
