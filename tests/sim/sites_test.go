package sim

import "testing"

// A stall continues after a short partition has healed: through a paced backlog, or through the merges of other nodes.
func TestRecoveredNodesAreNotQuarantined(t *testing.T) {
	for _, p := range []Plan{NewSitesPlan(9963), NewSitesPlan(284)} {
		for _, v := range RunPlan(p, Options{LogLevel: -1}).Violations {
			t.Errorf("seed %d: %v", p.Seed, v)
		}
	}
}
