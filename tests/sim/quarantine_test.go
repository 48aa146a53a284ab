package sim

import "testing"

// The only node that has quarantined another one restarts during the probation.
func TestQuarantineEndsWithTheNodeThatImposedIt(t *testing.T) {
	for _, v := range RunPlan(NewPlan(8777), Options{LogLevel: -1}).Violations {
		t.Error(v)
	}
}
