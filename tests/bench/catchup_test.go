//go:build timing

package bench

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const catchUpMB = 5

// TestCatchUp counts the bytes that a node receives when it returns, having missed 1 MB of a durable state of 300 MB.
func TestCatchUp(t *testing.T) {
	s, load := readSettings(t), netns.BuildGo(t, svcloadPackage)
	requireDisk(t)
	c := startServiceCluster(t, netns.BuildGo, true, checkpointService)
	writer, absent := c.Node(1), c.Node(3)
	sections := func(n *netns.Node, mode string, flags []string) {
		_, err := runLoad(n, slices.Concat([]string{load}, flags, []string{mode})...)
		harness.Must(t, err)
	}
	received := func() float64 { return float64(absent.Link("eth0").Attrs().Statistics.RxBytes) / 1e6 }
	state := []string{"-sections=300", "-bytes=1000000"}
	sections(writer, "fill", state)
	tab := table{heads: [2]string{"limit", "measured"}, peer: diskDescription()}
	for _, row := range []struct {
		name string
		stop func()
	}{{"received after a clean stop", absent.Stop}, {"received after a crash", absent.PowerOff}} {
		if !s.rows.MatchString(row.name) {
			continue
		}
		missed := []string{"-sections=1000", "-bytes=1000", "-clients=8", "-prefix=" + row.name}
		time.Sleep(5 * time.Second) // its disk may lag behind the majority
		row.stop()
		awaitService(c, checkpointService, true, c.Nodes[:2])
		sections(writer, "fill", missed)
		before := received()
		absent.Start()
		awaitService(c, checkpointService, true, c.Nodes)
		sections(absent, "verify", missed)
		tab.limit(row.name, "MB", catchUpMB, received()-before)
		sections(absent, "verify", state)
	}
	tab.report(t, s)
}
