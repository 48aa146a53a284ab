//go:build linux

package replication

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
)

// network stands for the network in a list of targets.
const network = 0

// injector starts random faults and repairs each after a random time. Each node, and the network, has one fault at a time.
type injector struct {
	t        *testing.T
	cluster  *netns.Cluster
	workload *register.Workload
	replicas []int
	durable  bool
	random   *rand.Rand
	cfgtool  string

	active []activeFault
	counts map[string]int
}

type activeFault struct {
	targets []int
	until   time.Time
	repair  func() (done bool)
}

// run injects faults for the given time, and leaves the last ones active.
func (in *injector) run(d time.Duration) {
	next := time.Now()
	for end := next.Add(d); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		in.repairDue(time.Now())
		if time.Now().After(next) && in.inject(faults[in.random.IntN(len(faults))]) {
			next = time.Now().Add(in.gap())
		}
	}
}

// gap returns the time until the next fault. It either hits the recovery from the previous one, or leaves time for a new ring to
// form and to acknowledge writes, which later faults must not undo.
func (in *injector) gap() time.Duration {
	if in.random.IntN(2) == 0 {
		return in.duration(2 * time.Second)
	}
	return 3*time.Second + in.duration(3*time.Second)
}

// inject reports whether the fault was possible.
func (in *injector) inject(f fault) bool {
	n := in.cluster.Nodes[in.random.IntN(len(in.cluster.Nodes))]
	if !f.start(in, n) {
		return false
	}
	in.counts[f.name]++
	in.t.Logf("%s: %s", time.Now().UTC().Format("15:04:05.000"), f.name)
	return true
}

// duration returns a random time below the limit. Short ones are more likely.
func (in *injector) duration(limit time.Duration) time.Duration {
	x := in.random.Float64()
	return time.Duration(x * x * float64(limit))
}

// hold marks the targets as faulty until repair has succeeded. The first attempt is made after d.
func (in *injector) hold(d time.Duration, repair func() bool, targets ...int) {
	in.active = append(in.active, activeFault{targets, time.Now().Add(d), repair})
}

func (in *injector) healthy(target int) bool {
	return !slices.ContainsFunc(in.active, func(f activeFault) bool { return slices.Contains(f.targets, target) })
}

func (in *injector) repairDue(now time.Time) {
	in.active = slices.DeleteFunc(in.active, func(f activeFault) bool { return now.After(f.until) && f.repair() })
	for _, n := range in.cluster.Nodes {
		if in.healthy(n.ID) && !n.Running() {
			in.t.Fatalf("%s: the daemon has exited by itself", n.Name)
		}
	}
}

func (in *injector) repairAll() {
	in.cluster.Eventually(recoveryTimeout, func() error {
		if in.repairDue(time.Now().Add(time.Hour)); len(in.active) > 0 {
			return errors.New("a stop or a replacement has not finished")
		}
		return nil
	})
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
	return slices.Contains(in.replicas, id) && in.healthy(id) &&
		hasLine(in.workload.Status(id, timeout), "state running") && in.workload.Probe(id, timeout) == nil
}
