package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// A member of the old ring that has been on another one since recovers messages whose numbers mean nothing here.
func TestOnlyMessagesOfTheOldRingAreUnwrapped(t *testing.T) {
	m := New(testConfig(1), nil, noLog{}, &testSource{})
	m.members = *membershipOf(1, 2)
	m.recovery.saveOldRing(firstRing, m.order.aru, m.order.high)
	for i, sentOn := range []totem.RingID{firstRing, {Rep: 2, Seq: 6}} {
		inner, outer := mcastOf(2, uint32(i+1)), mcastOf(2, uint32(i+1))
		inner.Ring = sentOn
		outer.Ring, outer.Encapsulated, outer.Payload = secondRing, true, inner.Append(nil)
		receiveIn(&m.order, Recovery, outer)
	}
	m.unwrapRecovered()
	expect(t, "highest message of the old ring", m.recovery.oldHigh, seq.New(1))
	expect(t, "messages of the old ring", m.order.regular.count, 1)
}
