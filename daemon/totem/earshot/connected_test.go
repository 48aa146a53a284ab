package earshot

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestConnectedNeedsTheReportsOfAll(t *testing.T) {
	const start, now, long = clock.Instant(time.Second), clock.Instant(3 * time.Second), 2 * time.Second
	for name, c := range map[string]struct {
		reports []wire.Hearing
		want    bool
	}{
		"all hear all":            {[]wire.Hearing{{Node: 2, Calling: long}, {Node: 3, Calling: long, Deaf: []totem.NodeID{4}}}, true},
		"a member has not said":   {[]wire.Hearing{{Node: 3, Calling: long}}, false},
		"the node has just begun": {[]wire.Hearing{{Node: 2, Calling: long}, {Node: 3, Calling: time.Millisecond}}, false},
		"a member misses it":      {[]wire.Hearing{{Node: 2, Calling: long, Deaf: []totem.NodeID{3}}, {Node: 3, Calling: long}}, false},
		"it misses this node":     {[]wire.Hearing{{Node: 2, Calling: long}, {Node: 3, Calling: long, Deaf: []totem.NodeID{1}}}, false},
	} {
		table := Table{Self: 1}
		table.Listen(200*time.Millisecond, 4*time.Second)
		table.Call(start, true)
		for i := range c.reports {
			table.Take(now, &c.reports[i])
		}
		if got := table.Connected(now, 3, []totem.NodeID{1, 2}); got != c.want {
			t.Errorf("%s: connected is %v", name, got)
		}
	}
}
