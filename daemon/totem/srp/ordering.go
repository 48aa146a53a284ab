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

// queue returns the sort queue that is in use in a state.
func (o *ordering) queue(state State) *sortQueue {
	if state == Recovery {
		return o.recovery
	}
	return o.regular
}

// message returns message s, or nil if it is not held.
func (o *ordering) message(state State, s seq.Num) *item { return o.queue(state).get(s) }

func (o *ordering) inRange(state State, s seq.Num) bool { return o.queue(state).inRange(s) }

// lacks reports whether message s is not held, and could be.
func (o *ordering) lacks(state State, s seq.Num) bool {
	return o.inRange(state, s) && o.message(state, s) == nil
}

// store keeps a copy of a frame, and returns true, if that message is lacking.
func (o *ordering) store(state State, in *wire.Mcast, frame []byte) bool {
	if !o.lacks(state, in.Seq) {
		return false
	}
	q := o.queue(state)
	b := q.pool.get(len(frame))
	copy(b, frame)
	q.put(in.Seq, item{frame: b, systemFrom: in.SystemFrom, source: in.NodeID, foreign: in.Foreign})
	return true
}

// received follows store for a message of the current ring.
func (o *ordering) received(state State, s seq.Num) {
	o.high = seq.Max(o.high, s)
	o.updateARU(state)
}

// originate gives a frame its header with the token's next number, which must be in range, and takes ownership of it.
func (o *ordering) originate(state State, t *wire.Token, self totem.NodeID, frame []byte, g totem.Guarantee) {
	t.Seq = t.Seq.Next()
	o.originateAt(state, t.Ring, t.Seq, self, frame, g)
	o.high = t.Seq
}

// originateAt is originate with a number that this node owns. The caller raises high.
func (o *ordering) originateAt(state State, ring totem.RingID, s seq.Num, self totem.NodeID, frame []byte, g totem.Guarantee) {
	wire.PutMcastHeader(frame, &wire.Mcast{
		Header:     wire.Header{NodeID: self, Encapsulated: state == Recovery},
		SystemFrom: self, Seq: s, ThisSeqno: o.thisSeqno, Ring: ring, Guarantee: g,
	})
	o.thisSeqno++
	o.queue(state).put(s, item{frame: frame, systemFrom: self, source: self})
}

// request adds to the token what this node misses, and returns the number of new requests. A message is requested when it was
// missing at that many visits: it may have been overtaken by the token.
func (o *ordering) request(c *Config, state State, t *wire.Token, visits uint32, partial *sliceState) uint64 {
	limit := wire.MaxRTR
	if c.buggify("retransmit list full") {
		limit = min(len(t.RTR)+1, limit)
	}
	q, before := o.queue(state), len(t.RTR)
	for n, s := t.Seq.Sub(o.aru), o.aru.Next(); n > 0 && len(t.RTR) < limit && q.inRange(s); n, s = n-1, s.Next() {
		if q.get(s) != nil || q.miss(s) < visits {
			continue
		}
		partial.request(t, s)
	}
	return uint64(len(t.RTR) - before)
}

// canBeMissing reports whether a request on a token is for a message that has been sent and not released.
func (o *ordering) canBeMissing(state State, t *wire.Token, r wire.RTR) bool {
	return r.Ring == t.Ring && o.inRange(state, r.Seq) && t.Seq.Sub(r.Seq) < queueSize
}

// updateARU advances aru over what has been received without a gap.
func (o *ordering) updateARU(state State) {
	q := o.queue(state)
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

// deliverInOrder delivers the messages up to end. It stops at a gap, at a safe message after stable, and at a sequenced one
// after confirmed.
func (o *ordering) deliverInOrder(end, stable, confirmed seq.Num, deliver func(*item)) {
	for o.delivered != end {
		next := o.delivered.Next()
		it := o.regular.get(next)
		if it == nil || stable.LT(next) && it.safe() || confirmed.LT(next) && it.sequenced() {
			return
		}
		o.delivered = next
		deliver(it)
	}
}

// deliverBehindGaps delivers what is held up to end, over gaps, but only from the given originators: the missing messages of
// other nodes might have been the cause of their later ones.
func (o *ordering) deliverBehindGaps(end seq.Num, originators nodeSet, deliver func(*item)) {
	for n := end.Sub(o.delivered); n > 0 && n <= queueSize; n-- {
		o.delivered = o.delivered.Next()
		if it := o.regular.get(o.delivered); it != nil && originators.has(it.systemFrom) {
			deliver(it)
		}
	}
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

// rewind returns to the old ring's numbers when a recovery is abandoned.
func (o *ordering) rewind(aru, high seq.Num) { o.aru, o.high = aru, high }

// recoverable returns message s of the old ring if it can be encapsulated.
func (o *ordering) recoverable(s seq.Num) *item {
	if it := o.regular.get(s); it != nil && len(it.frame)+wire.McastHeaderLen <= wire.MaxFrame {
		return it
	}
	return nil
}

// markPending makes message s of the old ring one to be recovered, and reports whether it can be.
func (o *ordering) markPending(s seq.Num) bool {
	it := o.recoverable(s)
	if it != nil {
		it.recovered = false
	}
	return it != nil
}

// markRecovered notes that another member has recovered message s, and reports whether it was pending.
func (o *ordering) markRecovered(s seq.Num) bool {
	it := o.recoverable(s)
	if it == nil || it.recovered {
		return false
	}
	it.recovered = true
	return true
}

// encapsulate returns a copy of message s with space for the outer header in front, or nil if it is not pending.
func (o *ordering) encapsulate(s seq.Num) []byte {
	it := o.recoverable(s)
	if it == nil || it.recovered {
		return nil
	}
	b := o.recovery.pool.get(wire.McastHeaderLen + len(it.frame))
	copy(b[wire.McastHeaderLen:], it.frame)
	return b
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
	assert(o.delivered == o.aru || o.delivered.LT(o.aru) && waiting != nil && (waiting.safe() || waiting.sequenced()),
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
