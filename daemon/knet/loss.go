package knet

import "math/bits"

// pingHistory is the fate of the last pings that were sent while a link was up. A set bit is an unanswered ping, and the
// lowest is the newest.
type pingHistory struct {
	lost  uint64
	count int
}

func (h *pingHistory) sent() { h.lost, h.count = h.lost<<1|1, min(h.count+1, 64) }

func (h *pingHistory) answered() { h.lost &^= 1 }

// down forgets the pings since the last reply: they belong to an outage, and say nothing about the link's quality.
func (h *pingHistory) down() {
	n := bits.TrailingZeros64(^h.lost)
	h.lost, h.count = h.lost>>n, h.count-n
}

// percent leaves out the pings that may still be answered. It is 0 for up to two losses, which any link has now and then.
func (h pingHistory) percent() uint32 {
	h.down()
	if lost := bits.OnesCount64(h.lost); lost > 2 {
		return uint32(100 * lost / h.count)
	}
	return 0
}
