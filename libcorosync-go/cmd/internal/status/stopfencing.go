package status

import (
	"context"
	"encoding/xml"
	"os/exec"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/fence"
)

// controllerGroups are the names under which Pacemaker's controller joins a process group.
var controllerGroups = []string{"crmd\x00", "pacemaker-controld\x00"}

// checkFencing refuses while a node that may still run resources has yet to be fenced. Its removal would end the wait for
// that, and a member that stops may be the one with the device.
func (r *runner) checkFencing(ctx context.Context, c *Cluster, v *StopVerdict) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	memberGoes := len(c.staying(v.Nodes)) < c.members()
	var pacemaker []pacemakerNode
	var service []fence.Node
	var known bool
	if c.members() < len(c.Nodes) {
		pacemaker, known = c.askPacemaker(ctx)
		service = askFencer(ctx)
	}
	for _, n := range c.Nodes {
		goes := slices.Contains(v.Nodes, n.ID)
		if n.Member || !goes && !memberGoes {
			continue
		}
		const advice = "Fence it, or make sure that it is off and confirm that with"
		switch name := c.name(n.ID); {
		case slices.ContainsFunc(pacemaker, func(p pacemakerNode) bool { return p.ID == decimal(n.ID) && p.mayRun() }):
			v.refuse(riskFencing, "Pacemaker is waiting for %s to be fenced, and it may still run resources. %s stonith_admin --confirm.", name, advice)
		case slices.ContainsFunc(service, func(f fence.Node) bool { return f.ID == n.ID && !f.State.Down() && (goes || f.State != fence.Unfenced) }):
			v.refuse(riskFencing, "%s has not been fenced, and may still be running. %s corosync-fence confirm.", name, advice)
		case goes && !known && !n.stopped():
			v.refuse(riskFencing, "Pacemaker cannot be asked here whether %s has been fenced. Repeat this as root on a node that runs it.", name)
		}
	}
}

// pacemakerNode is a node in the output of crm_mon.
type pacemakerNode struct {
	ID      string `xml:"id,attr"`
	Online  bool   `xml:"online,attr"`
	Pending bool   `xml:"pending,attr"`
	Unclean bool   `xml:"unclean,attr"`
}

// mayRun also covers the moment before Pacemaker has noticed the loss of the node.
func (p pacemakerNode) mayRun() bool { return p.Online || p.Pending || p.Unclean }

// askPacemaker returns no nodes if no member runs Pacemaker. known is false if one does, but it cannot be asked.
func (c *Cluster) askPacemaker(ctx context.Context) (nodes []pacemakerNode, known bool) {
	if !slices.ContainsFunc(c.Groups, func(g Group) bool { return slices.Contains(controllerGroups, g.Name) }) {
		return nil, true
	}
	for _, format := range []string{"--output-as=xml", "--as-xml"} { // the second is that of Pacemaker before 2.0.3
		var status struct {
			Nodes []pacemakerNode `xml:"nodes>node"`
		}
		out, err := exec.CommandContext(ctx, pacemakerTool("crm_mon"), "--one-shot", format).Output()
		if err == nil && xml.Unmarshal(out, &status) == nil && len(status.Nodes) > 0 {
			return status.Nodes, true
		}
	}
	return nil, false
}

// pacemakerTool also finds a tool for cron, whose PATH lacks /usr/sbin.
func pacemakerTool(name string) string {
	if path, err := exec.LookPath(name); err == nil {
		return path
	}
	return "/usr/sbin/" + name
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
