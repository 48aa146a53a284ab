package egress

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

const epoch = clock.Instant(time.Hour)

func TestRateSettlesAndProbesRarely(t *testing.T) {
	var r rateControl
	lost := 0
	for now := epoch; now.Sub(epoch) < 2*time.Minute; now = now.Add(10 * time.Millisecond) {
		if r.rate() == 0 || r.rate() > 100*megabit {
			lost++
			r.lost(now, large)
			r.arrived(now, tuning.SampleBurst) // small bursts fit the queue and prove nothing
		} else {
			r.arrived(now, large)
		}
	}
	// Five steps down, and probes after 1, 2, 4, 8, 16, 32 and 32 seconds.
	if r.rate() != 90*megabit || lost != (5+7)*tuning.StandingBursts {
		t.Errorf("%d Mbit/s after %d lost bursts", r.rate()/megabit, lost)
	}
}

func TestRateDiscountsRunsOfChance(t *testing.T) {
	var r rateControl
	for range tuning.StandingBursts + 2 {
		r.lost(epoch, large)
	}
	r.arrived(epoch, large)
	for range tuning.StandingBursts {
		r.lost(epoch, large)
	}
	if r.rate() != 0 {
		t.Error("still paced")
	}
	if r.lost(epoch.Add(4*tuning.LongestHoldDown), large); r.rate() == 0 {
		t.Error("the raised threshold does not expire")
	}
}
