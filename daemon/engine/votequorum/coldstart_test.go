package votequorum

import (
	"maps"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func withWitness(more keys) keys {
	all := keys{"quorum.device.model": "net", "quorum.device.votes": 1, keyQnetdHost: "w", keyWitness: "w"}
	maps.Copy(all, more)
	return all
}

// quorateWith forms a ring for which the device votes or not, and returns the decision of its members.
func (c *cluster) quorateWith(vote bool, members ...totem.NodeID) bool {
	c.t.Helper()
	c.Form(members...)
	for _, id := range members {
		conn := c.connect(id)
		if !c.engines[id].us.has(ipcmsg.VotequorumNodeQdeviceRegistered) {
			c.check("register", c.register(conn, qdeviceName), cserr.OK)
		}
		c.check("poll", c.status(conn, c.poll(id, qdeviceName, vote)), cserr.OK)
	}
	c.Advance(10 * time.Millisecond)
	c.Run()
	c.keepPolling(c.engines[members[0]].overlap()+noticeTime, vote, members...)
	for _, id := range members {
		if c.engines[id].told != c.engines[members[0]].told {
			c.t.Fatalf("the members %v disagree on quorum", members)
		}
	}
	return c.engines[members[0]].told
}

func TestFirstQuorumWithADevice(t *testing.T) {
	for name, tc := range map[string]struct {
		conf            keys
		alone, afterGap bool
	}{
		"witness":                {conf: withWitness(nil), afterGap: true},
		"wait_for_all":           {conf: withWitness(keys{"quorum.wait_for_all": on})},
		"wait turned off":        {conf: withWitness(keys{"quorum.wait_for_all": uint8(0)}), alone: true, afterGap: true},
		"device of another tool": {conf: keys{"quorum.device.model": "net", "quorum.device.votes": 1}, alone: true, afterGap: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, tc.conf)
			want := func(when string, got, want bool) {
				t.Helper()
				if got != want {
					t.Errorf("%s: quorate is %v", when, got)
				}
			}
			want("alone", c.quorateWith(true, 1), tc.alone)
			keys{"quorum.device.timeout": 5000}.put(t, c.Node(1).DB)
			want("after a reload", c.quorateWith(true, 1), tc.alone)
			want("together", c.quorateWith(true, 1, 2), true)
			want("failover", c.quorateWith(true, 1), true)
			want("without the vote", c.quorateWith(false, 1), false)
			want("with the vote again", c.quorateWith(true, 1), tc.afterGap)
		})
	}
}

func TestOverrideOfTheWaitBesideAWitness(t *testing.T) {
	c := newCluster(t, 4, withWitness(nil))
	if c.quorateWith(true, 3, 4) {
		t.Fatal("quorate at once")
	}
	keys{keyCancelWFA: on}.put(t, c.Node(3).DB)
	if c.Run(); !c.engines[3].told || !c.engines[4].told {
		t.Error("the override has no effect")
	}
}

// A node is current once it has been among a majority of the nodes, or with a current node, since its start.
func TestWitnessVotesOnlyForCurrentNodes(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		size := 2 * rapid.IntRange(1, 5).Draw(r, "half")
		c, current := newCluster(t, size, withWitness(nil)), map[totem.NodeID]bool{}
		ids := rapid.Map(rapid.IntRange(1, size), func(id int) totem.NodeID { return totem.NodeID(id) })
		r.Repeat(map[string]func(*rapid.T){
			"restart": func(r *rapid.T) {
				id := ids.Draw(r, "node")
				c.Restart(id, c.setup, provider)
				delete(current, id)
			},
			"ring": func(r *rapid.T) {
				members, vote := rapid.SliceOfNDistinct(ids, 1, size, rapid.ID).Draw(r, "members"), rapid.Bool().Draw(r, "vote")
				known := 2*len(members) > size
				for _, id := range members {
					known = known || current[id]
				}
				for _, id := range members {
					current[id] = known
				}
				if want := 2*len(members) > size || 2*len(members) == size && vote && known; c.quorateWith(vote, members...) != want {
					r.Fatalf("quorate is %v", !want)
				}
			},
		})
	})
}

func TestExpectedVotesOverrideADeadWitness(t *testing.T) {
	for name, witnessFirst := range map[string]bool{"the witness returns first": true, "the node returns first": false} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, withWitness(nil))
			if !c.quorateWith(true, 1, 2) || c.quorateWith(false, 1) {
				t.Fatal("the two failures have not cost quorum")
			}
			e := c.engines[1]
			c.check("expected votes", c.status(c.connect(1), setExpected(1)), cserr.OK)
			if c.Run(); !e.told {
				t.Fatal("no quorum after the override")
			}
			if witnessFirst && !c.quorateWith(true, 1) || !witnessFirst && !c.quorateWith(false, 1, 2) || !c.quorateWith(true, 1, 2) {
				t.Fatal("a return has cost quorum")
			}
			for id, e := range c.engines {
				if got, want := e.Tally(), (Tally{Expected: 3, Quorum: 2, Present: 3, Quorate: true}); got != want {
					t.Errorf("node %d: got %+v, want %+v", id, got, want)
				}
			}
			if c.quorateWith(false, 1) {
				t.Error("the override has outlasted the return")
			}
		})
	}
}
