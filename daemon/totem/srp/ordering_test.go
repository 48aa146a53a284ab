package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func collect(t *testing.T, numbers *[]uint32) func(*item) {
	return func(it *item) { *numbers = append(*numbers, parseMcast(t, it.frame).Seq.Uint32()) }
}

func TestOrderingStopsAtGapsAndSafeMessages(t *testing.T) {
	o := orderingWith(3, 1)
	expect(t, "a duplicate is stored", receiveIn(o, Operational, mcastOf(2, 3)), false)
	expect(t, "a number out of range is stored", receiveIn(o, Operational, mcastOf(2, queueSize+1)), false)
	var got []uint32
	o.deliverInOrder(o.high, o.high, o.high, collect(t, &got))
	expectList(t, "before the gap", got, 1)

	safe := mcastOf(2, 2)
	safe.Guarantee = totem.Safe
	receiveIn(o, Operational, safe)
	expect(t, "aru", o.aru, seq.New(3))
	o.deliverInOrder(o.high, seq.New(1), o.high, collect(t, &got))
	expectList(t, "unconfirmed", got, 1)
	o.deliverInOrder(o.high, seq.New(2), o.high, collect(t, &got))
	expectList(t, "confirmed", got, 1, 2, 3)
	o.check(true, assertionOf(t))
}

func TestOrderingDeliversBehindGapsOnlyFromSurvivors(t *testing.T) {
	o := orderingWith(2, 5)
	receiveIn(o, Operational, mcastOf(3, 3))
	var got []uint32
	o.deliverBehindGaps(o.high, nodeSet{1, 2}, collect(t, &got))
	expectList(t, "delivered", got, 2, 5)
}

func TestOrderingReleasesAfterTwoTokens(t *testing.T) {
	o, token := orderingWith(1, 2, 3), wire.Token{Seq: seq.New(3), ARU: seq.New(2), ARUAddr: 3}
	o.deliverInOrder(o.high, o.high, o.high, func(*item) {})
	for _, want := range []seq.Num{seq.New(0), seq.New(2)} {
		expect(t, "previous aru", o.accept(Operational, &token, false, 30), want)
		expect(t, "released", o.lastReleased, want)
		expect(t, "safe", o.safe.all, want)
		o.passed(&token)
	}
	o.check(true, assertionOf(t))
}

func TestOrderingRaisesOnlyItsOwnARU(t *testing.T) {
	for _, c := range []struct {
		aru, wantARU uint32
		by, wantBy   totem.NodeID
	}{
		{aru: 3, wantARU: 2, wantBy: 1},
		{aru: 1, by: 1, wantARU: 2, wantBy: 1},
		{aru: 1, by: 3, wantARU: 1, wantBy: 3},
	} {
		token := wire.Token{Seq: seq.New(3), ARU: seq.New(c.aru), ARUAddr: c.by}
		orderingWith(1, 2).updateTokenARU(&token, seq.New(0), 1)
		if token.ARU != seq.New(c.wantARU) || token.ARUAddr != c.wantBy {
			t.Errorf("%+v: aru %v by %d", c, token.ARU, token.ARUAddr)
		}
	}
}

func TestOrderingRequestsAfterSomeVisits(t *testing.T) {
	for tokenFirst, want := range map[bool][]uint64{false: {0, 2, 0, 0}, true: {0, 0, 2, 0}} {
		o, token := orderingWith(1, 3), wire.Token{Ring: firstRing, Seq: seq.New(4)}
		var partial sliceState
		var got []uint64
		for range want {
			got = append(got, o.request(&Config{}, Operational, &token, new(flowState).missVisits(&Config{MissCountConst: 2}, tokenFirst, false), &partial))
		}
		expectList(t, "new requests", got, want...)
		expectList(t, "requests", token.RTR, wire.RTR{Ring: firstRing, Seq: seq.New(2)}, wire.RTR{Ring: firstRing, Seq: seq.New(4)})
	}
}

func TestOrderingHoldsAnIdleToken(t *testing.T) {
	for rep, want := range map[bool][]bool{true: {false, false, true}, false: {false, true, true}} {
		o := orderingWith()
		var token wire.Token
		var held []bool
		for range want {
			o.countIdle(token.Seq)
			o.accept(Operational, &token, rep, 2)
			held = append(held, o.expectsHold())
		}
		expectList(t, "held", held, want...)
		expectList(t, "ended", []bool{o.endHold(), o.endHold()}, true, false)
		expectList(t, "first repetition", []bool{o.repeatCancel(), o.repeatCancel()}, true, false)
		o.passed(&token)
		expect(t, "first repetition after a token", o.repeatCancel(), true)
		expect(t, "idle with a new message", o.countIdle(seq.New(1)), false)
	}
}

func TestOrderingKeepsTheOldRingDuringRecovery(t *testing.T) {
	o, token := orderingWith(1, 3), wire.Token{Ring: secondRing}
	aru, high := o.aru, o.high
	o.restart()
	o.originate(Recovery, &token, 1, o.encapsulate(high), totem.Agreed)
	outer := parseMcast(t, o.message(Recovery, seq.New(1)).frame)
	expect(t, "encapsulated", outer.Encapsulated, true)
	expect(t, "ring", outer.Ring, secondRing)
	expectList(t, "payload", outer.Payload, mcastOf(2, 3).Append(nil)...)

	o.rewind(aru, high)
	receiveIn(o, Gather, mcastOf(2, 2))
	expect(t, "aru of the old ring", o.aru, high)

	o.restart()
	receiveIn(o, Recovery, mcastOf(2, 1))
	o.installQueue()
	expect(t, "delivered", o.delivered, seq.New(1))
	expect(t, "old message", o.message(Operational, high), nil)
	o.check(true, assertionOf(t))
}
