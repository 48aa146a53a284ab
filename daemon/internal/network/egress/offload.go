package egress

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const (
	// A lost burst adds lossWeight to the score and a delivered one subtracts 1. Three losses in a row reach scoreLimit,
	// and so does any loss rate above a quarter: some drivers drop only certain shapes of segmented sends.
	lossWeight = 3
	scoreLimit = 3 * lossWeight

	trialBursts   = 12 // unsegmented bursts that must all arrive for a trial to count against segmentation
	trialsNeeded  = 3  // an outage that happens to end during a trial must not disable segmentation
	healthyBursts = 32 // segmented bursts that, delivered in a row, cancel earlier trials

	trialBackoff = 2 * time.Second  // between trials on a network that also loses unsegmented bursts
	offloadRetry = 10 * time.Minute // until disabled segmentation is tried again
)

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
		o.score, o.delivered = max(o.score-1, 0), min(o.delivered+1, healthyBursts)
	}
	switch {
	case o.state == offloadOn && o.delivered == healthyBursts:
		o.trials = 0
	case o.state == offloadOn && o.score == scoreLimit && now >= o.until:
		*o = offload{state: offloadTrial, trials: o.trials}
	case o.state == offloadTrial && lost, o.state == offloadOff && o.score == scoreLimit:
		*o = offload{until: now.Add(trialBackoff)} // segmentation is not the cause
	case o.state == offloadTrial && o.delivered == trialBursts:
		if *o = (offload{trials: o.trials + 1}); o.trials == trialsNeeded {
			*o = offload{state: offloadOff, until: now.Add(offloadRetry)}
		}
	case o.state == offloadOff && now >= o.until:
		*o = offload{trials: trialsNeeded - 1}
	}
}
