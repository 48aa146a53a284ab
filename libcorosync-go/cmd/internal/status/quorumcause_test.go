package status

import (
	"fmt"
	"strings"
	"testing"
)

// TestQuorumCauses looks at one node of two.
func TestQuorumCauses(t *testing.T) {
	device := func(state string, votes uint32) func(*Cluster) {
		return func(c *Cluster) {
			c.Device, c.Nodes[0].Device, c.Expected, c.Votes = &QuorumDevice{Votes: 1}, state, 3, votes
		}
	}
	one := func(c *Cluster) { c.Needed, c.Expected = 1, 1 }
	const tie = "runtime.votequorum.atb_type=1"
	for _, x := range []struct {
		want, key         string
		change            func(*Cluster)
		quorate, override bool
	}{
		{want: "Exactly half", override: true},
		{want: "auto_tie_breaker has not", key: tie, override: true},
		{want: "wait_for_all withholds", key: keyWaitForAll + "=1", override: true},
		{want: "last_man_standing lowers", key: "quorum.last_man_standing=1", override: true},
		{want: "allow_downscale discounts", key: "quorum.allow_downscale=1", override: true},
		{want: "tracking remembers", key: "quorum.expected_votes_tracking=1", change: func(c *Cluster) { c.Expected = 3 }, override: true},
		{want: "expects more", change: func(c *Cluster) { c.Expected = 3 }, override: true},
		{want: "earlier membership", change: func(c *Cluster) { c.Needed = 3 }, override: true},
		{want: "would suffice", change: device(deviceNotVoting, 1), override: true},
		{want: "counts within 27 s", key: keyVoteWait + "=26250", change: device(deviceNotVoting, 1)},
		{want: "After a start", key: keyVoteWait + "=8000", override: true, change: func(c *Cluster) {
			device(deviceNotVoting, 1)(c)
			c.Device.Witness, c.Expected, c.Nodes[0].keys[keyWaitForAll] = true, 2, "1"
		}},
		{want: "refuse quorum", key: keyVetoed + "=1"},
		{want: "config-outdated", key: findingsPrefix + "config-outdated=x"},
		{want: "provider mine", key: "quorum.provider=mine"},
		{want: "votes suffice", change: one},
		{want: "through auto_tie_breaker", key: tie, quorate: true},
		{want: "through two_node", change: func(c *Cluster) { c.twoNode, c.Needed = true, 1 }, quorate: true},
		{want: "through the vote", change: device(deviceVoting, 2), quorate: true},
		{want: "through master_wins", change: func(c *Cluster) { device(deviceVoting, 1)(c); c.Nodes[0].masterWins = true }, quorate: true},
		{want: "last_man_standing or an administrator", key: "quorum.last_man_standing=1", change: one, quorate: true},
	} {
		key, value, _ := strings.Cut(x.key, "=")
		keys := map[string]string{"nodelist.node.0.nodeid": "1", "nodelist.node.1.nodeid": "2", key: value}
		c := &Cluster{Here: 1, Quorate: x.quorate, Votes: 1, Needed: 2, Expected: 2, Nodes: []*Node{{ID: 1, Member: true, Votes: 1, keys: keys}, {ID: 2}}}
		if x.change != nil {
			x.change(c)
		}
		var text string
		add := func(id string, _ []uint32, what, _, do string) { text += fmt.Sprintln(id, what, do) }
		c.checkQuorum(add)
		c.checkDevice(add)
		if !strings.Contains(text, x.want) || strings.Contains(text, "corosync-quorumtool") != x.override ||
			key == keyVoteWait && strings.Contains(text, "qdevice-down") {
			t.Errorf("want %q and override %v: %s", x.want, x.override, text)
		}
	}
}
