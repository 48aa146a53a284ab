package driver

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestFollowLog(t *testing.T) {
	r := newRig(t)
	machine := r.d.machine
	if r.d.FollowLog(); r.d.machine != machine {
		t.Fatal("a machine that is not traced has something around it")
	}
	var log []string
	level := func(max logsys.Level) {
		r.d.cfg.Log = logsys.ToFunc(max, nil, func(rec logsys.Record) { log = append(log, rec.Text) }).Logger("TOTEM")
		r.d.FollowLog()
	}
	level(logsys.Trace)
	r.d.FollowLog() // twice is once
	cancel := (&wire.HoldCancel{Header: wire.Header{NodeID: 3}}).Append(nil)
	r.m.onStep = func([][]byte) int {
		r.m.outputs = []srp.Output{{Kind: srp.Multicast, Frame: cancel}}
		return 1
	}
	// The machine takes one at a time: each is still logged once.
	r.handle.Receive([][]byte{cancel, []byte("x")})
	want := []string{
		"Received HOLD_CANCEL of ring 0.0 from node 3", "Received invalid frame of 1 bytes: totem frame too short",
		"Sending to all: HOLD_CANCEL of ring 0.0 from node 3", "Sending to all: HOLD_CANCEL of ring 0.0 from node 3",
	}
	if !slices.Equal(log, want) {
		t.Errorf("log %q", log)
	}
	if level(logsys.Debug); r.d.machine != machine {
		t.Error("the machine is still traced")
	}
}
