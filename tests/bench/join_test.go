//go:build timing

package bench

import (
	"fmt"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/netns"
)

const (
	joinStateBytes = 100e6
	// The limits of a join. A row's ratio is the limit divided by the measured value.
	writeStallMS = 500
	cpgStallMS   = 100
	memoryMB     = 2.5 * joinStateBytes / 1e6
)

// TestJoin starts a third node beside two that hold 100 MB of checkpoints, and measures what their clients notice.
func TestJoin(t *testing.T) {
	s := readSettings(t)
	tab := table{heads: [2]string{"limit", "measured"}, peer: diskDescription()}
	for _, mode := range []string{"memory", "durable"} {
		for _, sections := range []struct {
			name           string
			bytes, clients int
		}{{"1MB", 1e6, 2}, {"1kB", 1e3, 32}} {
			name := fmt.Sprintf("join-%s-%s", mode, sections.name)
			if !s.rows.MatchString(name) {
				continue
			}
			tab.subtest(t, name, func(t *testing.T) {
				r := measureJoin(t, mode == "durable", sections.bytes, sections.clients)
				tab.limit(name+", write stall", "ms", writeStallMS, r["write"])
				tab.limit(name+", cpg stall", "ms", cpgStallMS, r["cpg"])
				tab.limit(name+", peak RSS", "MB", memoryMB, r["memory"])
			})
		}
	}
	tab.report(t, s)
}

func (tab *table) limit(name, unit string, limit, measured float64) {
	tab.add(name, unit, []float64{limit}, []float64{measured}, []float64{limit / measured}, 1)
}

// measureJoin returns the worst values of all nodes.
func measureJoin(t *testing.T, durable bool, sectionBytes, clients int) result {
	if durable {
		requireDisk(t)
	}
	load := netns.BuildGo(t, svcloadPackage)
	c := newServiceCluster(t, netns.BuildGo, durable, checkpointService)
	members, joiner := c.Nodes[:2], c.Node(3)
	allSections := func(n *netns.Node, mode string) {
		_, err := runLoad(n, load, fmt.Sprint("-bytes=", sectionBytes), fmt.Sprint("-sections=", joinStateBytes/sectionBytes),
			fmt.Sprint("-clients=", clients), mode)
		if err != nil {
			t.Fatal(err)
		}
	}
	startServices(c, durable, checkpointService) // the first start needs all nodes
	joiner.Stop()
	joiner.Exec("rm", "-r", "/var/lib/corosync/services")
	awaitService(c, checkpointService, durable, members)
	allSections(members[0], "fill")
	t.Logf("highest before the join: %.0f MB", peakMemory(t, checkpointService, members))

	worst := longestStalls(c, members, func() {
		start := time.Now()
		joiner.Start()
		awaitService(c, checkpointService, durable, c.Nodes)
		t.Logf("the join took %v", time.Since(start).Round(time.Millisecond))
	})
	worst["memory"] = peakMemory(t, checkpointService, c.Nodes)
	allSections(joiner, "verify")
	return worst
}

// longestStalls returns the longest pauses of the nodes' clients during an event and the second after it.
func longestStalls(c *netns.Cluster, nodes []*netns.Node, event func()) result {
	t, load := c.T(), netns.BuildGo(c.T(), svcloadPackage)
	var probes []*netns.Proc
	for _, n := range nodes {
		probe := n.Spawn(fmt.Sprint("stalls", time.Now().UnixNano()), load, "-prefix="+n.Name, "stalls")
		c.Eventually(formTimeout, func() error { _, err := parseResult(probe.Output()); return err })
		probes = append(probes, probe)
	}
	event()
	time.Sleep(time.Second) // includes work that the event has deferred

	worst := result{}
	for _, probe := range probes {
		probe.Signal(unix.SIGTERM)
		code, exited := probe.Wait(formTimeout)
		r, err := parseResult(probe.Output())
		if err != nil || !exited || code != 0 {
			t.Fatalf("the probe has failed or hangs: %s", probe.Output())
		}
		for key, value := range r {
			worst[key] = max(worst[key], value)
		}
	}
	return worst
}

// peakMemory returns the highest VmHWM of a service on the nodes, in MB.
func peakMemory(t *testing.T, service string, nodes []*netns.Node) (most float64) {
	for _, n := range nodes {
		pids := n.ServicePIDs(service)
		if len(pids) != 1 {
			t.Fatalf("%s has the service processes %v, want one", n.Name, pids)
		}
		kb, err := statusKB(pids[0], "VmHWM")
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%s: VmHWM %.0f MB", n.Name, kb*1024/1e6)
		most = max(most, kb*1024/1e6)
	}
	return most
}
