//go:build cluster

package replication

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/seed"
)

// roundLength is the time between two checks that a healed cluster makes progress.
const roundLength = 30 * time.Second

// scenario is a cluster whose first nodes run the service. The others only vote.
type scenario struct {
	name, service   string
	nodes, replicas int
	durable, long   bool
	network         bool // adds networkChoices
}

var scenarios = []scenario{
	{name: "memory-2of3", nodes: 3, replicas: 2},
	{name: "durable-3of3", nodes: 3, replicas: 3, durable: true},
	{name: "kv-3of3", service: kv.Name, nodes: 3, replicas: 3, durable: true},
	{name: "kv-5of5-network", service: kv.Name, nodes: 5, replicas: 5, durable: true, network: true, long: true},
	{name: "memory-3of3", nodes: 3, replicas: 3, long: true},
	{name: "memory-4of5", nodes: 5, replicas: 4, long: true},
	{name: "durable-2of3", nodes: 3, replicas: 2, durable: true, long: true},
}

// TestLinearizable checks the history of checkpoint and key-value clients under overlapping faults, and that the service recovers by itself.
func TestLinearizable(t *testing.T) {
	t.Parallel()
	duration := harness.Duration(t, harness.Pick(harness.Long, 7*time.Second, 2*time.Minute))
	for _, s := range scenarios {
		if harness.Has(harness.Long) || !s.long {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				s.run(t, duration)
			})
		}
	}
}

func (s scenario) run(t *testing.T, duration time.Duration) {
	seed, cfgtool := seed.One(t, rand.Uint64N(1e9)), netns.BuildGo(t, cfgtoolPackage)
	s.service = cmp.Or(s.service, register.Service)
	c, replicas := s.start(t)
	w := startServiceWorkload(t, c, s.service, seed, replicas)
	must(t, w.AwaitProgress(recoveryTimeout))
	for _, id := range replicas {
		if len(c.Node(id).ServicePIDs(s.service)) != 1 {
			t.Fatalf("node %d: the service process was not found", id)
		}
		if status := w.Status(id, recoveryTimeout); hasLine(status, "durable yes") != s.durable {
			t.Fatalf("node %d: want durable=%t, got status %q", id, s.durable, status)
		}
	}
	in := &injector{t: t, cluster: c, workload: w, replicas: replicas, durable: s.durable, cfgtool: cfgtool, service: s.service}
	in.Sequence = faults.Sequence{Seed: seed, Nodes: s.nodes, Choices: choices, Gap: gap, Start: in.start}
	if s.network {
		in.Choices = slices.Concat(choices, networkChoices)
	}
	var slowest time.Duration
	for begin := time.Now(); time.Since(begin) < duration; {
		for end := min(time.Since(begin)+roundLength, duration); time.Since(begin) < end; time.Sleep(20 * time.Millisecond) {
			in.checkDaemons()
			in.Step(time.Since(begin))
		}
		if s.durable && in.Counts[fault.RestartAll] == 0 {
			c.Eventually(recoveryTimeout, in.RepairAll)
			must(t, w.AwaitProgress(recoveryTimeout))
			in.Try(fault.Fault{Kind: fault.RestartAll, Node: 1}, 0, rand.New(rand.NewPCG(seed, 0)))
		}
		c.Eventually(recoveryTimeout, in.RepairAll)
		in.checkDaemons()
		healed := time.Now()
		must(t, w.AwaitProgress(recoveryTimeout))
		slowest = max(slowest, time.Since(healed))
	}
	t.Logf("faults: %v; slowest recovery: %v", in.Counts, slowest.Round(time.Millisecond))
	w.Verify(t, recoveryTimeout)
	for _, n := range c.Nodes {
		checkNoPanic(t, n)
	}
}

func (s scenario) start(t *testing.T) (c *netns.Cluster, replicas []int) {
	dir := t.TempDir()
	netns.BuildGo(t, clientPackage)
	netns.Install(t, dir, netns.BuildGo(t, daemonPackage), netns.BuildGo(t, pluginPackage))
	c = netns.New(t, netns.Options{Nodes: s.nodes, Daemon: daemonIn(dir)})
	service := fmt.Sprintf("service {\nname: %s\n", s.service)
	if s.durable {
		service += "durable: yes\n"
	}
	for _, n := range c.Nodes[:s.replicas] {
		must(t, n.WriteConf(c.Opt.Conf()+service+"}\n"))
		replicas = append(replicas, n.ID)
	}
	c.UpAndFormed(recoveryTimeout)
	return c, replicas
}
