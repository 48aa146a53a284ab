package faults

import (
	"fmt"
	"time"
)

// StallThreshold is the longest gap between two deliveries that is not a stall.
const StallThreshold = 1500 * time.Millisecond

// Gaps describes the pauses between deliveries.
type Gaps struct {
	Longest time.Duration
	Stalled time.Duration // the sum of the gaps above StallThreshold
}

// MeasureGaps rates the ascending delivery times between from and to. The gaps before the first delivery and after the
// last one count too.
func MeasureGaps(deliveries []time.Duration, from, to time.Duration) Gaps {
	var g Gaps
	last := from
	for _, t := range deliveries {
		if t > from && t < to {
			g.add(t - last)
			last = t
		}
	}
	g.add(to - last)
	return g
}

func (g *Gaps) add(gap time.Duration) {
	g.Longest = max(g.Longest, gap)
	if gap > StallThreshold {
		g.Stalled += gap
	}
}

func (g Gaps) String() string {
	return fmt.Sprintf("longest gap %.1f s, stalled %.1f s", g.Longest.Seconds(), g.Stalled.Seconds())
}
