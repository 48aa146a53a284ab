package votequorum

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Node 1 gets a transitional configuration after a ring of all nodes.
func TestEvictionIsReportedAtOnce(t *testing.T) {
	type ids = []totem.NodeID
	lms := keys{"quorum.device.model": "net", "quorum.device.net.algorithm": "lms"}
	tie := func(node string) keys {
		return keys{"quorum.auto_tie_breaker": on, "quorum.auto_tie_breaker_node": node}
	}
	for name, tc := range map[string]struct {
		nodes                 int
		conf                  keys
		stayed, other         ids
		evicted, paused, want bool
	}{
		"by a majority":                        {3, nil, ids{1}, ids{2, 3}, true, false, true},
		"by a majority that has since shrunk":  {5, nil, ids{1, 2}, ids{3}, true, false, true},
		"by a minority":                        {5, nil, ids{1, 2, 3}, ids{4, 5}, true, true, false},
		"a daemon has restarted":               {3, nil, ids{1, 2}, ids{2}, false, false, false},
		"this node has given up the ring":      {3, nil, ids{1}, nil, false, false, false},
		"two_node":                             {2, keys{"quorum.two_node": on}, ids{1}, ids{2}, true, true, false},
		"tie won":                              {4, tie("1"), ids{1, 2}, ids{3, 4}, true, true, false},
		"tie lost":                             {4, tie("4"), ids{1, 2}, ids{3, 4}, true, true, true},
		"device, paused":                       {2, net, ids{1}, ids{2}, true, true, true},
		"device, the other node gave up first": {2, net, ids{1}, ids{2}, true, false, false},
		"lms, by a majority":                   {3, lms, ids{1}, ids{2, 3}, true, false, true},
		"lms, by a minority":                   {3, lms, ids{1, 2}, ids{3}, true, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, tc.nodes, tc.conf)
			c.Form(ids{1, 2, 3, 4, 5}[:tc.nodes]...)
			e, notified := c.engines[1], false
			c.Node(1).Router.WatchQuorum(func(q service.QuorumState) { notified = notified || !q.Quiet && !q.Quorate })
			e.Confchg(&totem.Configuration{Type: totem.TransitionalConfiguration, Absence: totem.Absence{
				Evicted: tc.evicted, Paused: tc.paused, Stayed: tc.stayed, Rings: []ids{tc.other}, Leftovers: true,
			}})
			if tooFew := tc.other == nil; notified != (tc.want || tooFew) {
				t.Errorf("notified: %v", notified)
			}
			if e.SyncProcess() == tc.want {
				t.Error("quorum must return late after an eviction, and only then")
			}
			if c.Advance(leftoverTime); !e.SyncProcess() {
				t.Error("the synchronization does not end")
			}
		})
	}
}

func TestDeviceVotesWithoutDelivery(t *testing.T) {
	c := newCluster(t, 2, net)
	c.Form(1)
	conn, e, ring := c.connect(1), c.engines[1], c.Node(1).Ring
	c.check("register", c.register(conn, "dev"), cserr.OK)
	ring.NoRoom = true
	c.check("vote without capacity", c.status(conn, c.poll(1, "dev", true)), cserr.TryAgain)
	ring.NoRoom = false
	c.check("vote", c.status(conn, c.poll(1, "dev", true)), cserr.OK)
	if c.Run(); !e.told {
		t.Error("the repeated vote gives no quorum")
	}
	c.check("refusal", c.status(conn, c.poll(1, "dev", false)), cserr.OK)
	if e.told {
		t.Error("the refusal waits for a message")
	}
	c.check("vote", c.status(conn, c.poll(1, "dev", true)), cserr.OK)
	c.check("refusal", c.status(conn, c.poll(1, "dev", false)), cserr.OK)
	c.Node(1).Router.WatchQuorum(func(q service.QuorumState) {
		if q.Quorate {
			t.Error("the message about a withdrawn vote gives quorum")
		}
	})
	c.Run()
}

// A message that waits through a membership change arrives after those of the synchronization.
func TestPollCorrectsAnOutdatedMessage(t *testing.T) {
	for _, vote := range []bool{true, false} {
		c := newCluster(t, 2, net)
		c.Form(1, 2)
		conn, e := c.connect(1), c.engines[1]
		c.check("register", c.register(conn, "dev"), cserr.OK)
		poll := func(vote bool) {
			c.check("poll", c.status(conn, c.poll(1, "dev", vote)), cserr.OK)
			c.Run()
		}
		poll(!vote)
		outdated := *e.us
		poll(vote)
		e.sendNodeInfo(&outdated)
		c.Run()
		poll(vote)
		if seen := c.engines[2].find(1).has(ipcmsg.VotequorumNodeQdeviceCastVote); seen != vote || e.pollUnannounced {
			t.Errorf("the vote is %t, and the peer has %t", vote, seen)
		}
	}
}
