package egress

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// A lost burst adds lossWeight to the score and a delivered one subtracts 1. Three losses in a row reach scoreLimit,
// and so does any loss rate above a quarter: some drivers drop only certain shapes of segmented sends.
const (
	lossWeight = 3
	scoreLimit = 3 * lossWeight
)

// healthyBursts is the number of segmented bursts that, delivered in a row, cancel earlier trials.
func healthyBursts() int { return tuning.OffloadTrials * tuning.OffloadTrial }

type offloadState uint8

const (
	offloadOn offloadState = iota
	offloadTrial
	offloadOff
)

// offload decides whether bursts use segmentation. Repeated loss starts a trial without it. Segmentation is disabled
// if the loss stops during each of several trials and returns after them. The zero value has segmentation on.
type offload struct {
	state     offloadState
	score     int
	delivered int           // bursts in a row, in this state
	trials    int           // completed without loss
	until     clock.Instant // offloadOn: the end of the back-off; offloadOff: the time of the retry
}

// observe takes the outcome of a burst that was eligible for segmentation.
func (o *offload) observe(now clock.Instant, segmented, lost bool) {
	if segmented != (o.state == offloadOn) {
		return // sent before the last transition
	}
	if lost {
		o.score, o.delivered = min(o.score+lossWeight, scoreLimit), 0
	} else {
		o.score, o.delivered = max(o.score-1, 0), min(o.delivered+1, healthyBursts())
	}
	switch {
	case o.state == offloadOn && o.delivered == healthyBursts():
		o.trials = 0
	case o.state == offloadOn && o.score == scoreLimit && now >= o.until:
		*o = offload{state: offloadTrial, trials: o.trials}
	case o.state == offloadTrial && lost, o.state == offloadOff && o.score == scoreLimit:
		*o = offload{until: now.Add(tuning.OffloadPause)} // segmentation is not the cause
	case o.state == offloadTrial && o.delivered == tuning.OffloadTrial:
		if *o = (offload{trials: o.trials + 1}); o.trials == tuning.OffloadTrials {
			*o = offload{state: offloadOff, until: now.Add(tuning.OffloadRetry)}
		}
	case o.state == offloadOff && now >= o.until:
		*o = offload{trials: tuning.OffloadTrials - 1}
	}
}
