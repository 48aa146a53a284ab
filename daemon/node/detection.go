package node

import (
	"github.com/corosync-go/corosync/daemon/totem"
)

// quorumRules implements srp.Quorum. The decisions of an external provider cannot be predicted.
type quorumRules struct{ n *Node }

func (q quorumRules) Majority(nodes []totem.NodeID) bool {
	c := q.n.config
	if 2*len(nodes) <= len(c.Nodes) {
		return false
	}
	if q.n.votes != nil {
		return q.n.votes.Majority(nodes)
	}
	return c.Quorum.Provider == "" && len(c.Nodes) > 0
}

func (q quorumRules) MayWin(nodes []totem.NodeID) bool {
	return q.n.votes != nil && q.n.votes.MayWin(nodes)
}

func (q quorumRules) needsDevice(nodes []totem.NodeID) bool {
	return q.n.config.Quorum.Device != "" && q.n.votes != nil && !q.n.votes.Majority(nodes)
}

func (q quorumRules) Yields() bool {
	if q.n.votes != nil {
		return q.n.votes.Yields()
	}
	return q.n.config.Quorum.Provider == ""
}
