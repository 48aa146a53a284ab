package egress

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// megabit is 1 Mbit/s in bytes per second.
const megabit = 1_000_000 / 8

// rates are the steps of pacing in Mbit/s; the first is no pacing. There is a step just below each common link speed.
var rates = [...]int{0, 2000, 900, 400, 200, 90, 40, 20, 9, 4}

// rateControl chooses the pacing rate. The zero value does not pace.
//
// A short queue drops every burst above some size at a given rate, so a run of lost bursts lowers the rate by one step.
// Random loss produces runs too, and pacing would only add delay to it. The difference is that a random run ends by
// itself: a burst as large as a lost one arrives at the same rate. The threshold stays well above such runs.
type rateControl struct {
	step int // index into rates

	run       int // lost bursts at this step since one of their size was delivered
	delivered int // bursts at this step, up to tuning.RateProof

	lostBytes int // the mean size of these

	noise   int           // threshold that random loss calls for
	noiseAt clock.Instant // when random loss was last seen

	hold    time.Duration // doubles with each failed probe
	probeAt clock.Instant
	probing bool // the last change was a step up, and has yet to prove itself
}

// rate returns bytes per second, or 0 for no pacing.
func (r *rateControl) rate() int { return rates[r.step] * megabit }

func (r *rateControl) threshold() int { return max(r.noise, tuning.StandingBursts) }

// lost takes a lost burst that was sent at the current rate.
func (r *rateControl) lost(now clock.Instant, bytes int) {
	if now.Sub(r.noiseAt) > 2*tuning.LongestHoldDown {
		r.noise = 0
	}
	r.run++
	r.lostBytes += (bytes - r.lostBytes) / r.run
	switch {
	case r.run < r.threshold():
	case r.step == len(rates)-1:
		r.restart(now, 2*r.threshold()) // no rate helps
	default:
		if r.probing || r.hold == 0 {
			r.hold = pathmon.HoldDown().Next(max(r.hold, tuning.FirstHoldDown))
		}
		r.probeAt = now.Add(r.hold)
		r.move(+1)
	}
}

// arrived takes a delivered burst that was sent at the current rate.
func (r *rateControl) arrived(now clock.Instant, bytes int) {
	if r.run > 0 && bytes+bytes/32 >= r.lostBytes {
		needed := min(2*r.run+1, tuning.LongestRun)
		r.run = 0
		if 3*needed >= r.noise {
			r.noiseAt = now
		}
		if needed > r.threshold() {
			r.restart(now, needed) // runs of chance may have caused the earlier steps
			return
		}
	}
	r.delivered = min(r.delivered+1, tuning.RateProof)
	if r.delivered < tuning.RateProof || now < r.probeAt {
		return
	}
	if r.probing {
		r.hold, r.probing = 0, false
	}
	if r.step > 0 {
		r.move(-1)
	}
}

// refuted takes evidence that the current run of lost bursts is random.
func (r *rateControl) refuted(now clock.Instant) {
	r.run, r.noise, r.noiseAt = 0, min(r.threshold()+tuning.StandingBursts, tuning.LongestRun), now
}

// receiverLeft ends a search that has found no rate, because the losses may have been on the path to that receiver.
// A rate that works stays: a second search would stall the ring.
func (r *rateControl) receiverLeft() {
	if r.delivered == 0 && !r.probing {
		r.restart(r.noiseAt, r.noise)
	}
}

func (r *rateControl) move(steps int) {
	r.step += steps
	r.run, r.delivered, r.probing = 0, 0, steps < 0
}

// restart ends pacing and raises the threshold.
func (r *rateControl) restart(now clock.Instant, threshold int) {
	*r = rateControl{noise: min(threshold, tuning.LongestRun), noiseAt: now}
}
