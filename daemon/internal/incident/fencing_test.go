package incident

import (
	"bytes"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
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

func TestAgentOutputOfEarlierReleasesIsDropped(t *testing.T) {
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
}
