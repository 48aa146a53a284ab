package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// passing is a cluster with the default timeouts, and a fault that occurs count times.
func passing(nodes int, f fault.Fault, count int, length, period time.Duration) faults.Scenario {
	s := fiveMinutes(1, nodes, 200, f)
	s.Length, s.Period, s.Repeats = length, period, count-1
	s.Duration = s.Episodes()[s.Repeats].To + s.StallLimit()
	return s
}

func TestNoHarmFromIsolatedWriter(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		for _, groups := range [][][]int{{{1, 2}, {3}}, {{1, 2, 5}, {3, 4}}} {
			s := passing(len(groups[0])+len(groups[1]), fault.Fault{Kind: fault.Partition, Groups: groups}, 1, 13*time.Second, 0)
			s.Seed, s.Writer, s.Traffic.Interval = seed, 3, time.Second
			if _, a := available(t, s); a.score.Lost > 0 {
				t.Error(a.score)
			}
		}
	}
}

func TestNoHarmFromSecondOutage(t *testing.T) {
	t.Parallel()
	if _, a := available(t, passing(3, fault.Fault{Kind: fault.Isolate, Node: 3}, 2, 10*time.Second, 65*time.Second)); !a.score.Resets.Proxmox.Empty() {
		t.Error(a.score)
	}
}

func TestNoHarmFromShortPauses(t *testing.T) {
	t.Parallel()
	available(t, passing(3, fault.Fault{Kind: fault.Pause, Node: 3}, 10, 2*time.Second, 8*time.Second))
}

func TestNoHarmFromOneLossBurst(t *testing.T) {
	t.Parallel()
	for node := 1; node <= 3; node++ {
		s := passing(3, fault.Fault{Kind: fault.Loss, Node: node, Percent: 70}, 1, 5*time.Second, 0)
		s.Traffic = faults.Steady(3000)
		available(t, s)
	}
}

func TestNoHarmFromWeightedNode(t *testing.T) {
	t.Parallel()
	// The longer outages would evict a node with one vote.
	for _, length := range []time.Duration{1500 * time.Millisecond, 5 * time.Second} {
		s := passing(3, fault.Fault{Kind: fault.Isolate, Node: 1}, 10, length, length+3500*time.Millisecond)
		s.Votes = []int{3, 1, 1}
		if _, a := available(t, s); a.score.Resets.Count() > 0 {
			t.Error(a.score)
		}
	}
}

func TestNoHarmBesideQuorumDevice(t *testing.T) {
	t.Parallel()
	for _, algorithm := range []string{faults.FFSplit, faults.LMS} {
		// The longer pauses exceed the token timeout, and evict the node.
		for _, length := range []time.Duration{3 * time.Second, 5 * time.Second} {
			s := passing(4, fault.Fault{Kind: fault.Pause, Node: 4}, 4, length, length+2*time.Second)
			s.Device = algorithm
			if _, a := available(t, s); a.Longest > length+3*time.Second {
				t.Errorf("%v: %v", s, a.score)
			}
		}
	}
}
