package driver

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

func TestAwaitSafe(t *testing.T) {
	r := newRig(t)
	var told []string
	token := func(safe uint32) {
		t.Helper()
		r.m.safe = seq.New(safe)
		r.next(srp.Output{Kind: srp.TokenSent})
		r.handle.Receive(frames("t"))
	}
	expect := func(want ...string) {
		t.Helper()
		r.log = told
		r.expect(want...)
		told = nil
	}
	r.m.delivered = seq.New(5)
	r.d.AwaitSafe(func() {
		told = append(told, "5")
		r.m.delivered = seq.New(9)
		r.d.AwaitSafe(func() { told = append(told, "9") })
	})
	token(4)
	expect()
	token(5)
	expect("5")
	token(9)
	expect("9")
	token(10)
	expect()

	// The ring ends first.
	r.d.AwaitSafe(func() { told = append(told, "never") })
	r.next(srp.Output{Kind: srp.ConfigurationChange, Configuration: &totem.Configuration{}})
	r.handle.Receive(frames("x"))
	token(20)
	expect()

	// The token is held: nobody would hear of it for long.
	r.m.delivered, r.m.held = seq.New(30), true
	r.d.AwaitSafe(func() {})
	token(20)
	r.log = nil
	r.w.Step()
	r.expect("in: wake")
}

// A token that lingers tells at once what is safe: the client that it waits for may be waiting for that.
func TestLingeringTokenTellsWhatIsSafe(t *testing.T) {
	r, token, pipelining := lingering(t)
	*pipelining = true
	r.m.delivered = seq.New(5)
	r.m.onGlance = func() { r.m.safe = seq.New(5) }
	safe := false
	r.d.AwaitSafe(func() { safe = true })
	r.w.RunFor(tuning.BusyRotation / 3)
	r.handle.Receive(frames(token))
	r.expect()
	if !safe {
		t.Error("nobody was told")
	}
	r.w.RunFor(time.Second)
	r.expect("in: step " + token)
}
