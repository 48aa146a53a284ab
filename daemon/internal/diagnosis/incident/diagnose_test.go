package incident

import (
	"fmt"
	"math/rand"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func testName(id uint32) string { return fmt.Sprint("n", id) }

// Node 3 has left a ring of three. Each side must reach the same cause from the same facts.
func TestCauses(t *testing.T) {
	on := func(kind factKind, node uint32, ms int64) fact { return fact{Kind: kind, Node: node, Millis: ms} }
	path := func(kind factKind, from, to uint32) fact { return fact{Kind: kind, Node: from, Peer: to, Millis: 3000} }
	cut := []fact{path(factSilent, 1, 3), path(factSilent, 2, 3), path(factSilent, 3, 1), path(factSilent, 3, 2)}
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	refused := fact{Kind: factRefused, Node: 1, Peer: 3, Time: noon}
	rebooted := func(after time.Duration) fact { return fact{Kind: factRebooted, Node: 3, Time: noon.Add(after)} }
	for name, x := range map[string]struct {
		facts     []fact
		want      string
		survivors bool // node 3 records a start instead
	}{
		"nothing is known":              {nil, ipcmsg.CauseUnknown, false},
		"refusal alone":                 {[]fact{refused}, ipcmsg.CauseUnknown, false},
		"crash, then fenced":            {[]fact{on(factCrashed, 3, 0), rebooted(time.Minute)}, ipcmsg.CauseDaemonCrash, true},
		"unannounced crash, then reset": {[]fact{refused, rebooted(time.Minute)}, ipcmsg.CauseDaemonCrash, true},
		"refusal after a fast boot":     {[]fact{refused, rebooted(-time.Second)}, ipcmsg.CauseHostReboot, true},
		"LEAVE of an old crash":         {[]fact{on(factLeft, 3, 0)}, ipcmsg.CauseDaemonExit, true},
		"long pause":                    {append([]fact{on(factPaused, 3, 5000)}, cut[:2]...), ipcmsg.CausePause, false},
		"short pause":                   {[]fact{on(factPaused, 3, 600)}, ipcmsg.CauseUnknown, false},
		"pause of a survivor":           {[]fact{on(factPaused, 2, 600), rebooted(0)}, ipcmsg.CauseHostReboot, true},
		"suspended machine":             {append([]fact{on(factFrozen, 3, 200)}, cut...), ipcmsg.CausePause, false},
		"early eviction":                {append([]fact{on(factFrozen, 1, 200), on(factFrozen, 2, 200), on(factFrozen, 3, 200)}, cut...), ipcmsg.CausePartition, false},
		"quarantined":                   {[]fact{{Kind: factQuarantined, Node: 3}}, ipcmsg.CauseUnreliable, false},
		"cut off from its relay":        {append([]fact{{Kind: factRelayLost, Node: 3, Peer: 1, Via: 2}}, cut...), ipcmsg.CausePartition, false},
		"partition":                     {cut, ipcmsg.CausePartition, false},
		"loss between survivors":        {[]fact{path(factLoss, 1, 2)}, ipcmsg.CauseUnknown, false},
		"loss that looks partial":       {[]fact{path(factUnheard, 3, 1), path(factLoss, 2, 3)}, ipcmsg.CausePacketLoss, false},
		"bursts that look partial":      {[]fact{path(factUnheard, 3, 1), path(factErratic, 2, 3)}, ipcmsg.CauseUnknown, false},
		"one broken path":               {[]fact{cut[0], cut[2], path(factReachable, 3, 2)}, ipcmsg.CausePartialPartition, false},
		"fact of a later release":       {[]fact{on("solar-flare", 3, 0)}, ipcmsg.CauseUnknown, false},
	} {
		for self, left := range map[uint32][]ipcmsg.Departure{1: {{Node: 3}}, 3: {{Node: 1}, {Node: 2}}} {
			if self == 3 && x.survivors {
				continue
			}
			rec := &record{
				Incident: ipcmsg.Incident{Kind: ipcmsg.IncidentMembership, Outage: 2200, Left: left},
				Basis:    basis{Before: []uint32{1, 2, 3}, Token: 1000, Others: x.facts, Reported: []uint32{1, 2, 3}},
			}
			if rec.revise(self, testName); rec.Cause != x.want {
				t.Errorf("%s on node %d: %s, want %s", name, self, rec.Summary, x.want)
			}
		}
	}
}

func TestSilenceWithoutAnAccountDecidesNothing(t *testing.T) {
	rec := &record{
		Incident: ipcmsg.Incident{Left: []ipcmsg.Departure{{Node: 2}, {Node: 3}}},
		Basis: basis{Before: []uint32{1, 2, 3, 4}, Token: 1000, Own: []fact{
			{Kind: factStopped, Node: 2}, {Kind: factSilent, Node: 1, Peer: 3, Millis: 3000},
		}},
	}
	if rec.revise(1, testName); rec.Cause != ipcmsg.CauseMultiple || rec.Summary != "n2 left: clean stop; n3 left: cause unknown" {
		t.Errorf("%s: %s", rec.Cause, rec.Summary)
	}
}

// Random loss is nearly always recognized, and neither it nor an outage is ever taken for something else.
func TestClassify(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	classify := func(loss float64, outage int, hole bool) factKind {
		m, began := pathmon.Monitor{Schedule: pathmon.NewSchedule(0, 3, 3*time.Second, 7*time.Second)}, clock.Instant(time.Hour)
		m.Request(began, pathmon.Diagnosis, []totem.NodeID{2}, pathmon.Slots)
		for round := range pathmon.Slots {
			now := m.Next()
			m.Begin(now)
			for _, p := range m.Send(now) {
				if round >= outage && random.Float64() >= loss && (!hole || !p.Full) {
					m.Responded(now.Add(time.Millisecond), p.To, p.ID, p.Full)
				}
			}
		}
		f, _ := classify(fact{}, m.Path(2), began, m.Next())
		return f.Kind
	}
	for _, loss := range []float64{0.3, 0.5, 0.7, 0.85} {
		kinds := map[factKind]int{}
		for range 1000 {
			kinds[classify(loss, 0, false)]++
		}
		if kinds[factLoss] < 970 || kinds[factLoss]+kinds[factErratic] != 1000 {
			t.Errorf("%.0f%% loss: %v", 100*loss, kinds)
		}
	}
	for range 1000 {
		if kind := classify(0.1, 30, false); kind == factLoss || kind == factBlackHole {
			t.Fatalf("an outage on a lossy link is %s", kind)
		}
	}
	if outage, hole := classify(0, 20, false), classify(0, 0, true); outage != factSilent || hole != factBlackHole {
		t.Errorf("outage %s, black hole %s", outage, hole)
	}
}

func TestLossIsBlamedOnTheQuarantinedEnds(t *testing.T) {
	rec := &record{
		Incident: ipcmsg.Incident{Left: []ipcmsg.Departure{{Node: 4}, {Node: 5}}},
		Basis: basis{Before: []uint32{1, 2, 3, 4, 5}, Token: 1000, Own: []fact{
			{Kind: factLoss, Node: 1, Peer: 4}, {Kind: factLoss, Node: 2, Peer: 5},
			{Kind: factQuarantined, Node: 4}, {Kind: factQuarantined, Node: 5},
		}},
	}
	if rec.revise(1, testName); rec.Summary != "n4, n5 left: packet loss at n4, n5" {
		t.Error(rec.Summary)
	}
}

// Nodes 1 and 2 depend on node 3, which stops. Node 2 gives up the ring early, which is no sign of a pause.
func TestStoppedRelayIsNoPause(t *testing.T) {
	lost := fact{Kind: factRelayLost, Node: 1, Peer: 2, Via: 3}
	for name, x := range map[string]struct {
		before []uint32
		fact   fact
		want   string
	}{
		"it left one ring earlier":   {[]uint32{1, 2}, lost, ipcmsg.CauseRelayLost},
		"its LEAVE was lost":         {[]uint32{1, 2, 3}, lost, ipcmsg.CausePartition},
		"the relay was not recorded": {[]uint32{1, 2, 3}, fact{Kind: factStopped, Node: 3}, ipcmsg.CausePartition},
	} {
		rec := &record{Basis: basis{Before: x.before, Token: 1000, Reported: []uint32{2}, Others: []fact{
			x.fact, {Kind: factFrozen, Node: 2, Millis: 200},
			{Kind: factSilent, Node: 1, Peer: 2, Millis: 3000}, {Kind: factSilent, Node: 2, Peer: 1, Millis: 3000},
		}}}
		for _, id := range x.before[1:] {
			rec.Left = append(rec.Left, ipcmsg.Departure{Node: id})
		}
		if rec.revise(1, testName); rec.Left[0].Cause != x.want {
			t.Errorf("%s: %s, want %s", name, rec.Summary, x.want)
		}
	}
}
