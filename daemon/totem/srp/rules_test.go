package srp

import (
	"testing"
	"time"
)

// The deviations from upstream are independent of each other, and none is needed for safety.
func TestEachRuleCanBeOmitted(t *testing.T) {
	for r := ruleDetector; r <= ruleSafeDelivery; r <<= 1 {
		w := ring(t, 4, func(c *Config) { c.omitted = r })
		w.loss = 0.05
		for round := range 6 {
			for i, n := range w.nodes {
				n.group = round % 2 * (i % 2)
				for range 20 {
					n.send(100)
				}
			}
			w.runFor(4 * time.Second)
		}
		w.loss = 0
		for _, n := range w.nodes {
			n.group = 0
		}
		w.runUntilFormed(time.Minute)
		w.runFor(time.Second)
		if err := checkHistories(w.hists, true); err != nil {
			t.Errorf("without rule %#x: %v", r, err)
		}
	}
}
