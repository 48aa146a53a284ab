package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// mergeLimit is how long nodes that all respond may take to become one synchronized ring.
const mergeLimit = 5 * time.Second

// An outage is a period in which a node is down, or cut off from the majority.
type outage struct {
	faults.Span
	life int // of the daemon at its start
}

func (r *largeRun) startOutage(h *host) {
	r.outages[uint32(h.id)] = &outage{faults.Span{From: r.elapsed(), To: contract.Never}, h.life}
}

// endOutage forgets an outage of the network that is too short for any timeout. The timers count from the last visit of the token.
func (r *largeRun) endOutage(h *host) {
	r.outages[uint32(h.id)].To = r.elapsed()
	for id, o := range r.outages {
		if o.life != r.hosts[id-1].life || o.Length() >= r.Plan.scenario().TokenTimeout()*4/5 || r.Plan.SilenceMs > 0 {
			return
		}
	}
	clear(r.outages)
}

// stallLimit is that of package contract, and the rotations of a membership change, which take seconds in the largest rings.
func (p *Plan) stallLimit() time.Duration {
	const rotations = 60
	return p.scenario().StallLimit() + rotations*time.Duration(p.Nodes)*p.Calm.Delay
}

// rings describes the cluster by the sizes of its rings. The states of all nodes would fill pages.
func (r *largeRun) rings() string {
	nodes := map[string]int{}
	for _, h := range r.hosts {
		if p := h.proc; p == nil || p.spy == nil {
			nodes["down"]++
		} else {
			nodes[fmt.Sprintf("in state %d with %d members", p.node.Driver().State(), len(p.spy.nodes))]++
		}
	}
	var parts []string
	for _, state := range sortedKeys(nodes) {
		parts = append(parts, fmt.Sprint(nodes[state], " ", state))
	}
	return strings.Join(parts, ", ")
}

// expectOneRing waits until the token has visited all nodes in one ring.
func (r *largeRun) expectOneRing(limit time.Duration, cause string) {
	from := r.world.Now()
	whole := func() bool { return r.formed() && r.turns(from) }
	if !r.runUntil(limit, whole) && !r.stormed {
		then := r.rings()
		r.runUntil(r.bound(), whole)
		r.violate("slow-merge", "one ring needs %v after %s; after %v: %s", r.world.Now().Sub(from), cause, limit, then)
	}
}

// expectRingOf waits until the given nodes are quorate in a ring of their own.
func (r *largeRun) expectRingOf(nodes []int) {
	lagging := func(id int) bool {
		h := r.hosts[id-1]
		return !h.serves() || h.proc.watcher == nil || !h.proc.watcher.last.Quorate || len(h.proc.watcher.last.View) != len(nodes)
	}
	if !r.runUntil(r.Plan.stallLimit(), func() bool { return !slices.ContainsFunc(nodes, lagging) }) && !r.stormed {
		r.violate("long-stall", "%d nodes have no ring %v after the loss of the others: %s", len(nodes), r.Plan.stallLimit(), r.rings())
	}
}

// judgeEvictions permits a node to lose a member only if one of the two had an outage while their ring existed.
func (r *largeRun) judgeEvictions() {
	r.applies(checkEvictions)
	for _, life := range r.lives {
		var ring history.Step
		for _, step := range life.Steps {
			switch step.Kind {
			case history.LifeRegular:
				ring = step
			case history.LifeTransitional:
				from, to := time.Duration(ring.Time)*time.Microsecond, time.Duration(step.Time)*time.Microsecond
				away := func(id uint32) bool { o := r.outages[id]; return o != nil && o.From <= to && from <= o.To }
				lost := slices.DeleteFunc(slices.Clone(ring.Nodes), func(id uint32) bool { return away(id) || slices.Contains(step.Nodes, id) })
				if len(lost) > 0 && !away(life.Node) {
					r.violate("healthy-evicted", "at %v node %d loses %v from its ring of %d", to, life.Node, lost, len(ring.Nodes))
					return
				}
			}
		}
	}
}

// judgeClients applies the client models. No node without an outage may be reset, or wait longer than one failure takes.
func (r *largeRun) judgeClients(run clients.Run) {
	var healthy []int
	for i, k := range r.traffic {
		if run.Traces = append(run.Traces, k.finishTrace()); r.outages[uint32(i+1)] == nil {
			healthy = append(healthy, i+1)
		}
	}
	score, limit := run.Score(healthy), r.Plan.stallLimit()+r.Plan.Traffic.Interval
	r.log(nil, "score", "%v", score)
	if r.applies(checkCommits, exemption{len(r.hosts) > ipcmsg.CPGMembersMax, "the clients do not fit into one process group"}) {
		if score.Lost > 0 {
			r.violate("lost-commit", "%d commits are lost, apart from the token's last pass", score.Lost)
		}
		if !score.Owners.Empty() {
			r.violate("two-owners", "nodes %v remain owners after a takeover", score.Owners)
		}
	}
	if !r.applies(checkAvailability) {
		return
	}
	if score.Longest > limit {
		r.violate("long-stall", "a healthy node waits for %v, more than %v", score.Longest, limit)
	}
	resets := score.Resets.Among(clients.SetOf(healthy...))
	if !resets.Proxmox.Empty() && limit >= clients.ProxmoxTimeout && (r.Name == eventRack || r.Name == eventSwitch) {
		r.faults["score: timeouts exceed Proxmox's watchdog"]++
		resets.Proxmox = clients.Set{}
	}
	if resets.Count() > 0 {
		r.violate("healthy-reset", "%v", clients.Score{Resets: resets, Gaps: score.Gaps})
	}
}
