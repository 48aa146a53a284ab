//go:build timing

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestKVGrowth compares the costs per key of a store with 100,000 keys and one with a million.
func TestKVGrowth(t *testing.T) {
	s := readSettings(t)
	requireDisk(t)
	small, large := costsPerKey(t, 100_000), costsPerKey(t, 1_000_000)
	tab := table{heads: [2]string{"100,000 keys", "1,000,000 keys"}, peer: diskDescription()}
	for i, row := range [][2]string{{"write all", "µs"}, {"list all", "µs"}, {"memory", "B"}, {"restart all nodes", "µs"}} {
		tab.add(row[0], row[1], small[i:i+1], large[i:i+1], []float64{small[i] / large[i]}, 1/1.5)
	}
	tab.report(t, s)
}

func costsPerKey(t *testing.T, keys int) (costs []float64) {
	load, c := netns.BuildGo(t, svcloadPackage), startServiceCluster(t, netns.BuildGo, true, kv.Name)
	run := func(node int, mode string) {
		if out, err := c.Node(node).TryTimeout(10*time.Minute, "", load, "-shared", "-clients=64", fmt.Sprint("-keys=", keys), mode); err != nil {
			t.Fatalf("%s: %v: %s", mode, err, out)
		}
	}
	measure := func(step func()) {
		begin := time.Now()
		step()
		costs = append(costs, float64(time.Since(begin).Microseconds())/float64(keys))
	}
	powerOff := func() {
		for _, n := range c.Nodes {
			n.PowerOff()
		}
	}
	measure(func() { run(1, "fill-keys") })
	measure(func() { run(2, "list-keys") })
	costs = append(costs, 1e6*peakMemory(t, kv.Name, c.Nodes)/float64(keys))
	powerOff()
	measure(func() { startServices(c, true, kv.Name) })
	run(3, "list-keys")
	powerOff()
	return costs
}
