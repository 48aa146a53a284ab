//go:build timing

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/slowdisk"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	slowFlush     = 100 * time.Millisecond
	slowDiskShare = 0.8
	// hangTime includes the moment at which a member reports its disk as hung.
	hangTime    = 10 * time.Second
	hungStallMS = 2000
)

// startWithFaultyDisk returns durable services, and the disk of node 1, which is the ring's representative.
func startWithFaultyDisk(t *testing.T, services ...string) (*netns.Cluster, *slowdisk.Disk) {
	requireDisk(t)
	c := newServiceCluster(t, netns.BuildGo, true, services...)
	disk := slowdisk.Mount(t, c.Node(1))
	startServices(c, true, services...)
	return c, disk
}

// TestSlowDisk compares the clients of two nodes with those of a second cluster, whose third disk is healthy too.
func TestSlowDisk(t *testing.T) {
	s, load := readSettings(t), netns.BuildGo(t, svcloadPackage)
	slow, disk := startWithFaultyDisk(t, checkpointService, kvService)
	healthy := startServiceCluster(t, netns.BuildGo, true, checkpointService, kvService)
	disk.SetDelay(slowFlush)
	tab := table{heads: [2]string{"healthy", "one slow disk"}, peer: diskDescription()}
	for _, clients := range []int{1, 64} {
		for _, mode := range []string{"kv", "ckpt"} {
			name, before := fmt.Sprintf("durable writes, clients: %d, %s", clients, mode), disk.Delayed()
			if !s.rows.MatchString(name) {
				continue
			}
			tab.compareRates(t, s, name, clients, onNodes("", healthy.Nodes[1:], load, mode), onNodes("", slow.Nodes[1:], load, mode), slowDiskShare)
			if disk.Delayed() == before {
				t.Errorf("%s: no flush was delayed", name)
			}
		}
	}
	tab.report(t, s)
}

// TestHungDisk measures the longest pause on two nodes while the third one's disk hangs and recovers.
func TestHungDisk(t *testing.T) {
	s := readSettings(t)
	c, disk := startWithFaultyDisk(t, checkpointService)
	tab := table{heads: [2]string{"limit", "measured"}, peer: diskDescription()}
	for _, name := range []string{"stable ring", "a new ring forms"} {
		if !s.rows.MatchString(name) {
			continue
		}
		before := disk.Delayed()
		worst := longestStalls(c, c.Nodes[1:], func() {
			defer disk.Hang()()
			if time.Sleep(time.Second); name != "stable ring" {
				c.Node(2).Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl"), "-s", "runtime.force_gather", "str", "yes")
			}
			time.Sleep(hangTime - time.Second)
		})
		if disk.Delayed() == before {
			t.Errorf("%s: no flush was blocked", name)
		}
		tab.limit("write stall, "+name, "ms", hungStallMS, worst["write"])
	}
	tab.report(t, s)
}
