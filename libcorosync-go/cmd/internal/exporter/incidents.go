package exporter

import (
	"errors"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// readIncidents reads what tells maintenance from failures. Only a daemon with an incident history has it.
func (r *reading) readIncidents() error {
	count, err := cmap.Get[uint64](r.ctx, r.stats, "stats.incidents.failures")
	if errors.Is(err, cserr.NotExist) {
		return nil
	} else if err != nil {
		return err
	}
	r.add(failures, float64(count))
	for _, n := range r.nodes {
		cause := ""
		if !n.member {
			if cause, err = cmap.Get[string](r.ctx, r.stats, fmt.Sprintf("stats.incidents.node%d.cause", n.id)); err != nil && !errors.Is(err, cserr.NotExist) {
				return err
			}
		}
		r.addBool(nodeStopped, ipcmsg.Planned(cause), n.label)
		if count, err = r.stalls(n.id); err != nil {
			return err
		}
		r.add(nodeStalls, float64(count), n.label)
	}
	if count, err = r.stalls(0); err != nil {
		return err
	}
	r.add(networkStalls, float64(count))
	return r.statistic("incidents.near_misses", key{family: nearMisses})
}

// stalls returns the stalls that a node has caused. Node 0 is the network.
func (r *reading) stalls(node uint32) (uint64, error) {
	count, err := cmap.Get[uint64](r.ctx, r.stats, fmt.Sprintf("stats.incidents.node%d.stalls", node))
	if errors.Is(err, cserr.NotExist) {
		return 0, nil
	}
	return count, err
}
