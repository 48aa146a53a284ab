package emulator

import (
	"math"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Node 1 receives 10 Mbit/s for 20 s.
func TestShaper(t *testing.T) {
	const ms, frames = time.Millisecond, 20_000
	for _, row := range []struct {
		fault     fault.Fault
		share     float64
		meanDelay time.Duration
	}{
		{fault.Fault{Kind: fault.Loss, Node: 1, Percent: 30}, 0.7, 0},
		{fault.Fault{Kind: fault.Loss, Node: fault.AllNodes, Percent: 30}, 0.7, 0},
		{fault.Fault{Kind: fault.Loss, Node: 1, Percent: 30, Direction: fault.Outbound}, 1, 0},
		{fault.Fault{Kind: fault.Loss, Node: 2, Percent: 30}, 1, 0},
		{fault.Fault{Kind: fault.Loss, Node: 1, Percent: 0.9}, 0.991, 0},
		{fault.Fault{Kind: fault.Delay, Node: 1, Delay: 33 * ms}, 1, 33 * ms},
		{fault.Fault{Kind: fault.Jitter, Node: 1, Delay: 100 * ms}, 1, 50 * ms},
		{fault.Fault{Kind: fault.Narrow, Node: 1, BitsPerSecond: 1e6, Delay: 100 * ms}, 0.1, 110 * ms},
		{fault.Fault{Kind: fault.Saturated, Node: 1, BitsPerSecond: 1e8, Delay: 100 * ms, Percent: 125}, 0.8, 100 * ms},
	} {
		sh := newShaper(Config{Faults: []fault.Fault{row.fault}}, Port{Node: 1}, fault.Inbound)
		arrived, total := 0, time.Duration(0)
		for now := time.Duration(0); now < frames*ms; now += ms {
			if at, ok := sh.arrival(now, 2, 1250); ok {
				arrived++
				total += at - now
			}
		}
		share, mean := float64(arrived)/frames, total/time.Duration(max(arrived, 1))
		if math.Abs(share-row.share) > min(0.02, (1-row.share)/2) || (mean-row.meanDelay).Abs() > 2*ms {
			t.Errorf("%v: %.2f arrive after %v, want %.2f after %v", row.fault, share, mean, row.share, row.meanDelay)
		}
	}
}
