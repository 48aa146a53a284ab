package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestLargeSearch runs the first seeds of make sim-large.
func TestLargeSearch(t *testing.T) {
	harness.Require(t, harness.System)
	runSeeds(t, 1, 15, "large")
}

// Beyond ten nodes, probes start later and end sooner. The rules for evictions must hold there too.
func TestFaultyNodeAmongMany(t *testing.T) {
	harness.Require(t, harness.System)
	runSeeds(t, 1, 6, "nodes=11-20 lasting passing")
}

// largePlan is a ring whose timeouts and traffic per node do not depend on its size.
func largePlan(t *testing.T, nodes int, lines string) Plan {
	t.Helper()
	p, err := ParsePlan(strings.NewReader(fmt.Sprintf(`seed 1
		nodes %d
		transport knet
		token-ms 4000
		cold-start yes
		calm delay 200us jitter 50us
		rough delay 200us jitter 50us loss 0.01
		traffic size 1000 interval 5s
		%s`, nodes, lines)))
	harness.Must(t, err)
	return p
}

// A node's packets for each of its peers must not grow with the size. Quadratic growth would multiply them by four from one size to the next.
func TestPacketsGrowLinearly(t *testing.T) {
	const margin = 1.5
	sizes := harness.Pick(harness.Long, []int{8, 32}, []int{8, 32, 128})
	for name, event := range map[string]string{
		"no fault":     "loss",
		eventLoss:      "loss for 10s",
		eventRack:      "rack for 12s node 1 count 2",
		eventSwitch:    "switch for 20s spread 5s",
		eventColdStart: "cold-start spread 5s",
		eventRolling:   "rolling-upgrade spread 5s",
	} {
		t.Run(name, func(t *testing.T) {
			var perPeer []float64
			for i, n := range sizes {
				r := RunPlan(largePlan(t, n, "event name "+event), Options{LogLevel: -1})
				for _, v := range r.Violations {
					t.Errorf("%d nodes: %v", n, v)
				}
				perPeer = append(perPeer, float64(r.availability.packets)/float64(n*(n-1)))
				if i > 0 && perPeer[i] > margin*perPeer[i-1] {
					t.Errorf("a node sends %.0f packets for each peer among %d nodes, but %.0f among %d", perPeer[i], n, perPeer[i-1], sizes[i-1])
				}
			}
			t.Logf("packets for each peer among %v nodes: %.0f", sizes, perPeer)
		})
	}
}

// Each check of a large ring must detect a fault that its event does not explain.
func TestChecksOfLargeRings(t *testing.T) {
	for lines, want := range map[string][]string{
		"event name loss for 20s\nat 1s kill node 3 for 15s":                        {"healthy-evicted", "healthy-reset"},
		"event name switch for 1s\nat 500ms leave node 3 for 15s":                   {"healthy-evicted"},
		"event name switch for 20s resolve 10s":                                     {"slow-merge"},
		"event name rack for 20s node 1 count 2\nat 8s pause node 5 time 6s":        {"long-stall"},
		"event name rolling-upgrade spread 5s\nat 1s leave node 3 for 1s":           {"handover"},
		"event name rack for 20s node 1 count 2\nat 15s kill node 5 for 1s\nseed 2": {"healthy-evicted"},
		"event name earthquake": {"plan"},
	} {
		got := RunPlan(largePlan(t, 8, lines), Options{LogLevel: -1}).Violations
		for _, property := range want {
			if !slices.ContainsFunc(got, func(v Violation) bool { return v.Property == property }) {
				t.Errorf("%q: no %s in %v", lines, property, got)
			}
		}
	}
}
