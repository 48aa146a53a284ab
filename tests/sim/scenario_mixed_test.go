//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// mixedRing is a fault of 40 s in a cluster with C nodes.
func mixedRing(seed uint64, nodes int, cNodes []int, traffic faults.Traffic, f fault.Fault) faults.Scenario {
	s := fiveMinutes(seed, nodes, 0, f)
	s.CNodes, s.Traffic, s.Duration = cNodes, traffic, 40*time.Second
	return s
}

// The successor of the C node retransmits whole frames, at the lowest pacing rate.
func TestPacingMakesNoCulprit(t *testing.T) {
	t.Parallel()
	available(t, mixedRing(10319, 5, []int{1}, faults.Steady(100_000), fault.Fault{Kind: fault.Loss, Node: fault.AllNodes, Percent: 15}))
}

// A whole frame needs about a hundred attempts to reach the lossy node. C nodes continue meanwhile, and keep it.
func TestLaggardHoldsUpNobody(t *testing.T) {
	t.Parallel()
	for n := range sample(6) {
		loss := fault.Fault{Kind: fault.Loss, Node: 1 + n/3, Percent: 10, Direction: fault.Inbound}
		s := mixedRing(uint64(2+n), 3, [][]int{{1, 2}, {2}, {1}}[n%3], faults.Pacemaker(), loss)
		s.Duration = 6 * time.Minute
		_, a := available(t, s)
		if c := upstreamScore(s); a.score.Resets.Count() > 0 || a.score.Stalled > c.Stalled {
			t.Errorf("%v: %v; with upstream's rules: %v", s, a.score, c)
		}
	}
}

func TestEvictionSparesHealthyNodesOfAMixedRing(t *testing.T) {
	t.Parallel()
	rejected := mixedRing(8195, 5, []int{1, 3, 5}, faults.DLM(), fault.Fault{Kind: fault.Flap, Node: 2, Down: 900 * time.Millisecond, Period: time.Second})
	rejected.Votes = []int{1, 1, 1, 1, 2}
	recovering := mixedRing(7411, 4, []int{2, 3}, faults.Pmxcfs(), fault.Fault{Kind: fault.Flap, Node: 4, Down: 2500 * time.Millisecond, Period: 5 * time.Second})
	recovering.Token = time.Second
	for name, s := range map[string]faults.Scenario{
		"a member declares it failed":       rejected,
		"it is quarantined in a recovery":   recovering,
		"its own consensus timeout expires": mixedRing(9951, 5, []int{1, 3, 4}, faults.Steady(10_000), fault.Fault{Kind: fault.Loss, Node: 2, Percent: 90}),
	} {
		var reset clients.Set
		for range 2 { // the faulty node can survive a run
			_, a := available(t, s)
			if reset, s.Seed = reset.Union(a.score.Resets.Hosts()), s.Seed+1; !a.score.Owners.Empty() {
				t.Errorf("%s: %v", name, a.score)
			}
		}
		if reset != clients.SetOf(s.Faulty()...) {
			t.Errorf("%s: hosts %v are reset", name, reset)
		}
	}
}

// The laggard lacks the messages of node 2, whose first probes to the others can all arrive by chance.
func TestLossySenderWaivesNoReceipts(t *testing.T) {
	t.Parallel()
	for n := range 40 {
		loss := fault.Fault{Kind: fault.Loss, Node: 2, Percent: float64(14 + n/2), Direction: fault.Outbound}
		s := mixedRing(uint64(n), 3+n%3, []int{1, 3}[:1+n%2], faults.DLM(), loss)
		s.Writer, s.Duration = 2, 30*time.Second
		if _, a := available(t, s); a.score.Lost+a.score.LastPass > 0 {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// compareTimings runs a scenario with several timings, and compares the totals with those of upstream's rules.
func compareTimings(t *testing.T, s faults.Scenario, timings uint64) {
	t.Helper()
	var ours, upstream totalHarm
	for s.Seed = range timings {
		_, a := runScenario(s, Options{LogLevel: -1})
		ours.add(a.score)
		upstream.add(upstreamScore(s))
	}
	ours.compare(t, upstream)
}

func TestMinorityDoesNotEvictItsAccuser(t *testing.T) {
	t.Parallel()
	s := mixedRing(0, 5, []int{1, 3, 4}, faults.Steady(60_000), fault.Fault{Kind: fault.Loss, Node: 4, Percent: 90, Direction: fault.Inbound})
	s.Votes, s.Token = []int{1, 1, 1, 5, 1}, 3*time.Second
	compareTimings(t, s, 10)
}

// Node 3 waits in COMMIT for the token timeout, and keeps quorum meanwhile.
func TestCNodeInCommitIsNoSecondOwner(t *testing.T) {
	t.Parallel()
	compareTimings(t, faults.DrawAny(17042), 6)
}
