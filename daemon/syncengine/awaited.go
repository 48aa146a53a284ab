package syncengine

import "github.com/corosync-go/corosync/daemon/totem"

// Awaited returns the members that have not completed the current step of a synchronization.
func (r *Runner) Awaited() (nodes []totem.NodeID) {
	for _, p := range r.m.processors {
		if !p.received {
			nodes = append(nodes, p.id)
		}
	}
	return nodes
}
