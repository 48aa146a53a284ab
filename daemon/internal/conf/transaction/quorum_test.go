package transaction_test

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/seed"
)

func accepting(req api.Request, kinds ...api.Kind) api.Request {
	req.Accept = kinds
	return req
}

// n3 is down, and n1 gets three votes. n2 loses power at each write in turn, and then meets n3 without n1.
func TestInterruptedChangeOfVotes(t *testing.T) {
	for write, crashed := 1, true; crashed; write++ {
		c := newCluster(t, uint64(write), 3)
		n1, n2, n3 := c.hosts[0], c.hosts[1], c.hosts[2]
		c.stop(n3)
		n2.crashIn = write
		outcome := n1.request(n1.setting("node.n1.quorum_votes=3")).Outcome
		if crashed = !n2.up(); !crashed && outcome != api.Done {
			t.Fatalf("without a fault, the change is %s", outcome)
		}
		c.net.Partition([]simnet.ID{1}, []simnet.ID{2, 3})
		n2.crashIn = 0
		n2.boot()
		n3.boot()
		if c.world.RunFor(30 * time.Second); n1.state().Quorate && n2.state().Quorate {
			t.Fatalf("a crash at write %d leaves two quorums", write)
		}
		c.net.Heal()
		c.converge()
	}
}

// n4 gains or loses its vote. Two nodes lose power at each write in turn, meet without the others, and then catch up.
func TestInterruptedChangeOfOneVote(t *testing.T) {
	for _, x := range []struct {
		tieBreaker, votes, change string
		crashed                   []simnet.ID
	}{
		{"0", "1", "0", []simnet.ID{1, 4}}, // n1 must not add the old vote of n4 to its new one
		{"1", "1", "0", []simnet.ID{1, 4}},
		{"1", "0", "1", []simnet.ID{2, 3}}, // their two of three votes against a tie
	} {
		for write, crashed := 1, true; crashed; write++ {
			c := newCluster(t, uint64(write), 4, "quorum.auto_tie_breaker="+x.tieBreaker)
			c.hosts[0].expect(forced(c.hosts[0].setting("node.n4.quorum_votes="+x.votes)), api.Done)
			others := slices.DeleteFunc([]simnet.ID{1, 2, 3, 4}, func(id simnet.ID) bool { return slices.Contains(x.crashed, id) })
			a, b, via := c.hosts[x.crashed[0]-1], c.hosts[x.crashed[1]-1], c.hosts[others[0]-1]
			a.crashIn, b.crashIn = write, write
			via.request(forced(via.setting("node.n4.quorum_votes=" + x.change)))
			crashed, a.crashIn, b.crashIn = !a.up(), 0, 0
			c.net.Partition(x.crashed, others)
			a.boot()
			b.boot()
			if c.world.RunFor(30 * time.Second); a.state().Quorate && via.state().Quorate {
				t.Fatalf("%+v: a crash at write %d leaves two quorums", x, write)
			}
			c.net.Heal()
			c.converge()
			if record, err := (storage.Store{Disk: &a.disk, StateDir: config.DefaultStateDir}).Load(); err != nil || record.Undecided != nil {
				t.Errorf("%+v, write %d: %v has %+v, %v", x, write, a, record, err)
			}
		}
	}
}

// With a device or a tie breaker, half of the nodes can have quorum. A node that only lacks another setting must not end that.
func TestOutdatedMemberCostsNoQuorum(t *testing.T) {
	c := newCluster(t, 1, 6, "quorum.auto_tie_breaker=1")
	n1, n2, n3 := c.hosts[0], c.hosts[1], c.hosts[2]
	c.stop(n3)
	n1.expect(n1.setting("a.b=c"), api.Done)
	n3.full = true
	n3.boot()
	c.world.RunFor(30 * time.Second)
	for _, h := range c.hosts[3:6] {
		c.stop(h)
		c.world.RunFor(30 * time.Second)
	}
	if !n1.state().Quorate || !n2.state().Quorate || has(n3.text(), "a.b") {
		t.Errorf("n1 has %+v", n1.state())
	}
}

func TestVotesThatCannotBeSplit(t *testing.T) {
	c := newCluster(t, 1, 5)
	n1 := c.hosts[0]
	req := accepting(n1.replacing(c.withNode(c.withNode(n1.text(), c.hosts[5], 1), c.hosts[6], 1)), api.RiskVotes)
	n1.expect(req, api.NeedsForce, "Kind:overlap")
	n1.expect(accepting(req, api.RiskVotes, api.RiskOverlap), api.Done)
}

// The first node returns with the files that it had when it was alone.
func TestRestoredNodeHasNoQuorum(t *testing.T) {
	seed.Each(t, 1, 4, func(t *testing.T, number uint64) {
		c := newCluster(t, number, 1, strings.Fields([]string{"", "totem.cluster_uuid=1"}[number%2])...)
		n1, n2 := c.hosts[0], c.hosts[1]
		snapshot := maps.Clone(n1.files)
		c.join(n1, n2)
		c.join(n1, c.hosts[2])
		n1.crash()
		c.world.RunFor(15*time.Second + c.upTo(time.Second))
		n1.files = snapshot
		n1.boot()
		expectRefusal := func() {
			t.Helper()
			if c.world.RunFor(10 * time.Second); n1.state().Quorate || !strings.Contains(n1.state().Behind, "running without it") {
				t.Fatalf("n1 has %+v", n1.state())
			}
		}
		expectRefusal()

		c.net.Partition([]simnet.ID{1}, []simnet.ID{2, 3})
		n1.crash()
		n1.boot()
		expectRefusal()

		// If the others are lost, the administrator can make it the cluster.
		n2.crash()
		c.hosts[2].crash()
		r := n1.expect(accepting(n1.replacing(n1.text()), api.RiskQuorum), api.Done)
		if r.Revision <= 4 || !n1.state().Quorate {
			t.Errorf("n1 has %+v", n1.state())
		}
	})
}

// The notice can arrive while the starting daemon still reads its disk. The daemon is stopped or replaced right afterwards.
func TestRestoredNodeRemembersTheNotice(t *testing.T) {
	seed.Each(t, 1, 20, func(t *testing.T, number uint64) {
		c := newCluster(t, number, 1)
		n1 := c.hosts[0]
		snapshot := maps.Clone(n1.files)
		c.join(n1, c.hosts[1])
		c.join(n1, c.hosts[2])
		n1.crash()
		c.world.RunFor(15*time.Second + c.upTo(time.Second))
		n1.files, n1.latency = snapshot, 500*time.Millisecond
		n1.boot()
		c.world.RunFor(time.Second)
		c.net.Partition([]simnet.ID{1}, []simnet.ID{2, 3})
		if number%2 == 0 {
			c.await("an upgrade", n1.upgrade)
		} else {
			n1.loop.Input(func() { n1.node.Shutdown("test") })
			c.await("the exit", func() bool { return !n1.up() })
			n1.boot()
		}
		if c.world.RunFor(10 * time.Second); n1.state().Quorate {
			t.Errorf("n1 has %+v", n1.state())
		}
	})
}

// n4 is removed while it is cut off, and is then forced to a higher revision.
func TestRemovedNodeCannotSupersedeTheCluster(t *testing.T) {
	c := newCluster(t, 1, 4)
	c.permitsTwoQuorums = true
	n1, n2, n4 := c.hosts[0], c.hosts[1], c.hosts[3]
	c.net.Partition([]simnet.ID{1, 2, 3}, []simnet.ID{4})
	c.world.RunFor(30 * time.Second)
	n1.expect(forced(n1.replacing(c.withoutNode(n1.text(), n4))), api.Done)
	for _, votes := range []string{"5", "6", "7"} {
		n4.expect(forced(n4.setting("node.n4.quorum_votes="+votes)), api.Done)
	}
	c.net.Heal()
	n2.crash()
	n2.boot()
	if c.world.RunFor(30 * time.Second); !n1.state().Quorate || !n2.state().Quorate || !n4.state().Quorate {
		t.Errorf("n1, n2 and n4 have quorum: %t, %t, %t", n1.state().Quorate, n2.state().Quorate, n4.state().Quorate)
	}
}

func TestAnotherClusterWithTheSameKeyKeepsQuorum(t *testing.T) {
	c := newCluster(t, 1, 3, "totem.cluster_uuid=1")
	c.permitsTwoQuorums = true
	n1, n2, n3 := c.hosts[0], c.hosts[1], c.hosts[2]
	alone := c.edit(c.withoutNode(c.withoutNode(n3.text(), n1), n2), "totem.cluster_uuid=2")
	c.stop(n3)
	n1.expect(n1.setting("a.b=c"), api.Done)
	n3.provision(alone, firstKey)
	n3.boot()
	if c.world.RunFor(10 * time.Second); !n3.state().Quorate || !n1.state().Quorate {
		t.Error("one of the clusters has no quorum")
	}
}

func TestOnlyCommittedFilesSpread(t *testing.T) {
	c := newCluster(t, 1, 3)
	n1, n2, n3 := c.hosts[0], c.hosts[1], c.hosts[2]
	c.stop(n2)
	n1.expect(n1.setting("a.b=c"), api.Done)
	committed := n1.text()

	// n2 receives the committed file, although its only source has been edited.
	c.stop(n1, n3)
	n3.files[confPath] = c.edit(committed, "x.y=z")
	n3.boot()
	n2.boot()
	if c.world.RunFor(10 * time.Second); !bytes.Equal(n2.text(), committed) {
		t.Fatalf("n2 has:\n%s", n2.text())
	}

	// A higher revision spreads neither by itself, nor with the next change on that node.
	n1.boot()
	c.stop(n3)
	n3.files[confPath] = c.edit(committed, "x.y=z", api.RevisionKey+"=9-0")
	n3.boot()
	c.world.RunFor(20 * time.Second)
	n3.expect(n3.setting("a.b=d"), api.NeedsForce, "Kind:overwrite")
	if !bytes.Equal(n1.text(), committed) || !bytes.Equal(n2.text(), committed) {
		t.Fatalf("n1 has:\n%s", n1.text())
	}
	n1.expect(accepting(n1.setting("a.b=d"), api.RiskOverwrite), api.Done)
	if c.converge(); has(n3.text(), "x.y") {
		t.Error("n3 keeps its edit")
	}
}

func TestRisksOfKeys(t *testing.T) {
	c := newCluster(t, 1, 4, "totem.cluster_uuid=1", "quorum.auto_tie_breaker=1")
	n1 := c.hosts[0]
	for setting, kind := range map[string]api.Kind{
		"totem.cluster_name=other": api.RiskIdentity, "totem.cluster_uuid": api.RiskIdentity,
		"totem.token_retransmit=60000": api.RiskTimeout, "totem.hold=60000": api.RiskTimeout,
		"totem.send_join=60000": api.RiskTimeout, "totem.fail_recv_const=1": api.RiskTimeout,
		"totem.heartbeat_failures_allowed=1": api.RiskTimeout, "quorum.expected_votes_tracking=1": api.RiskVotes,
		"quorum.auto_tie_breaker_node=highest": api.RiskSplitBrain, "resources.watchdog_device=/dev/watchdog": api.RiskWatchdog,
		"totem.max_network_delay=60": "", "resources.watchdog_timeout=10": "", "quorum.wait_for_all=0": "", "totem.token=1000": "",
	} {
		req := n1.setting(setting)
		if req.DryRun = true; kind != "" {
			n1.expect(req, api.NeedsForce, "Kind:"+string(kind))
		}
		n1.expect(accepting(req, kind), api.Done)
	}
}

func TestPendingRestart(t *testing.T) {
	c := newCluster(t, 1, 1)
	n1 := c.hosts[0]
	for _, step := range [][2]string{
		{"quorum.wait_for_all=1", "quorum.wait_for_all"}, {"system.sched_rr=no", "quorum.wait_for_all system.sched_rr"},
		{"quorum.wait_for_all", "system.sched_rr"}, {"system.sched_rr=yes", ""},
	} {
		n1.expect(n1.setting(step[0]), api.Done)
		c.await("the upgrade", n1.upgrade)
		c.world.RunFor(time.Second)
		if keys, _ := n1.keys.GetString("config.pending_restart"); keys != step[1] {
			t.Errorf("after %s, a restart is pending for %q", step[0], keys)
		}
	}
}

// corosyncctl join asks for the vote of a node as soon as that is a member, which may be before the members have exchanged their votes.
func TestVoteForNodeThatIsJoining(t *testing.T) {
	c := newCluster(t, 1, 2, "node.n2.quorum_votes=0")
	n1, n2 := c.hosts[0], c.hosts[1]
	c.stop(n2)
	grant := n1.setting("node.n2.quorum_votes=1")
	grant.Accept = []api.Kind{api.RiskVotes}
	n1.latency, n2.latency = time.Microsecond, time.Microsecond
	n2.boot()
	if !c.world.RunUntil(time.Minute, func() bool { return len(n1.node.Router().Members()) == 2 }) {
		t.Fatal("n2 has not joined")
	}
	n1.expect(grant, api.Busy, "synchronizing")
	n1.expect(grant, api.Done)
}
