package pathmon

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// RTT estimates a round trip as in RFC 9002, section 5. All values are 0 until the first sample.
type RTT struct {
	Latest, Min, Smoothed, Variance time.Duration

	sampledAt clock.Instant // 0 makes the next sample the first
}

func (r *RTT) add(now clock.Instant, sample time.Duration) {
	sample = max(sample, 1)
	if r.sampledAt == 0 {
		*r = RTT{Latest: sample, Min: sample, Smoothed: sample, Variance: sample / 2, sampledAt: now}
		return
	}
	// The gain of 1/8 assumes a sample per round trip. Pings are seconds apart, so it grows with the estimate's age.
	age := now.Sub(r.sampledAt)
	gain := max(1.0/8, float64(age)/float64(age+tuning.RoundTripMemory))
	r.Variance += ((r.Smoothed - sample).Abs() - r.Variance) / 4
	r.Smoothed += time.Duration(gain * float64(sample-r.Smoothed))
	r.Latest, r.Min, r.sampledAt = sample, min(r.Min, sample), now
}

// Timeout is the wait for a response: the probe timeout of RFC 9002, section 6.2.1.
func (r *RTT) Timeout() time.Duration { return r.Smoothed + max(4*r.Variance, tuning.Granularity) }
