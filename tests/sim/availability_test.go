//go:build system

package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/seed"
)

func TestRareLastingFaults(t *testing.T) {
	for name, seed := range map[string]uint64{
		"clone of a C node has used its knet numbers": 491,
		"tokens pass a node that answers no probe":    1105,
		"members accept different incarnations":       1507,
		"stalls begin late in each pause":             1987,
		"outage begins during a stall":                2246,
		"slight loss causes a long stall":             2384,
		"only old messages make progress":             2465,
		"round trip exceeds the ping interval":        2793,
		"one node accuses under loss everywhere":      3713,
		"two quarantined nodes share a ring":          5011,
		"clone fills in the commit token":             8562,
		"pauses are shorter than the probe timeout":   11144,
		"pacing delays the probes of a healthy node":  14798,
		"C node installs a ring too early":            17514,
		"clique prefers a node that has failed":       445,
		"one retransmission for each token hold":      828,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			available(t, faults.Draw(seed))
		})
	}
}

func TestLossyNode(t *testing.T) {
	t.Parallel()
	available(t, fiveMinutes(1, 3, 3000, fault.Fault{Kind: fault.Loss, Node: 3, Percent: 50}))
	available(t, fiveMinutes(87, 3, 100_000, fault.Fault{Kind: fault.Loss, Node: 3, Percent: 20, Direction: fault.Outbound}))
}

func TestFlappingNode(t *testing.T) {
	t.Parallel()
	available(t, fiveMinutes(1, 4, 200, fault.Fault{Kind: fault.Flap, Node: 1, Period: 8 * time.Second, Down: 6 * time.Second}))
	available(t, fiveMinutes(2, 5, 200, fault.Fault{Kind: fault.Flap, Node: 3, Period: time.Minute, Down: 15 * time.Second}))
}

// Moderate loss costs neither a stall nor a member, although hardly any large frame arrives whole.
func TestLossOfFragmentsIsMasked(t *testing.T) {
	t.Parallel()
	r, a := available(t, fiveMinutes(1, 3, 60_000, fault.Fault{Kind: fault.Loss, Node: 3, Percent: 10}))
	if a.Longest > 3*time.Second || r.Rings > 3*3 || r.Faults["quarantine at the end"] > 0 {
		t.Errorf("%v, %d configurations, %v", a.Gaps, r.Rings, r.Faults)
	}
}

// A C node retransmits a lost token late, so stalls are long. It also sends no reports, so one node's verdict counts.
func TestLossEverywhereQuarantinesNobody(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		s := fiveMinutes(seed+1, 3, 3000, fault.Fault{Kind: fault.Loss, Node: fault.AllNodes, Percent: float64(10 + seed%2*10)})
		s.CNodes, s.Token = []int{1}, []time.Duration{1, 3, 10}[seed%3]*time.Second
		available(t, s)
	}
}

func TestSickNodeInALossyNetwork(t *testing.T) {
	t.Parallel()
	for _, f := range []fault.Fault{
		{Kind: fault.Loss, Node: 3, Percent: 50},
		{Kind: fault.Narrow, Node: 3, BitsPerSecond: 256_000, Delay: 200 * time.Millisecond},
		{Kind: fault.Narrow, Node: 3, BitsPerSecond: 1_000_000, Delay: 100 * time.Millisecond},
	} {
		s := fiveMinutes(4, 5, 3000, f)
		s.Duration, s.Faults = time.Minute, append(s.Faults, fault.Fault{Kind: fault.Loss, Node: fault.AllNodes, Percent: 5})
		if _, a := available(t, s); a.lostQuorum || a.evicted || a.Longest > contract.LongestStall(s) {
			t.Errorf("%v: %v, quorum lost: %t, healthy node evicted: %t", s, a.Gaps, a.lostQuorum, a.evicted)
		}
	}
}

func TestAvailabilitySweep(t *testing.T) {
	harness.Require(t, harness.Long)
	var list []fault.Fault
	for _, percent := range []int{1, 5, 10, 15, 20, 30, 40, 50, 60, 70, 90} {
		for _, d := range []fault.Direction{fault.Both, fault.Inbound, fault.Outbound} {
			list = append(list, fault.Fault{Kind: fault.Loss, Percent: float64(percent), Direction: d})
		}
	}
	for _, seconds := range []time.Duration{1, 2, 3, 5, 8, 12, 20, 40, 60} {
		for _, percent := range []time.Duration{15, 50, 75, 90} {
			list = append(list, fault.Fault{Kind: fault.Flap, Period: seconds * time.Second, Down: seconds * time.Second * percent / 100})
		}
	}
	seed := seed.One(t, 1)
	for i, f := range list {
		for _, nodes := range []int{3, 5} {
			for _, size := range []int{200, 3000, 100_000} {
				f.Node = 1 + (int(seed)+i)%nodes
				s := fiveMinutes(seed, nodes, size, f)
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					t.Parallel()
					available(t, s)
				})
				seed++
			}
		}
	}
}

// Of two nodes neither can be quarantined. Upstream's links are too slow to rejoin a node that is back for two seconds.
func TestFlappingPeerOfTwo(t *testing.T) {
	t.Parallel()
	if _, a := available(t, fiveMinutes(1, 2, 200, fault.Fault{Kind: fault.Flap, Node: 2, Period: 10 * time.Second, Down: 8 * time.Second})); a.Stalled > 15*time.Second {
		t.Error(a.Gaps)
	}
}

// Probes are far less frequent in a large ring.
func TestLossyNodeOfMany(t *testing.T) {
	t.Parallel()
	s := fiveMinutes(1, 24, 3000, fault.Fault{Kind: fault.Loss, Node: 3, Percent: 70})
	s.Duration, s.Traffic.Interval = time.Minute, time.Second
	available(t, s)
}

// Beyond ten nodes the probes start later. The drawn scenarios are smaller.
func TestFaultyNodeOfTwelve(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for _, cNodes := range [][]int{nil, {1}} {
		for _, f := range []fault.Fault{
			{Kind: fault.Loss, Node: 3, Percent: 30},
			{Kind: fault.Delay, Node: 3, Delay: 150 * time.Millisecond},
			{Kind: fault.Flap, Node: 3, Period: 3 * time.Second, Down: 1500 * time.Millisecond},
		} {
			s := fiveMinutes(1, 12, 3000, f)
			s.CNodes, s.Duration, s.Traffic.Interval = cNodes, 2*time.Minute, 400*time.Millisecond
			available(t, s)
		}
	}
}
