package status

import (
	"context"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/fence"
)

// checkFencing refuses while a node that may still run resources has yet to be fenced. Its removal would end the wait for
// that, and a member that stops may be the one with the device.
func (r *runner) checkFencing(ctx context.Context, c *Cluster, v *StopVerdict, forGood bool) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	memberGoes := len(c.staying(v.Nodes)) < c.members()
	if c.members() == len(c.Nodes) && !forGood {
		return
	}
	pacemaker, known := c.askPacemaker(ctx)
	service := askFencer(ctx)
	if forGood {
		c.predictResources(v, pacemaker, known)
	}
	for _, n := range c.Nodes {
		goes := slices.Contains(v.Nodes, n.ID)
		if n.Member || !goes && !memberGoes {
			continue
		}
		const advice = "Fence it, or make sure that it is off and confirm that with"
		switch name := c.name(n.ID); {
		case pacemaker.awaitsFencing(n):
			v.refuse(riskFencing, "Pacemaker is waiting for %s to be fenced, and it may still run resources. %s stonith_admin --confirm.", name, advice)
		case slices.ContainsFunc(service, func(f fence.Node) bool { return f.ID == n.ID && !f.State.Down() && (goes || f.State != fence.Unfenced) }):
			v.refuse(riskFencing, "%s has not been fenced, and may still be running. %s corosync-fence confirm.", name, advice)
		case goes && !known && !n.stopped():
			v.refuse(riskFencing, "Pacemaker cannot be asked here whether %s has been fenced. Repeat this as root on a node that runs it.", name)
		}
	}
}

// predictResources refuses to let Pacemaker forget a node on which it leaves resources running.
func (c *Cluster) predictResources(v *StopVerdict, pacemaker *pacemakerStatus, known bool) {
	for _, id := range v.Nodes {
		if names := pacemaker.abandoned(c.Node(id)); len(names) > 0 {
			v.refuse(riskFencing, "Pacemaker does not stop %s on %s, and would later start a second instance. End maintenance mode, "+
				"and move or clean up each unmanaged or failed resource.", printable(strings.Join(names, ", ")), c.name(id))
		} else if !known && c.runsPacemaker(func(m Member) bool { return m.Node == id }) {
			v.refuse(riskFencing, "Pacemaker cannot be asked here whether it will stop the resources of %s. Repeat this on a node that runs it.", c.name(id))
		}
	}
}

// askFencer returns no nodes unless the fencing service runs here.
func askFencer(ctx context.Context) []fence.Node {
	client, err := fence.Dial(ctx)
	if err != nil {
		return nil
	}
	defer func() { _ = client.Close() }()
	nodes, _ := client.Status(ctx) // it refuses without quorum, which is a risk of its own
	return nodes
}
