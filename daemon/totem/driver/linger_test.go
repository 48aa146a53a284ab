package driver

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// lingering returns a rig whose clients are pipelining as the pointer says, behind the visit of a token just now.
func lingering(t *testing.T) (r *rig, token string, pipelining *bool) {
	r = newRig(t)
	r.m.deadline = clock.Never
	pipelining = new(bool)
	r.d.cfg.Pipelining = func() bool { return *pipelining }
	r.w.RunFor(time.Second)
	tok := wire.Token{Header: wire.Header{NodeID: 2, Target: 1}}
	token = string(tok.Append(nil))
	r.handle.Receive(frames(token))
	r.expect("in: step " + token)
	return r, token, pipelining
}

func TestTokenLingersForPipeliningClients(t *testing.T) {
	r, token, pipelining := lingering(t)
	*pipelining = true
	r.w.RunFor(tuning.BusyRotation / 3)
	r.handle.Receive(frames("m", token))
	r.expect("in: step m")
	r.w.RunFor(tuning.BusyRotation / 3)
	r.expect()
	r.w.RunFor(tuning.BusyRotation / 2)
	r.expect("in: step " + token)

	// It has taken that long by itself.
	r.w.RunFor(tuning.BusyRotation)
	r.handle.Receive(frames(token))
	r.expect("in: step " + token)

	// What comes meanwhile keeps its place.
	r.handle.Receive(frames("a", token))
	r.handle.Receive(frames("b"))
	r.expect("in: step a", "in: step "+token, "in: step b")

	*pipelining = false
	r.handle.Receive(frames("c", token))
	r.expect("in: step c," + token)
}

func TestTokenLingersUntilTheVisitIsFull(t *testing.T) {
	r, token, pipelining := lingering(t)
	*pipelining = true
	r.handle.Receive(frames(token))
	r.expect()
	msg := make([]byte, 4000)
	for r.d.Hungry() {
		if err := r.d.Multicast("a", totem.Agreed, [][]byte{msg}); err != nil {
			t.Fatal(err)
		}
	}
	r.expect()
	r.w.RunFor(time.Microsecond)
	r.expect("in: step " + token)

	// With a full visit waiting there is nothing to linger for.
	r.handle.Receive(frames(token))
	r.expect("in: step " + token)
}

// The timers of the machine see a token that has come before them; a node that stops has none.
func TestLingeringTokenBeforeTimers(t *testing.T) {
	r, token, pipelining := lingering(t)
	*pipelining = true
	r.handle.Receive(frames("a", token))
	r.expect("in: step a")
	r.d.expired()
	r.expect("in: step "+token, "in: advance")
	r.handle.Receive(frames("b", token))
	r.d.stop()
	r.w.RunFor(time.Second)
	r.expect("in: step b")
}

// A client sends a message, waits until it comes back, and sends the next one 60 microseconds later. The token waits for that, and goes on
// with it.
func TestTokenWaitsForAClientInRhythm(t *testing.T) {
	const pause = 60 * time.Microsecond
	r, token, _ := lingering(t)
	frame := make([]byte, 2000)
	send := func() {
		t.Helper()
		if err := r.d.Multicast("a", totem.Agreed, [][]byte{{1}}); err != nil {
			t.Fatal(err)
		}
	}
	visit := func() {
		t.Helper()
		r.handle.Receive(frames(token))
		r.expect("in: step " + token)
		r.layer.Flush()
		for r.layer.Pending(false) > 0 {
			r.layer.Next(frame, false)
		}
	}
	inRhythm := func() {
		t.Helper()
		for range tuning.RhythmSteps + 1 {
			send()
			visit()
			r.w.RunFor(pause)
		}
		send()
		visit()
	}

	inRhythm()
	r.w.RunFor(pause / 2)
	r.handle.Receive(frames(token))
	r.expect()
	r.w.RunFor(pause / 2)
	send()
	r.expect()
	r.w.RunFor(time.Microsecond)
	r.expect("in: step " + token)
	r.layer.Flush()
	r.layer.Next(frame, false)

	// The next message does not come: the token waits once.
	r.handle.Receive(frames(token))
	r.expect()
	r.w.RunFor(2 * pause)
	r.expect("in: step " + token)
	visit()

	// A client that thinks for longer is not waited for.
	inRhythm()
	r.w.RunFor(3 * tuning.BusyRotation)
	visit()
	send()
	visit()
	visit()
}

// A client sends its next message only when all members have the one before. The token that says so waits for it.
func TestRhythmOfSafeMessages(t *testing.T) {
	const turn = 60 * time.Microsecond
	var r rhythm
	now := clock.Instant(time.Second)
	for range tuning.RhythmSteps + 1 {
		r.queued(now)
		r.visit(now, false)
		now = now.Add(500 * time.Microsecond) // a slow ring
		r.answered(now)
		if r.steps < tuning.RhythmSteps && r.next(now, true) != 0 {
			t.Errorf("the token waits after %d messages", r.steps)
		}
		now = now.Add(turn)
	}
	r.queued(now)
	r.visit(now, false)
	now = now.Add(500 * time.Microsecond)
	r.answered(now)
	if until := r.next(now, true); until != now.Add(turn+turn/2) {
		t.Errorf("the token waits for %v", until.Sub(now))
	}
}

func TestTokenWaitsWhileAClientStreams(t *testing.T) {
	r, token, _ := lingering(t)
	streaming := true
	r.d.cfg.Streaming = func() bool { return streaming }
	r.handle.Receive(frames(token))
	r.w.RunFor(tuning.StreamRotation - time.Microsecond)
	r.expect()
	r.w.RunFor(2 * time.Microsecond)
	r.expect("in: step " + token)

	r.handle.Receive(frames(token))
	r.w.RunFor(2 * tuning.BusyRotation)
	r.expect()
	r.d.cfg.Loop.Next(func() { streaming = false })
	r.w.RunFor(time.Microsecond)
	r.expect("in: step " + token)
}

func TestPausedStreamDoesNotDelayOtherSenders(t *testing.T) {
	r, token, _ := lingering(t)
	r.d.cfg.Streaming = func() bool { return true }
	m := wire.Mcast{Header: wire.Header{NodeID: 2}}
	message := string(m.Append(nil))
	r.handle.Receive(frames(message))
	r.handle.Receive(frames(token))
	r.expect("in: step "+message, "in: step "+token)

	r.w.RunFor(tuning.SharedPeriod)
	r.handle.Receive(frames(token))
	r.expect("in: step " + token)
	r.handle.Receive(frames(token))
	r.expect()
}
