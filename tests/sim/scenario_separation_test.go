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

// lossyPair has two nodes with a nearly dead link.
func lossyPair(seed uint64) faults.Scenario {
	s := fiveMinutes(seed, 2, 1000, fault.Fault{Kind: fault.Loss, Node: 1 + int(seed%2), Percent: float64(80 + seed%12)})
	s.Duration, s.Traffic = 3*time.Minute, faults.Pmxcfs()
	return s
}

func TestOneOfTwoStalledNodesContinues(t *testing.T) {
	t.Parallel()
	for n := range sample(uint64(12)) {
		device, tieBreaker, weighted := lossyPair(n), lossyPair(n), lossyPair(n)
		device.Device, tieBreaker.TieBreaker, weighted.Votes = faults.FFSplit, true, []int{2, 1}
		for _, s := range []faults.Scenario{device, tieBreaker, weighted} {
			if _, a := available(t, s); a.score.Resets.Hosts().Len() != 1 {
				t.Errorf("%v: %v", s, a.score)
			}
		}
	}
}

// The contract exempts C nodes, so this test compares the totals.
func TestMixedPairLosesNoMoreThanUpstream(t *testing.T) {
	t.Parallel()
	var ours, upstream totalHarm
	for n := range sample(uint64(120)) {
		s := lossyPair(n)
		s.CNodes, s.Faults[0].Percent = []int{1 + int(n/2%2)}, float64(60+n%31)
		if s.TieBreaker = n%3 != 0; !s.TieBreaker {
			s.Device = faults.FFSplit
		}
		_, a := runScenario(s, Options{LogLevel: -1})
		ours.add(a.score)
		upstream.add(upstreamScore(s))
	}
	ours.compare(t, upstream)
}

// The contract knows no lossy link between sites, and would take all four nodes for healthy. So this test uses the score.
func TestDeviceChoosesBetweenTwoStalledHalves(t *testing.T) {
	t.Parallel()
	for n := range uint64(6) {
		loss := float64(80 + 2*n)
		s := fiveMinutes(n, 4, 1000, fault.Fault{Kind: fault.Loss, Groups: [][]int{{1, 2}, {3, 4}}, Percent: loss})
		if n%2 == 1 {
			s.Faults = []fault.Fault{{Kind: fault.Loss, Node: 3, Percent: loss}, {Kind: fault.Isolate, Node: 4}}
		}
		s.Device, s.Token, s.Duration, s.Traffic = faults.FFSplit, 3*time.Second, 150*time.Second, faults.Pmxcfs()
		r, a := runScenario(s, Options{LogLevel: -1})
		if a.score.Resets.Hosts() != clients.SetOf(3, 4) || !a.score.Owners.Empty() || a.score.Lost > 0 {
			t.Errorf("seed %d: %v", n, a.score)
		}
		for _, v := range r.Violations {
			if n%2 == 1 || !slices.Contains([]string{"healthy-evicted", "missing-eviction", "long-stall"}, v.Property) {
				t.Errorf("seed %d: %v", n, v)
			}
		}
	}
}

// Node 3 returns at 30 s, in the middle of the stall.
func TestReturningNodeCompletesNoHalf(t *testing.T) {
	t.Parallel()
	for n := range uint64(6) {
		s := fiveMinutes(n, 4, 3000, fault.Fault{Kind: fault.Flap, Node: 3, Period: 30 * time.Second, Down: 27 * time.Second})
		s.Faults = append(s.Faults, fault.Fault{Kind: fault.Loss, Node: fault.AllNodes, Percent: 50})
		s.Device, s.Duration = faults.FFSplit, 41*time.Second
		if _, a := available(t, s); a.score.Resets.Hosts() != clients.SetOf(3) {
			t.Errorf("seed %d: %v", n, a.score)
		}
	}
}
