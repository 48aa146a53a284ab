package srp

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// In a partial partition a ring invites the rest of its clique. A node that has just died is still in the clique, and must not
// break the ring.
func TestOnlyLiveNodesAreInvited(t *testing.T) {
	for _, dead := range []bool{false, true} {
		w := newWorld(t, 1, 2)
		for _, n := range w.nodes {
			n.boot()
		}
		w.runUntilFormed(20 * time.Second)
		w.runFor(5 * time.Second)

		// Node 3 has full connectivity. Node 4 receives nothing from node 1.
		m := w.node(1).m
		report, want := wire.Hearing{Node: 3, Calling: time.Minute}, Gather
		if dead {
			report.Age, want = m.ears.Window*7/8, Operational
		}
		since := m.now.Add(-3 * m.ears.Window)
		m.ears.Call(since, true)
		for at := since; at <= m.now.Add(-report.Age); at = at.Add(m.callInterval()) {
			m.ears.Heard(at, 3)
		}
		m.ears.Take(m.now, &report)
		m.ears.Take(m.now, &wire.Hearing{Node: 4, Calling: time.Minute, Deaf: []totem.NodeID{1}})
		m.settle()
		m.nextSince = m.now.Add(-m.cfg.Merge)
		m.call()
		if !slices.Contains(m.apart.With, 3) || m.State() != want {
			t.Errorf("dead %v: clique %v, state %v; want node 3 in the clique and state %v", dead, m.apart.With, m.State(), want)
		}
	}
}
