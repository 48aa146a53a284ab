package status

import (
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/internal/problem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ServiceProblem is the reason why a loaded service on one node is not serving.
type ServiceProblem struct {
	Service    string   `json:"service"`
	Problem    string   `json:"problem"`
	WaitingFor []uint32 `json:"waiting_for"` // node IDs
}

func (n *Node) readServiceProblems() {
	for _, key := range n.sortedKeys("runtime.components.") {
		if name, ok := problem.Service(key); ok && n.keys[key] != "" {
			text := ipcmsg.WithoutAgentOutput(n.keys[key])
			n.ServiceProblems = append(n.ServiceProblems, ServiceProblem{name, text, problem.WaitingFor(text)})
		}
	}
}

func (c *Cluster) checkServices(add adder) {
	for _, n := range c.Nodes {
		for _, p := range n.ServiceProblems {
			here, service := []uint32{n.ID}, tool.Printable(p.Service)
			switch {
			case problem.Hung(p.Problem):
				add("service-hung", here, fmt.Sprintf("service %s on %s is %s", service, n.called(), tool.Printable(p.Problem)),
					"Its clients wait, and keep their locks, until the daemon's watchdog has killed it.",
					"If it happens again, check that node's log, load and disk.")
			case problem.Partitioned(p.Problem):
				add("service-waiting", here, fmt.Sprintf("service %s on %s is %s", service, n.called(), tool.Printable(p.Problem)),
					"Both sides can have quorum, and no fencing service decides between them, so the service refuses requests.",
					problem.Remedy(service, p.Problem))
			case problem.NeedsSpace(p.Problem):
				add("service-waiting", here, fmt.Sprintf("service %s is %s", service, tool.Printable(p.Problem)),
					"The current copies on disk are no majority, so the service refuses all requests but stale reads.", problem.SpaceAdvice+".")
			case len(p.WaitingFor) > 0:
				add("service-waiting", here, fmt.Sprintf("service %s is waiting for %s", service, c.names(p.WaitingFor)),
					"A missing node may have acknowledged writes that the others lack, so the service refuses requests.",
					"Start corosync and the service there. "+problem.LostAdvice+"corosync-cfgtool --force-primary "+service)
			case problem.NeedsAdministrator(p.Problem):
				add("service-waiting", here, fmt.Sprintf("service %s is %s", service, tool.Printable(p.Problem)),
					"The latest state cannot be determined, so the service refuses requests.",
					problem.Remedy(service, p.Problem))
			case problem.AwaitsFencing(p.Problem):
				add("service-problem", here, fmt.Sprintf("service %s on %s: %s", service, n.called(), tool.Printable(p.Problem)),
					"The absent nodes may still run the service, so its requests wait.", problem.FencingAdvice)
			default:
				add("service-problem", here, fmt.Sprintf("service %s on %s: %s", service, n.called(), tool.Printable(p.Problem)),
					"The service reports this itself.", "Check the corosync log on that node.")
			}
		}
	}
}
