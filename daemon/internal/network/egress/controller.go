package egress

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// pacingLogInterval is the least time between two reports that pacing has begun.
const pacingLogInterval = time.Minute

// Controller implements srp.Congestion and driver.Egress. Its methods are called on the owner loop.
type Controller struct {
	turns clock.Turns
	log   logsys.Logger

	segmentation bool // allowed by the configuration
	members      int

	burst   burst // of the current token visit
	tracker tracker
	offload offload
	rate    rateControl
	pacer   *pacer
	bypass  bool

	pacingLogged bool // the log says that this node paces
	quietUntil   clock.Instant
}

// New returns a controller that allows segmentation and does not pace.
func New(turns clock.Turns, log logsys.Logger) *Controller {
	return &Controller{turns: turns, log: log, segmentation: true, members: 1, pacer: newPacer(turns)}
}

// AllowSegmentation applies totem.udp_segmentation. A change discards what is known about the driver.
func (c *Controller) AllowSegmentation(allow bool) {
	if allow != c.segmentation {
		c.segmentation, c.offload = allow, offload{}
	}
}

// NewRing forgets the bursts of the previous ring.
func (c *Controller) NewRing() { c.tracker.reset() }

// Visit begins a token visit. All members have the messages up to acked, and declare the token lost after timeout.
func (c *Controller) Visit(acked seq.Num, members int, timeout time.Duration) {
	if members < c.members && 2*members > c.members { // in a minority, the lossy path may be this node's own
		c.rate.receiverLeft()
		c.pacer.rate = c.rate.rate()
	}
	c.members = max(members, 1)
	c.pacer.maxDelay = min(timeout/time.Duration(tuning.PacingShare*c.members), tuning.Outage/2)
	for b, ok := c.tracker.acknowledged(acked); ok; b, ok = c.tracker.acknowledged(acked) {
		c.outcome(&b, false)
	}
}

// Missed notes that a member has not received message s.
func (c *Controller) Missed(s seq.Num) {
	if b, ok := c.tracker.missed(s); ok {
		c.outcome(&b, true)
	}
}

// RandomLoss notes that scattered datagrams of a large frame were lost. Such loss hits nearly every burst at any rate, so
// it is no reason to lower the rate.
func (c *Controller) RandomLoss() { c.rate.refuted(c.turns.Now()) }

// Sending adds a message to the current burst.
func (c *Controller) Sending(s seq.Num, size int, kind srp.Transmission) { c.burst.add(s, size, kind) }

// Paced reports whether bursts are paced.
func (c *Controller) Paced() bool { return c.pacer.rate > 0 }

// Full reports whether the current burst has used up its time. An empty burst is never full.
func (c *Controller) Full() bool {
	return c.Paced() &&
		c.pacer.duration(c.burst.payload*(c.members-1)) > min(tuning.PacedRotation/time.Duration(c.members), c.pacer.maxDelay/2)
}

// EndBurst notes that the transport has sent the current burst, if there is one. It never asks for the token.
func (c *Controller) EndBurst() (hurry bool) {
	b := c.burst
	b.step, b.segmented = c.rate.step, b.segmentable && c.maySegment()
	// The lowest rates allow no burst of tuning.SampleBurst, and must still end.
	b.sample = b.bytes >= tuning.SampleBurst || c.Full()
	c.burst = burst{}
	if b.segmentable || b.sample {
		c.tracker.add(b)
	}
	return false
}

// Bypass makes datagrams leave at once, ahead of those that pacing holds back, until it is turned off.
func (c *Controller) Bypass(on bool) { c.bypass = on }

// Flush sends the datagrams that pacing holds back.
func (c *Controller) Flush() { c.pacer.flush() }

func (c *Controller) maySegment() bool {
	return c.segmentation && c.offload.state == offloadOn && !c.Paced() && c.burst.payload > 0 && !c.burst.retransmits
}

func (c *Controller) outcome(b *burst, lost bool) {
	now := c.turns.Now()
	if c.segmentation && b.segmentable && !b.retransmits && b.step == 0 {
		c.updateOffload(now, b, lost)
	}
	// The loss of a segmented burst may be the driver's fault. Its retransmission shows whether a queue is too short.
	// A relayed message is acknowledged even if a queue has dropped the copies for members that already had it.
	if b.sample && (lost && !b.segmented || !lost && !b.relayed) {
		c.updateRate(now, b, lost)
	}
}

func (c *Controller) updateOffload(now clock.Instant, b *burst, lost bool) {
	wasOff := c.offload.state == offloadOff
	c.offload.observe(now, b.segmented, lost)
	switch off := c.offload.state == offloadOff; {
	case off && !wasOff:
		c.log.Warningf("Disabling UDP segmentation offload for %d minutes: segmented sends are lost while single datagrams arrive. "+
			"Check the network driver, or set totem.udp_segmentation to off.", tuning.OffloadRetry/time.Minute)
	case wasOff && !off:
		c.log.Infof("Enabling UDP segmentation offload again.")
	}
}

func (c *Controller) updateRate(now clock.Instant, b *burst, lost bool) {
	step := c.rate.step
	switch {
	case b.step == step && lost:
		c.rate.lost(now, b.bytes)
	case b.step == step:
		c.rate.arrived(now, b.bytes)
	}
	c.pacer.rate = c.rate.rate()
	switch {
	case c.rate.step != step:
		c.log.Debugf("Pacing rate is now %d Mbit/s (0 is unlimited).", rates[c.rate.step])
	case c.rate.delivered < tuning.RateProof: // the rate has not settled
	case c.Paced() && !c.pacingLogged && now >= c.quietUntil:
		c.pacingLogged, c.quietUntil = true, now.Add(pacingLogInterval)
		c.log.Noticef("Pacing transmissions at %d Mbit/s: faster bursts are lost. A transmit queue or switch buffer may be too short.",
			rates[c.rate.step])
	case !c.Paced() && c.pacingLogged:
		c.pacingLogged = false
		c.log.Noticef("Transmissions are no longer paced.")
	}
}
