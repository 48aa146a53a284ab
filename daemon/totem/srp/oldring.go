package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// recoveryState brings the members that come from one old ring to the same set of its messages: section 7 of the paper.
type recoveryState struct {
	installedBy int `handover:"-"` // members known to have completed this recovery
	// announced is the last ring of this node that its representative has announced.
	announced totem.RingID `handover:"-"`

	// The old ring, as it was when the first COMMIT after OPERATIONAL was entered.
	oldSaved bool         `handover:"oldSaved"`
	oldRing  totem.RingID `handover:"oldRing"`
	oldARU   seq.Num      `handover:"oldARU"`
	oldHigh  seq.Num      `handover:"oldHigh"`

	commit     wire.CommitToken `handover:"commit"`     // the one this node sent last
	originated bool             `handover:"originated"` // the representative has created the token of the new ring
	trans      nodeSet          `handover:"trans"`      // the new members that come from the old ring
	// deliverMemb are the originators whose messages behind a gap are delivered.
	deliverMemb nodeSet        `handover:"deliverMemb"`
	retrans     recoverySource `handover:"retrans"`

	// Detection of the end.
	setRetransFlg   bool    `handover:"setRetransFlg"`
	retransFlgCount int     `handover:"retransFlgCount"`
	rotationCount   int     `handover:"rotationCount"`
	recoveryVisits  int     `handover:"recoveryVisits"`
	installSeq      seq.Num `handover:"installSeq"`
	receivedFlg     bool    `handover:"receivedFlg"`
	// attempted is set from the first recovery until a ring is installed. recount asks for one rotation with retrans_flg.
	attempted, recount bool `handover:"-"`
}

// recoverySource yields the messages of the old ring that this node sends again, encapsulated, on the new one. The old queue
// does not change during RECOVERY, so the messages stay there until it is their turn.
type recoverySource struct {
	next  seq.Num `handover:"next"`  // where to go on looking
	count int     `handover:"count"` // messages left
}

func newRecovery(start seq.Num) recoveryState {
	return recoveryState{installSeq: start, receivedFlg: true}
}

// saveOldRing returns false if an earlier attempt at a new ring has saved the old one already.
func (r *recoveryState) saveOldRing(ring totem.RingID, aru, high seq.Num) bool {
	if r.oldSaved {
		return false
	}
	r.oldSaved, r.oldRing, r.oldARU, r.oldHigh = true, ring, aru, high
	return true
}

// fillCommitEntry fills this node's entry. received_flg says that nothing has to be recovered for this node: it has no gap,
// and no member of its old ring seen so far has more.
func (r *recoveryState) fillCommitEntry(delivered seq.Num) {
	c := &r.commit
	own := &c.Members[c.MembIndex]
	*own = wire.CommitMember{Ring: r.oldRing, ARU: r.oldARU, HighDelivered: delivered}
	if r.oldARU == r.oldHigh {
		own.ReceivedFlg = 1
	}
	seen := c.Members[:c.MembIndex+1]
	high := own.ARU
	for i := range seen {
		if seen[i].Ring == own.Ring {
			high = seq.Max(high, seen[i].ARU)
		}
	}
	for i := range seen {
		if seen[i].Ring == own.Ring && seen[i].ARU.LT(high) {
			seen[i].ReceivedFlg = 0
		}
	}
	r.receivedFlg = own.ReceivedFlg != 0
	c.MembIndex++
}

// findTransitional computes the transitional set from the complete commit token. Unless all of it has the same messages,
// those after low have to be retransmitted.
func (r *recoveryState) findTransitional(oldMembers nodeSet) (low seq.Num, complete bool) {
	r.trans, low, complete = r.trans[:0], r.oldHigh, true
	for i, id := range r.commit.Addrs {
		e := &r.commit.Members[i]
		if e.Ring != r.oldRing || !oldMembers.has(id) {
			continue
		}
		r.trans = append(r.trans, id)
		complete = complete && e.ReceivedFlg != 0
		low = seq.Min(low, e.ARU)
	}
	if !complete {
		r.deliverMemb = append(r.deliverMemb[:0], r.trans...)
	}
	return low, complete
}

// begin starts the recovery that the complete commit token describes. order holds the old ring's messages.
func (r *recoveryState) begin(c *Config, log Logger, order *ordering, oldMembers nodeSet, besideC bool) {
	r.retrans, r.originated, r.setRetransFlg = recoverySource{}, false, false
	if low, complete := r.findTransitional(oldMembers); complete {
		log.Debugf("Did not need to originate any messages in recovery.")
	} else {
		r.originateFrom(log, order, low)
	}
	r.installSeq, r.recoveryVisits, r.installedBy = order.startSeq, 0, 0
	if c.uses(ruleBoundedRecovery) {
		r.retransFlgCount, r.rotationCount = 0, 0
		// C nodes keep these counters when they abandon a recovery. They would install the next ring several rotations
		// before this node, and a token lost meanwhile would split it. retrans_flg resets their counters.
		r.recount = r.attempted && besideC
	}
	r.attempted = true
}

// raisesFlag reports whether the token must leave this node with retrans_flg.
func (r *recoveryState) raisesFlag() bool {
	raises := r.retrans.count > 0 || r.recount
	r.recount = false
	return raises
}

// originateFrom prepares to retransmit all messages of the old ring after low that this node has. Every member does, so
// duplicates are to be expected.
func (r *recoveryState) originateFrom(log Logger, order *ordering, low seq.Num) {
	n := r.oldHigh.Sub(low)
	if n > queueSize {
		// An aru that is this far behind was not sent by this protocol: everything that is here must do.
		n = queueSize
		low = seq.New(r.oldHigh.Uint32() - queueSize)
	}
	log.Debugf("copying all old ring messages from %v-%v.", low.Next(), r.oldHigh)
	r.retrans.next = low.Next()
	for s := low.Next(); n > 0; n, s = n-1, s.Next() {
		if order.markPending(s) {
			r.retrans.count++
		}
	}
	log.Debugf("Originated %d messages in RECOVERY.", r.retrans.count)
}

// firstToken makes t the token with which the representative starts the new ring.
func (r *recoveryState) firstToken(t *wire.Token, ring totem.RingID, start seq.Num) {
	// All members lower the aru: the representative when the token comes back, the others when they see it.
	*t = wire.Token{Ring: ring, Seq: start, TokenSeq: start, ARU: start.Prev(), ARUAddr: ring.Rep, RTR: t.RTR[:0]}
	r.setRetransFlg = r.raisesFlag()
	if r.setRetransFlg {
		t.RetransFlg = 1
	}
}

// noteRecovered removes a message that another member has retransmitted from what this node is going to send: all members
// will have it from there.
func (r *recoveryState) noteRecovered(order *ordering, inner []byte) {
	var in wire.Mcast
	if r.retrans.count == 0 || in.Parse(inner) != nil || in.Ring != r.oldRing {
		return
	}
	if in.Seq.Sub(r.retrans.next) <= r.oldHigh.Sub(r.retrans.next) && order.markRecovered(in.Seq) {
		r.retrans.count--
	}
}

// nextRecovered returns the next old message with space for the outer header in front; nil if there is none.
func (r *recoveryState) nextRecovered(order *ordering) []byte {
	for r.retrans.count > 0 {
		frame := order.encapsulate(r.retrans.next)
		r.retrans.next = r.retrans.next.Next()
		if frame != nil {
			r.retrans.count--
			return frame
		}
	}
	return nil
}

// gained takes a message of the old ring that this node did not have before.
func (r *recoveryState) gained(s seq.Num) { r.oldHigh = seq.Max(r.oldHigh, s) }

// highDelivered returns the last message of the old ring that a member of the transitional set has delivered. That member knew
// the safe messages up to there to be on all members of the old ring. The commit token gives all of the set the same number.
func (r *recoveryState) highDelivered() seq.Num {
	high, found := r.oldARU, false
	for i, id := range r.commit.Addrs {
		if d := r.commit.Members[i].HighDelivered; r.trans.has(id) && (!found || high.LT(d)) {
			high, found = d, true
		}
	}
	return high
}

// finished takes a token visit, and reports whether the recovery is over. It is when all messages have been sent (retrans_flg
// was clear at two visits, and install_seq is the last one) and all members have them (the token's aru was there at two more).
func (r *recoveryState) finished(t *wire.Token, aru seq.Num) bool {
	if r.raisesFlag() {
		if t.RetransFlg == 0 {
			t.RetransFlg = 1
			r.setRetransFlg = true
		}
	} else if t.RetransFlg == 1 && r.setRetransFlg {
		t.RetransFlg = 0
		r.setRetransFlg = false
	}
	if t.RetransFlg == 0 {
		r.retransFlgCount++
	} else {
		r.retransFlgCount = 0
	}
	if r.retransFlgCount == 2 {
		r.installSeq = t.Seq
	}
	if r.retransFlgCount >= 2 && !r.receivedFlg && r.installSeq.LTE(aru) {
		r.receivedFlg = true
		r.deliverMemb = append(r.deliverMemb[:0], r.trans...)
	}
	if r.retransFlgCount >= 3 && r.installSeq.LTE(t.ARU) {
		r.rotationCount++
	} else {
		r.rotationCount = 0
	}
	return r.rotationCount == 2
}

// recoveryStuckRotations is how many rotations without a new message a recovery may take while retrans_flg says that there are
// some. Who has one sends it at its next visit, so a few are enough; the number is that of an idle ring in OPERATIONAL.
const recoveryStuckRotations = 30

// stuck counts a visit, and reports whether the recovery is not going to end: retrans_flg is set, but nobody will clear it; or
// there were more visits than a full queue takes with one message each.
func (r *recoveryState) stuck(c *Config, t *wire.Token, idleRotations int) bool {
	if !c.uses(ruleBoundedRecovery) {
		return false
	}
	r.recoveryVisits++
	// After an abandoned recovery, a C node can install the next ring too early. It then accepts no old messages, and
	// sends new ones or announces its idle ring.
	premature := r.retransFlgCount > recoveryStuckRotations && t.ARU.LT(r.installSeq) && (r.installSeq.LT(t.Seq) || r.announced == t.Ring)
	return premature || t.RetransFlg != 0 && idleRotations > recoveryStuckRotations || r.recoveryVisits > queueSize+c.FailRecvConst
}

// ringAnnounced takes a MERGE_DETECT, which only the representative of an installed ring sends.
func (r *recoveryState) ringAnnounced(ring totem.RingID) { r.announced = ring }

// memberInstalled takes the announcement that another member has completed this recovery.
func (r *recoveryState) memberInstalled() { r.installedBy++ }

// completable reports whether this node may install the ring without the last token.
func (r *recoveryState) completable() bool { return r.installedBy != 0 && r.ending() }

// ending reports whether the next token may complete the recovery.
func (r *recoveryState) ending() bool { return r.rotationCount != 0 }

// abandon gives up the ring being formed, if any. The old one stays saved for the next attempt.
func (r *recoveryState) abandon() { r.originated = false }

// end discards the old ring. ring takes its place.
func (r *recoveryState) end(ring totem.RingID) {
	r.oldSaved, r.oldRing, r.attempted = false, ring, false
	r.originated, r.setRetransFlg, r.receivedFlg = false, false, true
	r.retransFlgCount, r.rotationCount = 0, 0
}

func (r *recoveryState) check(state State, assert assertion) {
	assert(r.retrans.count >= 0, "more messages were recovered than there are")
	assert(!r.oldSaved || !r.oldHigh.LT(r.oldARU), "the old ring's aru is beyond its highest message")
	assert(state != Operational || !r.oldSaved, "the old ring is still saved")
	assert(state != Commit && state != Recovery || r.oldSaved, "no old ring in recovery")
	assert(state == Recovery || !r.originated, "the first token was sent outside a recovery")
}
