package status

import (
	"context"
	"encoding/xml"
	"os/exec"
	"slices"
	"strings"
)

// controllerGroups are the names under which Pacemaker's controller joins a process group.
var controllerGroups = []string{"crmd\x00", "pacemaker-controld\x00"}

// pacemakerStatus is the output of crm_mon.
type pacemakerStatus struct {
	Nodes     []pacemakerNode   `xml:"nodes>node"`
	Resources pacemakerResource `xml:"resources"`
}

type pacemakerNode struct {
	ID      string `xml:"id,attr"`
	Online  bool   `xml:"online,attr"`
	Pending bool   `xml:"pending,attr"`
	Unclean bool   `xml:"unclean,attr"`
}

// pacemakerResource is a primitive, or a group, clone or bundle of them.
type pacemakerResource struct {
	ID      string              `xml:"id,attr"`
	Agent   string              `xml:"resource_agent,attr"`
	Managed bool                `xml:"managed,attr"`
	Blocked bool                `xml:"blocked,attr"`
	Nodes   []pacemakerNode     `xml:"node"`
	Parts   []pacemakerResource `xml:",any"`
}

// on returns the primitives that are active on a node. A fence device has no process there.
func (r *pacemakerResource) on(node uint32) (list []*pacemakerResource) {
	if slices.ContainsFunc(r.Nodes, func(n pacemakerNode) bool { return n.ID == decimal(node) }) && !strings.HasPrefix(r.Agent, "stonith:") {
		list = append(list, r)
	}
	for i := range r.Parts {
		list = append(list, r.Parts[i].on(node)...)
	}
	return list
}

func (s *pacemakerStatus) node(id uint32) (n pacemakerNode) {
	if i := slices.IndexFunc(s.Nodes, func(n pacemakerNode) bool { return n.ID == decimal(id) }); i >= 0 {
		return s.Nodes[i]
	}
	return n
}

// awaitsFencing reports whether an absent node may still run resources. That includes the moment before Pacemaker has noticed
// its loss. It also waits for a node on which it has never run, but one that has stopped in order has left nothing behind.
func (s *pacemakerStatus) awaitsFencing(n *Node) bool {
	p := s.node(n.ID)
	return (p.Online || p.Pending || p.Unclean) && (!n.stopped() || len(s.Resources.on(n.ID)) > 0)
}

// abandoned returns the resources that Pacemaker would not stop before it forgets a node.
func (s *pacemakerStatus) abandoned(n *Node) (names []string) {
	for _, r := range s.Resources.on(n.ID) {
		if !r.Managed || r.Blocked || n.Member && s.node(n.ID).Unclean {
			names = append(names, r.ID)
		}
	}
	return names
}

func (c *Cluster) runsPacemaker(where func(Member) bool) bool {
	return slices.ContainsFunc(c.Groups, func(g Group) bool {
		return slices.Contains(controllerGroups, g.Name) && slices.ContainsFunc(g.Members, where)
	})
}

// askPacemaker returns no nodes if no member runs Pacemaker. known is false if one does, but it cannot be asked.
func (c *Cluster) askPacemaker(ctx context.Context) (_ *pacemakerStatus, known bool) {
	if !c.runsPacemaker(func(Member) bool { return true }) {
		return &pacemakerStatus{}, true
	}
	for _, format := range []string{"--output-as=xml", "--as-xml"} { // the second is that of Pacemaker before 2.0.3
		var status pacemakerStatus
		out, err := exec.CommandContext(ctx, pacemakerTool("crm_mon"), "--one-shot", format).Output()
		if err == nil && xml.Unmarshal(out, &status) == nil && len(status.Nodes) > 0 {
			return &status, true
		}
	}
	return &pacemakerStatus{}, false
}

// pacemakerTool also finds a tool for cron, whose PATH lacks /usr/sbin.
func pacemakerTool(name string) string {
	if path, err := exec.LookPath(name); err == nil {
		return path
	}
	return "/usr/sbin/" + name
}
