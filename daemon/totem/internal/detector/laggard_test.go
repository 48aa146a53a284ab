package detector

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/totem"
)

// Node 2 lags, and all peers run the C daemon.
func TestLaggardIsWatchedForALimitedTime(t *testing.T) {
	for _, c := range []struct {
		nodes, rounds int
		want          bool
	}{{3, 32, false}, {3, pathmon.Slots, true}, {64, 4, false}, {64, 8, true}} {
		var d Detector
		d.cfg = Config{Self: 1, Token: 3 * time.Second, Consensus: 3600 * time.Millisecond,
			Quorate: func(nodes []totem.NodeID) bool { return 2*len(nodes) > c.nodes }}
		for id := totem.NodeID(1); int(id) <= c.nodes; id++ {
			if d.cfg.Nodes = append(d.cfg.Nodes, id); id != 1 {
				d.progress.paths.all = append(d.progress.paths.all, &path{id: id, History: history(0, pathmon.Latest(c.rounds), 0)})
			}
		}
		d.Configure(d.cfg)
		d.Members(d.cfg.Nodes, nil)
		d.progress.paths.find(2).missed = 1
		if got := d.WatchLaggard(start, 2); got != c.want {
			t.Errorf("%d nodes, after %v: %t", c.nodes, time.Duration(c.rounds)*d.Monitor.Interval, got)
		}
	}
}
