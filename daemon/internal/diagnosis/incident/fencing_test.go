package incident

import (
	"bytes"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestAbsences(t *testing.T) {
	dir := t.TempDir()
	r := start(Load(dir, ""))
	want := func(seen uint64, clean bool) {
		t.Helper()
		if got := r.Absences(); len(got.Members) != 1 || len(got.Absent) != 1 || got.Absent[0].Seen != seen || got.Absent[0].Clean != clean {
			t.Errorf("%+v, want seen %d and clean %t", got, seen, clean)
		}
	}
	want(0, false)
	for _, reason := range []wire.DepartureReason{wire.DepartureCrashed, wire.DepartureUnstated, wire.DepartureKilled, wire.DepartureStopped} {
		r.form([]totem.NodeID{1, 2}, []totem.NodeID{2}, nil)
		ring := r.Absences().Ring
		r.Announced(2, wire.Departure{Reason: reason})
		r.form([]totem.NodeID{1}, nil, []totem.NodeID{2})
		want(ring, reason == wire.DepartureStopped)
	}
	// The other node may have run while this one was down.
	r.Close(wire.Departure{Reason: wire.DepartureStopped})
	r = start(Load(dir, ""))
	want(0, false)
}

type settableLoop struct {
	stillLoop
	now clock.Instant
}

func (l *settableLoop) Now() clock.Instant { return l.now }

func TestAbsenceTimes(t *testing.T) {
	const rotation, pause = 100 * time.Millisecond, time.Minute
	for tokens, unconfirmed := range map[int]bool{1: true, 10: false} {
		r, loop, p := start(Load(t.TempDir(), "")), &settableLoop{now: 1}, srp.Progress{Since: 1}
		r.env.Turns, r.env.Progress = loop, func() srp.Progress { return p }
		r.env.Synchronizing = func() []totem.NodeID { return nil }
		tokenAfter := func(d time.Duration) {
			loop.now = loop.now.Add(d)
			p.TokenAt = loop.now
			r.observe(p)
		}
		r.form([]totem.NodeID{1, 2}, []totem.NodeID{2}, nil)
		for range tokens {
			tokenAfter(rotation)
		}
		tokenAfter(pause) // it has waited in the socket
		r.form([]totem.NodeID{1}, nil, []totem.NodeID{2})
		if a := r.Absences().Absent[0]; a.Silent != pause || a.Present != time.Duration(tokens)*rotation || a.Unconfirmed != unconfirmed || a.Crashed {
			t.Errorf("after %d tokens: %+v", tokens, a)
		}
	}
}

func TestFenceResults(t *testing.T) {
	r := start(Load(t.TempDir(), ""))
	before := len(r.records)
	failed := ipcmsg.FenceResult{Node: 2, Ring: 4, Cause: ipcmsg.CauseFenceFailed}
	for _, result := range []ipcmsg.FenceResult{failed, failed, {Node: 2, Ring: 4, Cause: ipcmsg.CauseFenced, Detail: "by\x1b"}} {
		if !r.Fenced(result) {
			t.Errorf("%+v is refused", result)
		}
	}
	if r.Fenced(ipcmsg.FenceResult{Node: 2, Cause: ipcmsg.CauseCleanStop}) {
		t.Error("another cause is accepted")
	}
	last := r.records[len(r.records)-1]
	if len(r.records) != before+2 || last.Summary != "b was fenced" || last.Evidence[0] != "by?" || last.Failure() {
		t.Errorf("%d new incidents, the last is %+v", len(r.records)-before, last.Incident)
	}
}

func TestAgentOutputOfEarlierReleasesIsWithheld(t *testing.T) {
	const detail = "on node 1: fence_x (line 1): exit status 1: SECRET"
	dir := t.TempDir()
	r := start(Load(dir, ""))
	check := func() {
		t.Helper()
		if all := bytes.Join(r.Incidents(0), nil); !bytes.Contains(all, []byte(`exit status 1"`)) || bytes.Contains(all, []byte("SECRET")) {
			t.Errorf("%s", all)
		}
	}
	r.Fenced(ipcmsg.FenceResult{Node: 2, Cause: ipcmsg.CauseFenceFailed, Detail: detail})
	check()
	stored := r.records[len(r.records)-1]
	stored.Evidence, stored.encoded = []string{detail}, nil
	r.Close(wire.Departure{Reason: wire.DepartureStopped})
	r = start(Load(dir, ""))
	check()
	if !bytes.Contains(bytes.Join(r.lines(), nil), []byte(detail)) {
		t.Error("the stored incident has changed")
	}
}
