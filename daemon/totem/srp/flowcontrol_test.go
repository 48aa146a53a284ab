package srp

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestFlowUsesTheRestOfTheWindow(t *testing.T) {
	var f flowState
	c, token := testConfig(1), wire.Token{FCC: 40}
	for range 2 {
		allowed, window := f.beginVisit(&c, 1, &token, false, 3, 100)
		expect(t, "allowed", allowed, 10)
		f.endVisit(&token, allowed)
		expect(t, "sent in this rotation", token.FCC, window)
	}
}

func TestFlowRetransmitsTheTokenEarlyOnABusyRing(t *testing.T) {
	var f flowState
	c := testConfig(1)
	c.Adapt = true
	for i := range time.Duration(4) {
		f.beginVisit(&c, instant(i*time.Millisecond), &wire.Token{}, false, 3, 0)
	}
	expect(t, "busy", f.retransmitInterval(&c, Operational, false), 50*time.Millisecond)
	expect(t, "idle", f.retransmitInterval(&c, Operational, true), c.TokenRetransmit)
	f.restart()
	expect(t, "new ring", f.retransmitInterval(&c, Operational, false), c.TokenRetransmit)
}

func TestFlowNegotiatesTokenFirst(t *testing.T) {
	var f flowState
	var due []int
	for visit := 1; visit <= 100; visit++ {
		if f.announcementDue() {
			due = append(due, visit)
		}
	}
	expectList(t, "announcements", due, 1, 8, 64)
	f.announceAgain()
	expect(t, "due again", f.announcementDue(), true)
	for _, id := range (nodeSet{2, 2, 3}) {
		f.announced(id)
		expect(t, "token first", f.tokenGoesFirst(Operational, nodeSet{1, 2, 3}), id == 3)
	}
}
