package sim

import "testing"

// A paced backlog prolongs a stall for seconds after a short partition has healed.
func TestRecoveredNodesAreNotQuarantined(t *testing.T) {
	for _, v := range RunPlan(NewSitesPlan(9963), Options{LogLevel: -1}).Violations {
		t.Error(v)
	}
}
