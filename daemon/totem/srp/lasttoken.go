package srp

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file has what the ordering remembers from one token to the next, and its decisions about the token hold.

// countIdle takes the number of a token's last message, and reports whether it is unchanged.
func (o *ordering) countIdle(s seq.Num) bool {
	if s != o.lastSeq {
		o.lastSeq, o.seqUnchanged = s, 0
		return false
	}
	o.seqUnchanged++
	return true
}

// accept begins a visit, and returns the aru of the token before. The representative holds the token after holdAfter idle
// rotations, and the other members expect that one visit earlier.
func (o *ordering) accept(state State, t *wire.Token, rep bool, holdAfter int) (previousARU seq.Num) {
	o.tokenHeld = o.seqUnchanged > holdAfter || !rep && o.seqUnchanged == holdAfter
	if state == Operational {
		o.releaseDelivered(t.ARU)
		o.safe.came(t.ARU, o.lastARU)
	}
	previousARU, o.lastARU = o.lastARU, t.ARU
	return previousARU
}

// forgetRotation keeps the next token from confirming any message.
func (o *ordering) forgetRotation() { o.lastARU, o.safe.whole = o.safe.all, false }

// glance learns which messages are safe from a token that will be accepted later.
func (o *ordering) glance(t *wire.Token) {
	if !t.TokenSeq.LTE(o.tokenSeq) {
		o.safe.came(t.ARU, o.lastARU)
	}
}

// advanceToken numbers the token for its next hop. From now on, a copy of the received one is a duplicate.
func (o *ordering) advanceToken(now clock.Instant, t *wire.Token) {
	o.tokenSeq, o.tokenAt = t.TokenSeq, now
	t.TokenSeq = t.TokenSeq.Next()
}

// passed ends a visit.
func (o *ordering) passed(t *wire.Token) {
	o.safe.left(t)
	o.cancelRepeated = false
}

// saveToken keeps a copy of an ORF or commit token for retransmission.
func (o *ordering) saveToken(frame []byte) { o.saved = append(o.saved[:0], frame...) }

// suspend ignores tokens until the next restart.
func (o *ordering) suspend() { o.discardToken, o.tokenHeld = true, false }

// expectsHold reports whether the ring is idle, so that a late token is no loss.
func (o *ordering) expectsHold() bool { return o.tokenHeld && o.seqUnchanged > 0 }

// idle reports whether all members have all messages, and the token is held or about to be. One rotation before the hold,
// other members already retransmit the token at the slow interval.
func (o *ordering) idle(t *wire.Token, holdAfter int) bool {
	return t.ARU == t.Seq && (o.tokenHeld || o.seqUnchanged >= max(holdAfter-1, 1))
}

// lacksDuringHold reports whether this node should end a hold because it lacks a message. Some holds give the transport about
// two seconds to find another path. More would only hasten FAILED TO RECEIVE.
func (o *ordering) lacksDuringHold(holdAfter int) bool {
	const holds = 10
	return o.tokenHeld && o.aru != o.lastSeq && o.aruCount < holds*holdAfter
}

// announceRest follows accept. The visit then counts as idle, whatever the token has brought.
func (o *ordering) announceRest(held bool) {
	o.tokenHeld, o.seqUnchanged = o.tokenHeld || held, max(o.seqUnchanged, 1)
}

// endHold reports whether there was a hold to end.
func (o *ordering) endHold() (held bool) {
	held, o.tokenHeld = o.tokenHeld, false
	return held
}

// holdCancelled takes a TOKEN_HOLD_CANCEL of any member.
func (o *ordering) holdCancelled() { o.seqUnchanged = 0 }

// repeatCancel reports whether this repetition of TOKEN_HOLD_CANCEL is the first since the last token. Only that one makes the
// transport check its paths, because a late token is no sign of a bad link.
func (o *ordering) repeatCancel() (first bool) {
	first, o.cancelRepeated = !o.cancelRepeated, true
	return first
}

// outageStart is called when the ring is given up. If the token is overdue, delivery stopped with its last visit.
func (o *ordering) outageStart(c *Config, now clock.Instant, probing bool) clock.Instant {
	if o.tokenAt != 0 && (probing || now.Sub(o.tokenAt) > max(c.TokenRetransmit, c.Hold+c.Hold/4)) {
		return o.tokenAt
	}
	return now
}
