package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Upstream holds the token after 30 empty rotations. Here it is held as soon as all members have delivered every message:
//
//  1. The representative offers the rest. A member that does not take part, or lacks the extension, clears that.
//  2. If the offer returns and the representative has no work, it announces the rest. A member with work makes that an offer again.
//  3. If the announcement returns, the representative holds the token. All members expect that, and cancel the hold to send.
//
// A member that has passed the announcement on cannot tell a lost token from a held one. The representative can, and then
// cancels the hold for all.

// resting is not transferred in a live upgrade, because no member rests while one suspends the shortcuts.
type resting struct {
	passed wire.Rest // with the last token
	due    bool      // this node has no work, and so refuses a sequencer
	// announcedAt is the last visit that has announced a rest.
	announcedAt clock.Instant
	// workAt is the last visit that found new messages. brisk is set if that closely followed the one before.
	workAt clock.Instant
	brisk  bool
	// awaited is set until the messages up to safeAt, for which a client waits, are known to be on all members.
	awaited bool
	safeAt  seq.Num
}

func (r *resting) await(s seq.Num) { r.awaited, r.safeAt = true, s }

// waits takes the last message that all members have, and reports whether a client still waits for a later one.
func (r *resting) waits(safe seq.Num) bool {
	r.awaited = r.awaited && safe.LT(r.safeAt)
	return r.awaited
}

// visited takes whether a token has brought new messages, and reports whether more are to be expected at once.
func (r *resting) visited(now clock.Instant, work bool) (expected bool) {
	if work {
		r.brisk, r.workAt = now.Sub(r.workAt) < tuning.Spin, now
	}
	return r.brisk && now.Sub(r.workAt) < tuning.Spin
}

// pass returns the state in which a token leaves. It must keep moving while the other shortcuts need it.
func (r *resting) pass(now clock.Instant, came wire.Rest, rep, able, done, needed bool) wire.Rest {
	r.due = done && came != wire.NoRest
	switch {
	case !able || came == wire.NoRest && !rep:
		r.passed = wire.NoRest
	case r.due && !needed && (came == wire.RestAnnounced || came == wire.RestOffered && rep):
		r.passed, r.announcedAt = wire.RestAnnounced, now
	default:
		r.passed = wire.RestOffered
	}
	return r.passed
}

// recent reports whether the token rests between the messages. All members are near then, and there is no sequencer.
func (r *resting) recent(now clock.Instant) bool {
	return r.announcedAt != 0 && now.Sub(r.announcedAt) < tuning.RoutePause
}

// announced reports whether the last token left with the announcement of a rest.
func (s *shortcuts) announced() bool { return s != nil && s.rest.passed == wire.RestAnnounced }

// complete reports whether this node has delivered all messages of a token, and no member is known to lack any.
func (o *ordering) complete(t *wire.Token) bool {
	return len(t.RTR) == 0 && t.ARU == t.Seq && o.delivered == t.Seq
}

// followRest decides at the start of a visit whether the token is held, or may be.
func (m *Machine) followRest(t *wire.Token, rep bool) {
	short, s := m.short, &m.in.shortcuts
	if short == nil {
		return
	}
	// Among distant nodes, empty rotations are few, and a cancellation would add a hop to the latency.
	rotation := m.flow.unloadedRotation()
	near := rotation > 0 && rotation < time.Duration(len(m.members.memb))*tuning.Negligible
	able := near && m.cfg.Rest && m.capability.promises(m.now) && m.flow.tokenGoesFirst(m.members.state, m.members.memb)
	expected := short.rest.visited(m.now, m.order.seqUnchanged == 0)
	done := !short.rest.waits(m.order.safe.all) && able && !expected && m.order.complete(t) && !m.hasMessages() && !m.waitingTransAck
	came := s.Rest
	s.Rest = short.rest.pass(m.now, came, rep, able, done, !short.capable || s.Appointment.Node != 0 || routing(s))
	// A cancellation that has overtaken the token has reset the count.
	if s.Rest == wire.RestAnnounced {
		m.order.announceRest(!rep || came == wire.RestAnnounced && m.order.seqUnchanged > 1)
	}
}

// superviseRest runs when the token is late. If it is lost with the announcement, only the representative waits for it.
func (m *Machine) superviseRest() {
	if m.short.announced() && m.members.isRep(m.id) && !m.order.tokenHeld {
		m.multicastCancel(false)
		m.order.holdCancelled()
	}
}
