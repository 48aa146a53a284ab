package liveness

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// memory is the age at which the estimate of the round trip weighs as much as a new sample.
const memory = time.Second

// roundTrip is a moving average that ages by the clock, whatever the ping interval.
type roundTrip struct {
	estimate time.Duration
	at       clock.Instant // of the last sample
}

func (r *roundTrip) add(now clock.Instant, sample time.Duration) {
	weight := 1.0
	if r.at != 0 {
		age := now.Sub(r.at)
		weight = float64(age) / float64(age+memory)
	}
	r.estimate += time.Duration(weight * float64(sample-r.estimate))
	r.at = now
}

// RoundTrip returns the round trip of the last few seconds, on which timeouts are based. Latency is for statistics.
func (l *Link) RoundTrip() time.Duration {
	if l.recent.at == 0 {
		return l.Latency.Average() // after a live upgrade
	}
	return l.recent.estimate
}
