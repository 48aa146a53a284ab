package srp

import "github.com/corosync-go/corosync/daemon/totem"

// departedEarlier reports whether a LEAVE or crash notification predates the last ring with its sender. That node has
// restarted since. This covers the daemons whose packets carry no incarnation.
func (m *Machine) departedEarlier(leaver totem.NodeID, ringSeq uint64) bool {
	return m.cfg.uses(ruleIgnoreOldDeparture) && m.memb.has(leaver) && later(m.lastRing().ID.Seq, ringSeq)
}
