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
	}
	return r.statistic("incidents.near_misses", key{family: nearMisses})
}
