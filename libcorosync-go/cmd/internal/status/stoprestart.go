package status

import (
	"context"
	"errors"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// checkRestart adds to the verdict whether its nodes could start and rejoin with the files that they have now.
func (r *runner) checkRestart(ctx context.Context, c *Cluster, v *StopVerdict) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	switch results, err := filecheck.Run(ctx, r.source.nodes, v.Nodes); {
	case errors.Is(err, cserr.Access):
		v.note("Only root can check whether the configuration files allow a restart.")
	case err != nil:
		v.refuse(riskMember, "The configuration files could not be checked: %v.", err)
	default:
		c.predictRestart(v, results)
	}
}

func (c *Cluster) predictRestart(v *StopVerdict, results map[uint32]filecheck.Result) {
	for _, id := range v.Nodes {
		name := c.names([]uint32{id})
		result, supported := results[id]
		switch n := c.Node(id); {
		case n == nil || !n.Member:
		case !supported:
			v.note("The files of %s cannot be checked from here; run corosync -t on it.", name)
		case !result.Done:
			v.refuse(riskMember, "%s did not read its configuration in time. Check its disk and its resolver, or raise --timeout.", name)
		case len(result.Obstacles) > 0:
			v.refuse(riskMember, "%s could not start again and rejoin: %s.", name, strings.TrimSuffix(strings.Join(result.Obstacles, "; "), "."))
		case len(result.Notes) > 0:
			v.note("On %s, %s.", name, strings.Join(result.Notes, "; "))
		}
	}
}
