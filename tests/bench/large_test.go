//go:build timing

package bench

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// proxmoxNetwork has the timeouts that Proxmox VE writes for a new cluster.
var proxmoxNetwork = network{links: 1, encrypted: true, defaultToken: true, totem: []netns.KV{{Key: "token_coefficient", Value: "125"}}}

// A largeCase measures one value for each of its rows.
type largeCase struct {
	topology
	rows    []largeRow
	measure func(*testing.T, *netns.Cluster) []float64
}

type largeRow struct {
	name, unit string
	target     float64
}

// TestLargeClusters measures light load and a switch restart beside the C daemon. Only one cluster runs at a time.
func TestLargeClusters(t *testing.T) {
	s := readSettings(t)
	netns.Need(t, "corosync-quorumtool")
	client, tab := newDelayClient(t, s), table{peer: upstreamVersions()}
	const cheaper = 1 / 0.3
	cost := []largeRow{{"packets per node and second", "", cheaper}, {"CPU per node", "%", cheaper}}
	for _, k := range []largeCase{
		{topology{"3 nodes send 10 per second", 3, nil}, cost, client.lightLoad(10)},
		{topology{"16 nodes send 1 per second", 16, nil}, cost, client.lightLoad(1)},
		{topology{"switch of 24 nodes restarts", 24, nil}, []largeRow{{"last port to one ring", "s", 1}}, restartSwitch},
	} {
		if !s.rows.MatchString(k.name) {
			continue
		}
		var results [2][]float64
		for i, d := range []netns.Daemon{netns.CDaemon(), netns.GoDaemon(t)} {
			tab.subtest(t, k.name+", "+d.Name, func(t *testing.T) {
				c := k.start(t, proxmoxNetwork.options(s, k.nodes, d))
				results[i] = k.measure(t, c)
				for _, n := range c.Nodes {
					n.Kill() // orderly stops would form a ring each
				}
			})
		}
		for i, row := range k.rows[:min(len(results[0]), len(results[1]))] {
			c, g := results[0][i:i+1], results[1][i:i+1]
			tab.add(k.name+", "+row.name, row.unit, c, g, ratios(c, g), row.target)
		}
	}
	tab.report(t, s)
}

// steadySeconds makes all nodes send, and returns the latencies.
func (d delayClient) steadySeconds(t *testing.T, c *netns.Cluster, seconds float64, rate int) []float64 {
	return slices.Concat(d.onNodes(t, c.Nodes, "steady", seconds/d.length.Seconds(), rate)...)
}

func (d delayClient) lightLoad(rate int) func(*testing.T, *netns.Cluster) []float64 {
	return func(t *testing.T, c *netns.Cluster) []float64 {
		counters := func() (packets, cpu float64) {
			for _, n := range c.Nodes {
				_, used := usage(t, n.Proc().PID())
				packets, cpu = packets+sentPackets(t, n.Proc().PID()), cpu+used.Seconds()
			}
			return packets, cpu
		}
		time.Sleep(5 * time.Second) // path MTU discovery
		begin := time.Now()
		packets, cpu := counters()
		d.steadySeconds(t, c, 20, rate)
		packetsAfter, cpuAfter := counters()
		nodeSeconds := time.Since(begin).Seconds() * float64(len(c.Nodes))
		return []float64{(packetsAfter - packets) / nodeSeconds, 100 * (cpuAfter - cpu) / nodeSeconds}
	}
}

// sentPackets counts what has left the network namespace of a process.
func sentPackets(t *testing.T, pid int) (sum float64) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/dev", pid))
	harness.Must(t, err)
	const sentColumn = 9
	for line := range strings.Lines(string(text)) {
		if name, counters, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) != "lo" {
			n, err := strconv.ParseFloat(strings.Fields(counters)[sentColumn], 64)
			harness.Must(t, err)
			sum += n
		}
	}
	return sum
}

// restartSwitch cuts all nodes off for 20 s, and then reconnects them in random order within 5 s.
func restartSwitch(t *testing.T, c *netns.Cluster) []float64 {
	c.Partition()
	time.Sleep(20 * time.Second)
	var connected []int
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(len(c.Nodes)) {
		time.Sleep(5 * time.Second / time.Duration(len(c.Nodes)))
		connected = append(connected, i+1)
		c.Partition(connected)
	}
	last := time.Now()
	c.WaitRing(4 * formTimeout)
	var formed time.Time
	c.Eventually(formTimeout, func() (err error) {
		formed, err = netns.LastSynced(c.Nodes)
		return err
	})
	if !formed.After(last) {
		t.Fatal("the last ring precedes the return of the last port")
	}
	return []float64{formed.Sub(last).Seconds()}
}

// TestLossWithDelay has no reference, because the C daemon stops delivering on this network.
func TestLossWithDelay(t *testing.T) {
	s, tab := readSettings(t), table{solo: true}
	top := topology{"12 nodes 15 ms apart, 5 % loss", 12, []fault.Fault{everywhere(15 * time.Millisecond), {Kind: fault.Loss, Percent: 5}}}
	if s.rows.MatchString(top.name) {
		samples := newDelayClient(t, s).steadySeconds(t, top.start(t, proxmoxNetwork.options(s, top.nodes, netns.GoDaemon(t))), 30, 4)
		tab.addSolo(top.name+", p50", "ms", []float64{median(samples)})
		tab.addSolo(top.name+", slowest", "ms", []float64{slices.Max(samples)})
	}
	tab.report(t, s)
}
