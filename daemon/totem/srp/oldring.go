package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// recoveryState brings the members that come from one old ring to the same set of its messages: section 7 of the paper.
type recoveryState struct {
	installedBy int `handover:"-"` // members known to have completed this recovery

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
	if r.retrans.count > 0 {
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

// end discards the old ring. ring takes its place.
func (r *recoveryState) end(ring totem.RingID) {
	r.oldSaved, r.oldRing = false, ring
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
