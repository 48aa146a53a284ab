package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// recoveryOf begins the recovery of node 1. Node 2 comes along with the messages up to peerARU, and node 3 from another ring.
func recoveryOf(o *ordering, peerARU uint32) *recoveryState {
	var nodes [3]recoveryState
	nodes[0].saveOldRing(firstRing, o.aru, o.high)
	nodes[1].saveOldRing(firstRing, seq.New(peerARU), seq.New(peerARU))
	nodes[2].saveOldRing(totem.RingID{Rep: 3, Seq: 4}, seq.New(99), seq.New(99))
	nodes[0].createCommit(secondRing, nodeSet{1, 2, 3})
	for i := range nodes {
		nodes[i].fillCommitEntry(nodes[i].oldARU)
		nodes[(i+1)%len(nodes)].copyCommit(&nodes[i].commit)
	}
	o.restart()
	nodes[0].begin(&Config{}, noLog{}, o, nodeSet{1, 2, 3}, false)
	return &nodes[0]
}

func TestRecoveryRetransmitsWhatAMemberLacks(t *testing.T) {
	expect(t, "pending with equal queues", recoveryOf(orderingWith(1, 2), 2).retrans.count, 0)

	o := orderingWith(1, 2, 3, 5)
	r := recoveryOf(o, 1)
	expectList(t, "transitional set", r.trans, 1, 2)
	expect(t, "highest delivered", r.highDelivered(), seq.New(3))
	otherRing, third := mcastOf(3, 2), mcastOf(2, 3).Append(nil)
	otherRing.Ring.Rep = 3
	r.noteRecovered(o, otherRing.Append(nil))
	r.noteRecovered(o, mcastOf(2, 1).Append(nil))
	expect(t, "allocations", testing.AllocsPerRun(10, func() { r.noteRecovered(o, third) }), 0)
	var got []uint32
	for frame := r.nextRecovered(o); frame != nil; frame = r.nextRecovered(o) {
		got = append(got, parseMcast(t, frame[wire.McastHeaderLen:]).Seq.Uint32())
	}
	expectList(t, "retransmitted", got, 2, 5)
	r.check(Recovery, assertionOf(t))
}

func TestRecoveryKeepsTheOldRingUntilItEnds(t *testing.T) {
	r := recoveryOf(orderingWith(1), 1)
	r.abandon()
	expect(t, "saved at the next attempt", r.saveOldRing(secondRing, seq.New(0), seq.New(0)), false)
	expect(t, "old ring", r.oldRing, firstRing)
	r.end(secondRing)
	expect(t, "saved after the end", r.saveOldRing(secondRing, seq.New(0), seq.New(0)), true)
}

func TestRecoveryOriginatesOneToken(t *testing.T) {
	r := recoveryOf(orderingWith(), 0)
	var c wire.CommitToken
	if err := c.Parse(r.passCommit(nil, 1, 2)); err != nil {
		t.Fatal(err)
	}
	expect(t, "duplicate", r.commitReturned(&c), false)
	c.TokenSeq = c.TokenSeq.Add(2)
	expectList(t, "returned", []bool{r.commitReturned(&c), r.commitReturned(&c)}, true, false)
}

func TestRecoveryEndsWhenAllHaveEverything(t *testing.T) {
	o := orderingWith(1)
	r := recoveryOf(o, 0)
	var token wire.Token
	r.firstToken(&token, secondRing, o.startSeq)
	expect(t, "retrans_flg", token.RetransFlg, 1)
	r.nextRecovered(o)
	token.Seq, token.ARU = seq.New(1), seq.New(0)
	r.memberInstalled()
	for range 10 {
		expect(t, "over while a member lags", r.finished(&token, token.Seq) || r.completable(), false)
	}
	token.ARU = token.Seq
	expect(t, "finished after one token", r.finished(&token, token.Seq), false)
	expect(t, "completable", r.completable(), true)
	expect(t, "finished after two", r.finished(&token, token.Seq), true)
}

func TestRecoveryIsStuckIfNobodyClearsTheFlag(t *testing.T) {
	r, token := recoveryOf(orderingWith(), 0), &wire.Token{RetransFlg: 1}
	expect(t, "at the limit", r.stuck(&Config{}, token, recoveryStuckRotations), false)
	expect(t, "beyond it", r.stuck(&Config{}, token, recoveryStuckRotations+1), true)
	expect(t, "with upstream's rules", r.stuck(&Config{CRules: true}, token, recoveryStuckRotations+1), false)
}

func TestRepeatedRecoveryResetsTheCountersOfCNodes(t *testing.T) {
	flagged := func(r *recoveryState, besideC bool) bool {
		r.begin(&Config{}, noLog{}, orderingWith(1), nodeSet{1}, besideC)
		var token wire.Token
		r.finished(&token, seq.New(0))
		raised := token.RetransFlg == 1
		r.finished(&token, seq.New(0))
		expect(t, "flag at the next visit", token.RetransFlg, 0)
		return raised
	}
	r := new(recoveryState)
	expect(t, "first attempt", flagged(r, true), false)
	expect(t, "second attempt", flagged(r, true), true)
	expect(t, "without C nodes", flagged(r, false), false)
	r.end(secondRing)
	expect(t, "after a ring", flagged(r, true), false)
}
