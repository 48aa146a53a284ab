//go:build system

package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Loss on all paths silences some of them for a moment. Single runs differ by chance, so the totals count.
func TestHeavyLossIsNoPartialPartition(t *testing.T) {
	t.Parallel()
	var ours, upstream int
	for n := range 24 {
		s := fiveMinutes(uint64(n), 4+n%4, 200, fault.Fault{Kind: fault.Loss, Node: fault.AllNodes, Percent: float64(72 + n/2)})
		s.Duration = 40 * time.Second
		_, a := runScenario(s, Options{LogLevel: -1})
		s.CNodes = a.run.All().IDs()
		_, c := runScenario(s, Options{LogLevel: -1})
		ours, upstream = ours+a.score.Resets.Hosts().Len(), upstream+c.score.Resets.Hosts().Len()
	}
	t.Logf("%d hosts are reset, and %d with upstream's rules", ours, upstream)
	if ours > upstream {
		t.Fail()
	}
}

// One of three hosts is dead, so excluding the lossy one would leave nobody with quorum.
func TestCliqueNeedsQuorum(t *testing.T) {
	t.Parallel()
	for n := range uint64(100) {
		s := fiveMinutes(n, 3, 200, fault.Fault{Kind: fault.Loss, Node: 1, Percent: 70})
		s.Token, s.Duration, s.Faults = time.Second, 25*time.Second, append(s.Faults, fault.Fault{Kind: fault.Pause, Node: 3})
		if _, a := runScenario(s, Options{LogLevel: -1}); a.lostQuorum {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// Node 1 is evicted for its broken path to the C daemon on node 2, and tries to return. Node 3 reaches both.
func TestCliqueKeepsAMemberThatSendsNoReports(t *testing.T) {
	t.Parallel()
	s := faults.DrawAny(1408)
	if !slices.Equal(s.CNodes, []int{2}) || s.Faults[0].Peer != 2 {
		t.Fatalf("the seed draws another scenario: %v", s)
	}
	if _, a := available(t, s); a.score.Resets.Hosts() != clients.SetOf(1) {
		t.Error(a.score)
	}
}

// The clone forms rings with a lossy member, and must not make the others evict the original before that has lost quorum.
func TestCloneBesideALossyMember(t *testing.T) {
	t.Parallel()
	available(t, faults.DrawAny(10825))
}

// One end of the broken path has most of the votes. Without it, all other nodes would be fenced.
func TestCliqueKeepsTheVotes(t *testing.T) {
	t.Parallel()
	for nodes := 3; nodes <= 7; nodes++ {
		for heavy := 2; heavy <= 3; heavy++ {
			s := fiveMinutes(1, nodes, 200, fault.Fault{Kind: fault.Cut, Node: 2, Peer: 3})
			s.Transport, s.Duration, s.Votes = "udpu", 30*time.Second, slices.Repeat([]int{1}, nodes)
			s.Votes[heavy-1] = nodes
			if _, a := available(t, s); a.score.Resets.Hosts() != clients.SetOf(5-heavy) {
				t.Errorf("%v: %v", s, a.score)
			}
		}
	}
}

// Each recovery fills the queue of node 1, which then receives no heartbeats for a moment. Its votes would let it continue alone.
func TestSlowRecoveryIsNoPartialPartition(t *testing.T) {
	t.Parallel()
	for n := range uint64(12) {
		s := fiveMinutes(n, 3, 200, fault.Fault{Kind: fault.Narrow, Node: 1, BitsPerSecond: 256_000, Delay: time.Second})
		s.Token, s.Duration, s.Traffic, s.Votes = time.Second, 40*time.Second, faults.Pmxcfs(), []int{3, 1, 1}
		s.CNodes = [][]int{nil, {2}, {3}}[n%3]
		if _, a := available(t, s); a.score.Lost+a.score.LastPass > 0 || a.score.Resets.Hosts().Len() > 0 {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// The commit token ends at a corosync-go node, whose successor then declares it failed. The C nodes before it are still in COMMIT.
func TestBrokenPathToACNodeEvictsOneNode(t *testing.T) {
	t.Parallel()
	for n := range 24 {
		nodes, from := 5+n%3, 2+n%2
		s := fiveMinutes(uint64(n), nodes, 200, fault.Fault{Kind: fault.Cut, Node: from, Peer: from + 1})
		s.Duration, s.CNodes = 20*time.Second, slices.Delete([]int{1, 2, 3, 4, 5, 6, 7}[:nodes], from-1, from)
		if _, a := available(t, s); a.score.Resets.Hosts() != clients.SetOf(from) {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// The token does not use the path between nodes 1 and 3, and the others retransmit what it drops.
func TestBrokenPathBesideTheTokenEvictsNobody(t *testing.T) {
	t.Parallel()
	for _, upstream := range [][]int{nil, {1, 2, 3, 4}} {
		s := fiveMinutes(1, 4, 200, fault.Fault{Kind: fault.Cut, Node: 1, Peer: 3})
		s.Transport, s.Duration, s.CNodes = "udpu", time.Minute, upstream
		if _, a := runScenario(s, Options{LogLevel: -1}); a.score.Resets.Hosts().Len() != 0 {
			t.Errorf("C nodes %v: %v", upstream, a.score)
		}
	}
}
