package knet

import (
	"math/bits"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const pingWindow = 64

// pingHistory is the fate of the last pings that were sent while a link was up. Bit 0 and index 0 are the newest.
type pingHistory struct {
	unanswered uint64
	count      int
	sentAt     [pingWindow]clock.Instant
	// slowest is the longest round trip of late. It decays with each reply.
	slowest time.Duration
	replyAt clock.Instant
}

func (h *pingHistory) sent(now clock.Instant) {
	copy(h.sentAt[1:], h.sentAt[:])
	h.sentAt[0], h.unanswered, h.count = now, h.unanswered<<1|1, min(h.count+1, pingWindow)
}

// answered credits a reply to the ping whose time it echoes, however late it is.
func (h *pingHistory) answered(now, sent clock.Instant) {
	for i, at := range h.sentAt[:h.count] {
		if at == sent {
			h.unanswered &^= 1 << i
			h.replyAt, h.slowest = now, max(now.Sub(sent), h.slowest-h.slowest/16)
		}
	}
}

// down forgets the pings since the last reply: they belong to an outage, and say nothing about the link's quality.
func (h *pingHistory) down() {
	n := bits.TrailingZeros64(^h.unanswered)
	copy(h.sentAt[:], h.sentAt[n:])
	h.unanswered, h.count = h.unanswered>>n, h.count-n
}

// percent leaves out the pings that may still be answered. It is 0 for up to two losses, which any link has now and then.
func (h *pingHistory) percent() uint32 {
	lost, decided := 0, 0
	for i, at := range h.sentAt[:h.count] {
		if h.unanswered>>i&1 == 0 {
			decided++
		} else if h.replyAt.Sub(at) > 2*h.slowest {
			lost, decided = lost+1, decided+1
		}
	}
	if lost > 2 {
		return uint32(100 * lost / decided)
	}
	return 0
}
