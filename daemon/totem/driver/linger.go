package driver

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// linger keeps a token that comes back early.
//
// A rotation costs every node a few system calls, however little the token brings. With small messages the ring turns so
// fast that these take the processor from the clients, and each visit finds less to send. A short wait gives the clients
// their turn:
//
//	clients send one message after the other   More messages share a frame. A token that others have kept already is not kept again.
//	one waits for its message, then sends      The next one just gets the token, and not the one after. See rhythm.
type linger struct {
	visit  clock.Instant // when a token was handled last
	token  []byte        // the frame
	kept   bool
	alarm  clock.Alarm
	next   bool // release has been asked for
	fn     func()
	frame  [1][]byte
	rhythm rhythm

	earliest    clock.Instant // the release of the kept token if no client streams
	sharedUntil clock.Instant // see tuning.SharedPeriod
}

func (d *Driver) initLinger() {
	d.linger.alarm = d.cfg.Loop.NewAlarm(d.release)
	d.linger.fn = d.release
	d.cfg.Loop.OnTurnEnd(d.followStream)
}

// keep takes the token at the end of frames and reports whether it did.
func (d *Driver) keep(frames [][]byte) bool {
	if slices.ContainsFunc(frames, isMulticast) {
		d.linger.sharedUntil = d.now().Add(tuning.SharedPeriod)
	}
	if d.cfg.Pipelining == nil || len(frames) == 0 || d.machine.State() != srp.Operational || !d.Hungry() {
		return false
	}
	last := frames[len(frames)-1]
	if h, err := wire.ParseHeader(last); err != nil || h.Type != wire.TypeToken {
		return false
	}
	if d.glance(last); d.stopped { // the client that the token waits for may be one that waits for this
		return false
	}
	now, until := d.now(), d.linger.visit.Add(tuning.BusyRotation)
	if !d.cfg.Pipelining() {
		until = d.linger.rhythm.next(now, d.pg.Idle())
	}
	d.linger.earliest = until
	if until = max(until, d.streamDeadline(now)); now >= until {
		d.linger.visit = now
		return false
	}
	d.linger.token = append(d.linger.token[:0], last...)
	d.linger.kept = true
	d.linger.alarm.Set(until)
	return true
}

// streamDeadline returns until when the token waits for a streaming client, or 0.
func (d *Driver) streamDeadline(now clock.Instant) clock.Instant {
	if d.cfg.Streaming == nil || !d.cfg.Streaming() || now < d.linger.sharedUntil && d.pg.Idle() {
		return 0
	}
	return d.linger.visit.Add(tuning.StreamRotation)
}

// followStream moves the release of a kept token when a stream begins or ends. It runs after each
// iteration of the event loop, which saves the wake-ups of a polling timer.
func (d *Driver) followStream() {
	if l := &d.linger; l.kept {
		l.alarm.Set(max(d.now(), l.earliest, d.streamDeadline(d.now())))
	}
}

func isMulticast(frame []byte) bool {
	h, err := wire.ParseHeader(frame)
	return err == nil && h.Type == wire.TypeMcast
}

// release hands the token that was kept to the machine.
func (d *Driver) release() {
	d.linger.next = false
	if !d.linger.kept {
		return
	}
	d.forget()
	d.linger.visit = d.now()
	d.linger.rhythm.visit(d.now(), d.pg.Idle())
	d.linger.frame[0] = d.linger.token
	d.step(d.linger.frame[:])
}

func (d *Driver) forget() {
	d.linger.kept = false
	d.linger.alarm.Stop()
}

// filled ends the wait in the next turn if there is no room for more, or if the message has come that the token waits for.
func (d *Driver) filled() {
	awaited := d.linger.rhythm.queued(d.now())
	if d.linger.kept && !d.linger.next && (awaited || !d.Hungry()) {
		d.linger.next = true
		d.cfg.Loop.Next(d.linger.fn)
	}
}
