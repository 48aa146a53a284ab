package status

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/internal/problem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ephemeralServices hold only the state of connected clients.
var ephemeralServices = []string{"openais_amf", "openais_clm", "openais_lck", "openais_tmr"}

// serviceStates returns the state of each service that the node has loaded.
func (n *Node) serviceStates() map[string]string {
	states := map[string]string{}
	for key, state := range n.keys {
		name, isService := strings.CutPrefix(key, "runtime.components.")
		if name, ok := strings.CutSuffix(name, ".state"); isService && ok {
			states[name] = state
		}
	}
	return states
}

// hasCopy reports whether the node's process of a service has the whole state. A program that reports neither number is taken to.
func (n *Node) hasCopy(service string) bool {
	return n.keys[componentPrefix+service+".serving"] != "0" && n.keys[componentPrefix+service+".complete"] != "0"
}

func (n *Node) receives(service string) bool {
	return !n.hasCopy(service) && number(n.keys[componentPrefix+service+".received"]) > 0
}

func (c *Cluster) predictServices(v *StopVerdict, stay []*Node) {
	hosts := map[string][]*Node{}
	for _, n := range c.Nodes {
		for name, state := range n.serviceStates() {
			if state == "running" && n.Member {
				hosts[name] = append(hosts[name], n)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(hosts)) {
		all := hosts[name]
		if slices.Contains(ephemeralServices, name) || name == c.key("quorum.provider") ||
			!slices.ContainsFunc(all, func(n *Node) bool { return !slices.Contains(stay, n) }) {
			continue
		}
		serving := slices.DeleteFunc(slices.Clone(all), func(n *Node) bool {
			return !slices.Contains(stay, n) || n.keys[strings.Replace(problem.Pattern, "*", name, 1)] != "" || !n.hasCopy(name)
		})
		receiver := slices.IndexFunc(stay, func(n *Node) bool { return n.receives(name) })
		switch voters := c.voters(name, all); {
		case (len(serving) == 0 || 2*len(serving) < voters) && receiver >= 0:
			v.refuse(riskData, "%s has no complete copy of %s yet. Wait for the transfer, or free space if its disk is full.", c.name(stay[receiver].ID), name)
		case len(serving) == 0 && all[0].keys["service."+name+".durable"] == "yes":
			v.refuse(riskData, "No other node serves %s. Its state would stay on disk, but be unavailable.", name)
		case len(serving) == 0:
			v.refuse(riskData, "No other node serves %s, so its state would be lost.", name)
		case 2*len(serving) < voters:
			v.refuse(riskData, "Service %s would lose more than half of its %d replicas at once, and wait for them.", name, voters)
		default:
			v.note("Service %s keeps %d of %d replicas.", name, len(serving), len(all))
			if 2*len(serving) == voters && len(all)-len(serving) > 1 {
				v.note("Stop the nodes one after another. If one leaves during the membership change for another, %s waits for them.", name)
			}
		}
	}
}

// predictSilent refuses while a service has no copy on the remaining nodes, and a member that goes has not said what it has.
// A large transfer can delay its answer.
func (c *Cluster) predictSilent(v *StopVerdict, stay []*Node) {
	silent := slices.IndexFunc(c.Nodes, func(n *Node) bool { return n.Member && !n.Answers && !slices.Contains(stay, n) })
	if silent < 0 {
		return
	}
	copies := map[string]bool{}
	for _, n := range stay {
		for name, state := range n.serviceStates() {
			if !slices.Contains(ephemeralServices, name) {
				copies[name] = copies[name] || state == "running" && n.hasCopy(name)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(copies)) {
		if !copies[name] {
			v.refuse(riskData, "The other nodes have no complete copy of %s, and %s does not respond.", printable(name), c.name(c.Nodes[silent].ID))
		}
	}
}

// voters estimates the voters of a service. A durable one keeps those whose process has failed, or whose node is down. The
// latter matter only with the former, because the prediction of the quorum covers them otherwise.
func (c *Cluster) voters(service string, running []*Node) int {
	failed, down := 0, 0
	for _, n := range c.Nodes {
		if _, loaded := n.keys["runtime.components."+service+".state"]; !n.Member {
			down++
		} else if loaded && !slices.Contains(running, n) {
			failed++
		}
	}
	if failed == 0 || running[0].keys["service."+service+".durable"] != "yes" {
		return len(running)
	}
	return len(running) + failed + down
}

// predictWaits refuses to remove an absent node while no member has the state of a service, which would then go on without it.
func (c *Cluster) predictWaits(v *StopVerdict) {
	var names []string
	for i := range c.Components {
		if x := &c.Components[i]; x.Durable != nil && !slices.Contains(ephemeralServices, x.Name) && !slices.Contains(names, x.Name) {
			names = append(names, x.Name)
		}
	}
	for _, name := range names {
		if len(c.nodesWith(name, func(x *Component) bool { return x.Durable != nil && c.Node(x.Node).hasCopy(name) })) == 0 {
			v.refuse(riskData, "No member serves %s, so its latest changes may be only on %s.", printable(name), c.names(v.Nodes))
		}
	}
}

// predictLocks refuses to end a lock that no remaining node is waiting to take over.
func (c *Cluster) predictLocks(v *StopVerdict, stay []*Node) {
	stays := func(w Want) bool { return slices.Contains(stay, c.Node(w.Node)) }
	for _, l := range c.Services.Locks {
		holder := slices.IndexFunc(l.Held, func(w Want) bool { return slices.Contains(v.Nodes, w.Node) })
		switch heir := slices.IndexFunc(l.Waiting, stays); {
		case holder < 0:
		case heir >= 0:
			v.note("The job under lock %q is killed, and %s takes the lock over.", l.Name, c.name(l.Waiting[heir].Node))
		default:
			v.refuse(riskJobs, "%s runs a job under lock %q, which would be killed. Wait for it, or stop it.", c.name(l.Held[holder].Node), l.Name)
		}
	}
}

// checkStored refuses to remove the only files of a service that is not running, such as a disabled key-value store.
func (r *runner) checkStored(ctx context.Context, c *Cluster, v *StopVerdict) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	views, err := r.source.nodes.Ask(ctx, ipcmsg.CensusKey)
	if err != nil {
		v.refuse(riskData, "The state directories could not be checked: %v.", err)
		return
	}
	var leaving, staying []string
	for i := range views {
		var census ipcmsg.Census
		_ = json.Unmarshal([]byte(views[i].Keys[ipcmsg.CensusKey]), &census) // an earlier release has none
		if slices.Contains(v.Nodes, views[i].Node) {
			leaving = append(leaving, census.Stored...)
		} else {
			staying = append(staying, census.Stored...)
		}
	}
	slices.Sort(leaving)
	for _, name := range slices.Compact(leaving) {
		if !slices.Contains(staying, name) && len(c.nodesWith(name, func(*Component) bool { return true })) == 0 {
			v.refuse(riskData, "No other member has the files of %s, which is not running. Start it on all nodes first.", printable(name))
		}
	}
}
