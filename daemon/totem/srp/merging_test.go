package srp

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestDisputeGivesUpNoMember(t *testing.T) {
	all := nodeSet{1, 2, 3, 4, 5, 6, 7}
	for name, c := range map[string]struct {
		from         totem.NodeID
		failed, dead nodeSet
		want         verdict
	}{
		"a majority has left a node out":  {3, nodeSet{7}, nil, adoptFailures},
		"a node has left a majority out":  {7, nodeSet{3, 4, 5, 6}, nil, decline},
		"those nodes are dead":            {7, nodeSet{3, 4, 5, 6}, nodeSet{3, 4, 5, 6}, adoptFailures},
		"a running member is accused":     {3, nodeSet{2, 7}, nil, decline},
		"a silent member is accused":      {3, nodeSet{2}, nodeSet{2}, noVerdict},
		"this node is accused":            {3, nodeSet{1}, nil, noVerdict},
		"the sender is a member":          {2, nodeSet{7}, nil, noVerdict},
		"the sender declares itself gone": {3, nodeSet{3}, nil, noVerdict},
	} {
		s := membership{memb: nodeSet{1, 2}, proc: all}
		alive, majority := func(id totem.NodeID) bool { return !c.dead.has(id) }, func(ids []totem.NodeID) bool { return len(ids) > 3 }
		expect(t, name, s.judgeDispute(1, &proposal{c.from, all, c.failed}, alive, majority), c.want)
	}
}

// The ports of a switch return one by one, before, while and after the consensus timeout expires.
func TestSwitchRestartWaitsForNoTimeout(t *testing.T) {
	const nodes, token, consensus = 16, 5 * time.Second, 6 * time.Second
	for outage := 6 * time.Second; outage < 14*time.Second; outage += 370 * time.Millisecond {
		w := uniform(nodes, 0).form(t, func(c *Config) {
			c.Token, c.Consensus, c.Join, c.SendJoin = token, consensus, 50*time.Millisecond, 0
			for id := range totem.NodeID(nodes) {
				c.Nodes = append(c.Nodes, id+1)
			}
		})
		for i, n := range w.nodes {
			n.group = i + 1
		}
		w.runFor(outage)
		since := w.now
		for _, i := range w.rnd.Perm(nodes) {
			w.runFor(300 * time.Millisecond)
			w.nodes[i].group = 0
		}
		w.runUntilFormed(2500 * time.Millisecond)
		for _, n := range w.nodes {
			views := slices.DeleteFunc(slices.Clone(n.hist.events), func(e event) bool {
				return e.at < since || e.config == nil || e.config.Type != totem.RegularConfiguration
			})
			if len(views) > 7 {
				t.Errorf("outage of %v: node %d has %d configuration changes", outage, n.id, len(views))
			}
		}
	}
}
