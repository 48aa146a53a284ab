//go:build cluster

package replication

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	// longestFault is well above the 2.2 s in which the ring excludes a node.
	longestFault      = 8 * time.Second
	shortestPartition = 2 * time.Second
	// watchdogPause is long enough for the supervisor to kill a paused service.
	watchdogPause = 18 * time.Second
)

var choices = []faults.Choice{
	{Kind: fault.Partition, Weight: 12, Min: shortestPartition, Max: shortestPartition + longestFault},
	{Kind: fault.Kill, Weight: 6, Max: longestFault},
	{Kind: fault.Leave, Weight: 6, Max: longestFault},
	{Kind: fault.Pause, Weight: 6, Max: longestFault},
	{Kind: fault.PowerOff, Weight: 6, Max: longestFault},
	{Kind: fault.PauseService, Weight: 5, Max: longestFault},
	{Kind: fault.PauseService, Weight: 1, Min: watchdogPause, Max: watchdogPause},
	{Kind: fault.KillService, Weight: 6},
	{Kind: fault.Replace, Weight: 6},
	{Kind: fault.ReplaceService, Weight: 6},
	{Kind: fault.RestartOthers, Weight: 6},
	{Kind: fault.RestartAll, Weight: 6},
}

// networkChoices degrade the network while the ring may stay intact.
var networkChoices = []faults.Choice{
	{Kind: fault.Isolate, Weight: 4, Max: longestFault},
	{Kind: fault.Cut, Weight: 4, Max: longestFault},
	{Kind: fault.Disconnect, Weight: 3, Max: longestFault},
	{Kind: fault.InterfaceDown, Weight: 2, Max: longestFault},
	{Kind: fault.Loss, Weight: 3, Max: longestFault},
	{Kind: fault.Delay, Weight: 2, Max: longestFault},
	{Kind: fault.Jitter, Weight: 2, Max: longestFault},
}

// gap returns the time until the next fault. It either hits the recovery from the previous one, or leaves time for a new ring to
// form and to acknowledge writes, which later faults must not undo.
func gap(r *rand.Rand) time.Duration {
	if r.IntN(2) == 0 {
		return faults.Below(r, 2*time.Second)
	}
	return 3*time.Second + faults.Below(r, 3*time.Second)
}

// injector applies those faults of a sequence that the service must survive.
type injector struct {
	faults.Sequence
	t        *testing.T
	cluster  *netns.Cluster
	workload *register.Workload
	replicas []int
	durable  bool
	cfgtool  string
	service  string
}

func (in *injector) checkDaemons() {
	for _, n := range in.cluster.Nodes {
		if in.Healthy(n.ID) && !n.Running() {
			in.t.Fatalf("%s: the daemon has exited by itself", n.Name)
		}
	}
}

func (in *injector) possible(kind fault.Kind, n *netns.Node) bool {
	hasStarted := func() bool { _, err := n.Status(); return err == nil }
	switch kind {
	case fault.Kill, fault.PowerOff:
		return in.mayDestroy(n)
	case fault.Leave:
		return in.mayDestroy(n) && hasStarted()
	case fault.KillService, fault.PauseService: // a pause can destroy a copy too, through the watchdog
		return len(n.ServicePIDs(in.service)) > 0 && in.mayDestroy(n)
	case fault.Replace, fault.ReplaceService:
		return (kind == fault.Replace || slices.Contains(in.replicas, n.ID)) && hasStarted()
	case fault.RestartAll, fault.RestartOthers:
		return in.durable || kind == fault.RestartOthers && in.isWitness(n.ID)
	}
	return true
}

func (in *injector) start(f fault.Fault, r *rand.Rand) faults.Repair {
	n := in.cluster.Node(f.Node)
	if !in.possible(f.Kind, n) {
		return nil
	}
	if f.Kind.Shapes() {
		f.Percent, f.Delay = 5+float64(r.IntN(30)), time.Millisecond+faults.Below(r, 50*time.Millisecond)
	}
	in.t.Logf("%s: %v", time.Now().UTC().Format("15:04:05.000"), f)
	switch f.Kind {
	case fault.KillService: // the supervisor restarts it
		signalAll(n.ServicePIDs(in.service), unix.SIGKILL)
		return func() bool { return true }
	case fault.PauseService:
		signalAll(n.ServicePIDs(in.service), unix.SIGSTOP)
		return func() bool { signalAll(n.ServicePIDs(in.service), unix.SIGCONT); return true }
	case fault.Replace:
		return in.replace(n)
	case fault.ReplaceService:
		return in.replace(n, in.service)
	case fault.RestartAll:
		return in.killExcept(nil, r)
	case fault.RestartOthers:
		return in.killExcept(n, r)
	}
	repair := in.cluster.Inject(f)
	if f.Kind == fault.PowerOff && slices.Contains(in.replicas, n.ID) {
		startAgent(in.t, in.workload, n)
	}
	return repair
}

// replace runs beside later faults on other nodes. It may fail, for example without quorum, but must not lose the node's copy.
func (in *injector) replace(n *netns.Node, operands ...string) faults.Repair {
	result := make(chan string, 1)
	go func() {
		result <- fmt.Sprintln(n.TryTimeout(2*recoveryTimeout, "", slices.Concat([]string{in.cfgtool, "--replace"}, operands)...))
	}()
	return func() bool {
		done := len(result) > 0
		if done {
			in.t.Logf("%s: --replace %v: %q", n.Name, operands, <-result)
		}
		return done
	}
}

// killExcept kills daemons and services at the same moment, and restarts each node after its own delay. They form a ring while
// the survivor, if any, is unreachable.
func (in *injector) killExcept(survivor *netns.Node, r *rand.Rand) faults.Repair {
	var ids, pids []int
	for _, n := range in.cluster.Nodes {
		if n == survivor {
			continue
		}
		if !in.Healthy(n.ID) {
			return nil
		}
		ids, pids = append(ids, n.ID), append(append(pids, n.Proc().PID()), n.ServicePIDs(in.service)...)
	}
	signalAll(pids, unix.SIGKILL)
	for _, id := range ids {
		f := fault.Fault{Kind: fault.Kill, Node: id}
		in.Hold(f, faults.Below(r, longestFault/2), in.cluster.Inject(f))
	}
	if survivor != nil {
		f := fault.Fault{Kind: fault.Partition, Groups: [][]int{{survivor.ID}, ids}}
		in.Hold(f, shortestPartition+faults.Below(r, longestFault), in.cluster.Inject(f))
	}
	return func() bool { return true }
}

// mayDestroy reports whether the memory of a node may be destroyed now. In memory mode that needs a witness among the other nodes.
func (in *injector) mayDestroy(victim *netns.Node) bool {
	if in.durable || !slices.Contains(in.replicas, victim.ID) {
		return true
	}
	return slices.ContainsFunc(in.replicas, func(id int) bool { return id != victim.ID && in.isWitness(id) })
}

// isWitness reports whether a node holds all acknowledged writes. Its status alone could predate a partition, so it must also
// acknowledge a write that begins after the latest fault.
func (in *injector) isWitness(id int) bool {
	const timeout = 300 * time.Millisecond
	return slices.Contains(in.replicas, id) && in.Healthy(id) &&
		hasLine(in.workload.Status(id, timeout), "state running") && in.workload.Probe(id, timeout) == nil
}
