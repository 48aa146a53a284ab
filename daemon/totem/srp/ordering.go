package srp

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// ordering is the state of the total order on one ring: section 5 of the paper. It runs unchanged during a recovery, on a
// queue of its own.
type ordering struct {
	startSeq     seq.Num    `handover:"startSeq"`
	aru          seq.Num    `handover:"aru"`       // all received up to
	high         seq.Num    `handover:"high"`      // highest received or sent
	delivered    seq.Num    `handover:"delivered"` // highest delivered
	lastReleased seq.Num    `handover:"lastReleased"`
	thisSeqno    int32      `handover:"thisSeqno"`
	regular      *sortQueue `handover:"regular"`
	recovery     *sortQueue `handover:"recovery"`
	safe         safety     `handover:"safe"`

	// The last token.
	tokenSeq       seq.Num       `handover:"tokenSeq"`
	tokenAt        clock.Instant `handover:"tokenAt"`
	lastARU        seq.Num       `handover:"lastARU"`
	lastSeq        seq.Num       `handover:"lastSeq"`
	seqUnchanged   int           `handover:"seqUnchanged"` // tokens in a row with the same seq
	aruCount       int           `handover:"aruCount"`     // tokens in a row with the same aru, below seq
	tokenHeld      bool          `handover:"tokenHeld"`
	cancelRepeated bool          `handover:"-"`            // TOKEN_HOLD_CANCEL, since the last token
	discardToken   bool          `handover:"discardToken"` // ORF tokens are ignored
	saved          []byte        `handover:"saved"`        // last token sent, ORF or commit
}

func newOrdering(pool *bufferPool, start seq.Num) ordering {
	o := ordering{
		startSeq: start, aru: start, high: start, delivered: start, lastReleased: start, lastARU: start, lastSeq: start,
		tokenSeq: start.Prev(), regular: new(sortQueue), recovery: new(sortQueue),
	}
	o.regular.init(pool, start.Next())
	o.recovery.init(pool, start.Next())
	return o
}

// updateARU advances aru over what has been received without a gap.
func (o *ordering) updateARU(q *sortQueue) {
	for o.aru != o.high && q.get(o.aru.Next()) != nil {
		o.aru = o.aru.Next()
	}
}

// updateTokenARU lowers the ring's aru to that of node self, or raises it again if that node had lowered it.
func (o *ordering) updateTokenARU(t *wire.Token, previous seq.Num, self totem.NodeID) {
	if o.aru.LT(t.ARU) || t.ARUAddr == self || t.ARUAddr == 0 {
		t.ARU = o.aru
		t.ARUAddr = self
		if t.ARU == t.Seq {
			t.ARUAddr = 0
		}
	}
	if t.ARU == previous && t.ARUAddr != 0 {
		o.aruCount++
	} else {
		o.aruCount = 0
	}
}

// expectsHold reports whether the ring is idle, so that a late token is no loss.
func (o *ordering) expectsHold() bool { return o.tokenHeld && o.seqUnchanged > 0 }

// nextInOrder returns the next message to deliver, up to end; nil at a gap, and at a safe message after stable.
func (o *ordering) nextInOrder(end, stable seq.Num) *item {
	if o.delivered == end {
		return nil
	}
	next := o.delivered.Next()
	it := o.regular.get(next)
	if it == nil || stable.LT(next) && it.safe() {
		return nil
	}
	o.delivered = next
	return it
}

// releaseDelivered frees the messages that the aru of two tokens in a row has passed, and that have been delivered here.
func (o *ordering) releaseDelivered(tokenARU seq.Num) {
	to := seq.Min(seq.Min(tokenARU, o.lastARU), o.delivered)
	if to.LT(o.lastReleased) || to == o.lastReleased {
		return
	}
	o.regular.release(to)
	o.lastReleased = to
}

// windowFull reports whether new messages could overflow the sort queue of a node that is behind.
func (o *ordering) windowFull(t *wire.Token, allowed, window uint32) bool {
	return o.lastReleased.Add(queueSize - allowed - window).LT(t.Seq)
}

// restart begins the order of a new ring, in the recovery queue. The regular queue keeps the old ring's messages.
func (o *ordering) restart() {
	o.recovery.reset(o.startSeq.Next())
	o.aru, o.high, o.lastReleased, o.tokenSeq = o.startSeq, o.startSeq, o.startSeq, o.startSeq.Prev()
	o.aruCount, o.seqUnchanged, o.discardToken = 0, 0, false
}

// installQueue makes the queue of the new ring the regular one. All that it holds was encapsulated and is done with.
func (o *ordering) installQueue() {
	o.regular, o.recovery = o.recovery, o.regular
	o.regular.reset(o.aru.Next())
	o.recovery.reset(o.startSeq.Next())
	o.high, o.delivered, o.lastReleased = o.aru, o.aru, o.aru
	o.lastARU = o.startSeq
	o.safe = safety{all: o.startSeq}
}

func (o *ordering) check(operational bool, assert assertion) {
	assert(!o.high.LT(o.aru), "aru is beyond the highest message")
	assert(min(o.regular.count, o.recovery.count) >= 0 && max(o.regular.count, o.recovery.count) <= queueSize, "queue count")
	if !operational {
		return
	}
	waiting := o.regular.get(o.delivered.Next())
	assert(o.delivered == o.aru || o.delivered.LT(o.aru) && waiting != nil && waiting.safe(),
		"the last delivered message is not the last one received in order")
	assert(!o.aru.LT(o.lastReleased), "released more than was received")
	assert(o.regular.head == o.lastReleased.Next(), "the head of the queue is not behind the last released message")
	assert(o.regular.get(o.aru.Next()) == nil || o.aru == o.high, "aru could advance")
	const sample = 64 // reading all slots after each input would take too long
	for s, n := o.lastReleased, 0; s != o.aru && n < sample; n++ {
		s = s.Next()
		assert(o.regular.get(s) != nil, "a message up to aru is missing")
	}
}
