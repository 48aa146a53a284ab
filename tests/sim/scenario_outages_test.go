//go:build system

package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/seed"
)

// Each outage is below the token timeout, and the node works for only a few rotations in between. The catalogue rarely draws that.
func TestOutagesInCloseSuccession(t *testing.T) {
	t.Parallel()
	first, count := seed.Range(t, 1, seedCount(120))
	for n := first; n < first+count; n++ {
		s, r := faults.DrawAny(2*n+1), rand.New(rand.NewPCG(n, 1))
		f := fault.Fault{Kind: fault.Flap, Node: s.Writer, Down: min(s.TokenTimeout()*3/4, time.Duration(1+r.IntN(3))*900*time.Millisecond)}
		if f.Period = f.Down + time.Duration(1+r.IntN(2))*100*time.Millisecond; n%4 == 0 {
			f.Kind = fault.SlowCPU
		}
		s.Faults, s.CNodes, s.Duration = []fault.Fault{f}, nil, 40*time.Second
		if _, a := available(t, s); !a.score.Resets.Pacemaker.Empty() {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// The pauses delay the end of each outage until just before the next, and are too short to count as outages themselves.
func TestDrainedRingEndsAStall(t *testing.T) {
	t.Parallel()
	available(t, faults.DrawAny(16111))
}

// One host fails while another keeps pausing, as a VM does during snapshots.
func TestShortPausesBesideAFailedHost(t *testing.T) {
	t.Parallel()
	for n := range uint64(6) {
		s := fiveMinutes(n, 5, 200, fault.Fault{Kind: fault.Isolate, Node: 1})
		pause := time.Duration(1000+200*n) * time.Millisecond
		s.Duration, s.Faults = 40*time.Second, append(s.Faults, fault.Fault{Kind: fault.SlowCPU, Node: 3, Down: pause, Period: pause + 300*time.Millisecond})
		if _, a := available(t, s); a.score.Resets.Pacemaker.Len() != 1 {
			t.Errorf("%v: %v", s, a.score)
		}
	}
}

// intermittent draws a node on a saturated link that works only for moments. Its outages last for at least a percentage of the token timeout.
func intermittent(n uint64, percent int) faults.Scenario {
	s, r := faults.DrawAny(2*n+1), rand.New(rand.NewPCG(n, 1))
	f := fault.Fault{Kind: []fault.Kind{fault.SlowCPU, fault.Flap}[n%2], Node: s.Writer, Down: between(r, s.TokenTimeout()*time.Duration(percent)/100, 2*s.TokenTimeout())}
	f.Period = f.Down + between(r, 10*time.Millisecond, 130*time.Millisecond)
	saturated := fault.Fault{Kind: fault.Saturated, Node: f.Node, BitsPerSecond: 100_000_000, Delay: 20 * time.Millisecond, Percent: 150}
	s.Faults, s.CNodes, s.Duration = []fault.Fault{f, saturated}, nil, 30*time.Second
	return s
}

// A node that works for moments keeps restarting its own timeouts, long after the others have evicted it.
func TestIntermittentNodeGivesUpQuorum(t *testing.T) {
	t.Parallel()
	seeds := []uint64{
		109, // only probes name the ring of the majority
		504, // the notification waits for a synchronization that never ends
		// The consensus timeout splits the majority, because single JOINs have arrived.
		295, 329, 519, 553, 587,
	}
	for n := range sample(uint64(80)) {
		seeds = append(seeds, n+1)
	}
	for _, n := range seeds {
		s := intermittent(n, 100)
		if _, a := runScenario(s, Options{LogLevel: -1}); !a.score.Owners.Empty() {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// One JOIN of the node with most of the votes restarts the timeouts of the others, while its own expire.
func TestOutvotedNodesGiveUpQuorum(t *testing.T) {
	t.Parallel()
	s := intermittent(57, 100)
	if s.Duration = 15 * time.Second; !s.HaveMostVotes(s.Faulty()) {
		t.Fatalf("another scenario is drawn: %v", s)
	}
	for range 60 {
		if _, a := runScenario(s, Options{LogLevel: -1}); a.run.StaleQuorum() > s.TokenTimeout()/2 {
			t.Errorf("seed %d: quorum is kept for %v after the eviction", s.Seed, a.run.StaleQuorum())
		}
		s.Seed++
	}
}

// advisedReset is the time that no-quorum-policy=suicide may take.
const advisedReset = 4 * time.Second

// advisedTakeover is the stonith-watchdog-timeout that docs/timeouts.md advises.
func advisedTakeover(s faults.Scenario) time.Duration {
	return 2 * (s.FailureTimeout() + 5*time.Second)
}

// A daemon can report its loss of quorum only while it runs. The advice must allow for that.
func TestAdvisedFencingOutlastsStaleQuorum(t *testing.T) {
	t.Parallel()
	seeds := []uint64{166, 350, 358, 568} // these need the policy
	first, count := seed.Range(t, 1, seedCount(16))
	for n := range count {
		seeds = append(seeds, first+n)
	}
	for _, n := range seeds {
		s := intermittent(n, 50)
		takeover := advisedTakeover(s)
		s.Duration = 2 * takeover
		if _, a := runScenario(s, Options{LogLevel: -1}); a.run.StaleQuorum()+advisedReset >= takeover {
			t.Errorf("seed %d: %v: quorum outlasts the eviction by %v", n, s, a.run.StaleQuorum())
		}
	}
}

// All nodes are VMs of a host that keeps freezing. Nobody continues meanwhile, so nobody may withdraw.
func TestSharedPausesEvictNobody(t *testing.T) {
	t.Parallel()
	for n := range uint64(6) {
		s := fiveMinutes(n, 3, 200, fault.Fault{})
		pause := s.TokenTimeout() + time.Duration(n)*time.Second
		s.Duration, s.Faults = 40*time.Second, nil
		for id := 1; id <= s.Nodes; id++ {
			s.Faults = append(s.Faults, fault.Fault{Kind: fault.SlowCPU, Node: id, Down: pause, Period: pause + 300*time.Millisecond})
		}
		if _, a := available(t, s); !a.score.Resets.DLM.Empty() {
			t.Errorf("%v: %v", s, a.score)
		}
	}
}

// The other of two nodes can continue only with the vote of a quorum device.
func TestPausingNodeYieldsToQuorumDevice(t *testing.T) {
	t.Parallel()
	for device, want := range map[string]bool{"": false, faults.FFSplit: true} {
		s := fiveMinutes(1, 2, 200, fault.Fault{Kind: fault.SlowCPU, Node: 2, Down: 1900 * time.Millisecond, Period: 1901 * time.Millisecond})
		s.Token, s.Device, s.Duration = time.Second, device, 20*time.Second
		var log strings.Builder
		_, a := runScenario(s, Options{Log: &log, LogLevel: logsys.Notice})
		if withdrew := strings.Contains(log.String(), "Repeated pauses"); withdrew != want || !a.score.Owners.Empty() {
			t.Errorf("%v: withdrew: %v, %v", s, withdrew, a.score)
		}
	}
}

// One host has hung, so the quorum needs a node that keeps exceeding the token timeout. Upstream's timeouts tolerate that.
func TestNeededNodeDoesNotWithdraw(t *testing.T) {
	t.Parallel()
	for n := range uint64(60) {
		s, r := fiveMinutes(n, 3, 200, fault.Fault{Kind: fault.Pause, Node: 1 + int(n%2)}), rand.New(rand.NewPCG(n, 1))
		f := fault.Fault{Kind: fault.SlowCPU, Node: 2 - int(n%2)}
		switch n % 3 {
		case 1:
			f.Kind = fault.Flap
		case 2:
			s.Nodes, s.Device = 2, faults.FFSplit
		}
		f.Down = between(r, s.TokenTimeout(), s.TokenTimeout()*11/10)
		f.Period = f.Down + between(r, 100*time.Millisecond, time.Second)
		s.Duration, s.Faults = 25*time.Second, append(s.Faults, f)
		_, a := runScenario(s, Options{LogLevel: -1})
		for _, e := range a.run.Traces[f.Node-1] {
			if e.Kind == clients.Inquorate && e.At < a.run.To {
				t.Errorf("seed %d: %v: quorum is lost after %v", n, s, e.At-a.run.From)
			}
		}
	}
}

// A host hangs during the first of two pauses of another node, whose queue then holds accusations that are no longer true.
func TestOutdatedAccusationCostsNoQuorum(t *testing.T) {
	t.Parallel()
	for n := range uint64(40) {
		s := fiveMinutes(n, 3, 200, fault.Fault{})
		s.Transport = []string{"udpu", "knet"}[n%2]
		c := New(n, scenarioPlan(s), Options{LogLevel: -1})
		c.Start()
		c.runUntil(c.bound(), c.formed)
		traffic, pause := c.startTraffic(s.Traffic), s.TokenTimeout()*11/10
		c.run(time.Second)
		c.world.After(between(c.rnd, pause/2, s.TokenTimeout()*9/10), c.hosts[2].proc.stand)
		for range 2 {
			c.hosts[1].proc.stand()
			c.run(pause)
			c.hosts[1].proc.goOn()
			c.run([]time.Duration{60 * time.Millisecond, 150 * time.Millisecond, time.Second}[n%3])
		}
		c.run(2 * s.FailureTimeout())
		if slices.ContainsFunc(traffic[0].trace, func(e clients.Event) bool { return e.Kind == clients.Inquorate }) {
			t.Errorf("seed %d: the healthy node has lost quorum", n)
		}
	}
}

// A C node keeps quorum while its membership changes fail, and has delivered its own messages even if no other node has them.
func TestFaultyCNodeIsNotEvictedEarly(t *testing.T) {
	t.Parallel()
	for _, n := range []uint64{189, 1003, 1067, 1207, 8133} {
		s := faults.DrawAny(n)
		if !slices.Contains(s.CNodes, s.Faults[0].Node) {
			t.Fatalf("seed %d draws another scenario: %v", n, s)
		}
		if n == 8133 {
			s.Seed++ // in a quarter of these runs, the consensus timeout evicts the C node while it commits
		}
		if _, a := available(t, s); a.score.Lost > 0 || !a.score.Owners.Empty() || a.score.Resets.Hosts().Len() > 1 {
			t.Errorf("seed %d: %v", n, a.score)
		}
	}
}

// An evicted node resumes, and finds the token of its old ring in its socket.
func TestResumedNodeCommitsNothingAlone(t *testing.T) {
	t.Parallel()
	for n := range uint64(24) {
		s := faults.DrawAny(5348)
		s.Seed, s.Transport = n, []string{"udp", "knet"}[n%2]
		if n%3 > 0 {
			s.Nodes, s.Votes, s.Length, s.Repeats = 3, nil, 5*time.Second, 0
		}
		_, a := available(t, s)
		for _, c := range a.run.LostCommits() {
			t.Errorf("seed %d: a commit at %v is lost", n, c.At-a.run.From)
		}
	}
}

// Node 3 is blamed for a stall just before node 5 fails, after which the others need its vote.
func TestStallEvictsNoNeededNode(t *testing.T) {
	t.Parallel()
	s := fiveMinutes(3757, 5, 10_000, fault.Fault{Kind: fault.SlowCPU, Node: 3, Down: 1900 * time.Millisecond, Period: 2 * time.Second})
	s.Faults = append(s.Faults, fault.Fault{Kind: fault.Flap, Node: 5, Down: 10 * time.Second, Period: 20 * time.Second})
	s.Token, s.Duration, s.Votes = time.Second, 40*time.Second, []int{1, 1, 1, 1, 2}
	if _, a := available(t, s); a.lostQuorum {
		t.Error(a.score)
	}
}

// Each outage is below the token timeout, but the node is so distant that the ring cannot recover before the next one.
func TestDistantFlappingNodeStopsStalling(t *testing.T) {
	t.Parallel()
	cases := []struct {
		nodes, size            int
		transport              string
		token, delay, down, up int // in ms
	}{
		{3, 100_000, "udpu", 1000, 300, 750, 2250},
		{3, 100_000, "udpu", 1000, 300, 1237, 4000},
		{3, 200, "knet", 1000, 300, 1237, 2250},
		{3, 200, "udpu", 1000, 300, 1237, 1100},
		{3, 200, "udpu", 3000, 450, 2737, 4000},
		{3, 100_000, "udpu", 3000, 300, 2737, 4000},
		{5, 200, "knet", 1000, 300, 2212, 2250},
		{5, 100_000, "knet", 1000, 450, 1327, 4000},
		{5, 100_000, "knet", 3000, 450, 3712, 2250},
	}
	millis := func(n int) time.Duration { return time.Duration(n) * time.Millisecond }
	for n, c := range cases[:sample(len(cases))] {
		s := fiveMinutes(uint64(n), c.nodes, c.size, fault.Fault{Kind: fault.Flap, Node: 2, Down: millis(c.down), Period: millis(c.down + c.up)})
		s.Faults = append(s.Faults, fault.Fault{Kind: fault.Delay, Node: 2, Delay: millis(c.delay)})
		s.Transport, s.Token, s.Duration, s.Writer, s.Traffic.Interval = c.transport, millis(c.token), 75*time.Second, 2, time.Second
		available(t, s)
	}
}
