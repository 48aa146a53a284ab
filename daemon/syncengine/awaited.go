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

// WithoutView returns the members that have not announced the view service. It returns none during a synchronization,
// because announcements may still arrive.
func (r *Runner) WithoutView() (nodes []totem.NodeID) {
	for _, p := range r.m.processors {
		if !p.view && !r.m.running {
			nodes = append(nodes, p.id)
		}
	}
	return nodes
}
