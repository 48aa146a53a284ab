package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// milestone defines progress: this node has delivered what was waiting at the last one, and no member is stuck. A ring on
// which tokens and single frames still trickle through can be stalled for its clients. A milestone covers only a part of a long
// send queue, so that a busy client is no stall.
type milestone struct {
	set bool
	// unsent frames of this node have yet to get their numbers. last is the highest number so far.
	unsent uint32
	last   seq.Num
	// aru is what all members had received. One that lags holds up nobody as long as it advances. While awaiting, a service needs
	// it to reach awaited.
	aru, awaited seq.Num
	lenient      bool
	awaiting     bool
	afterOutage  bool
}

// await takes the message that a service needs all members to have.
func (f *flowState) await(n seq.Num) { f.milestone.awaiting, f.milestone.awaited = true, n }

// confirm takes the last message that all members have. In a mixed ring, frames are retransmitted whole, so even moderate loss
// keeps a member stuck for long. That counts as a stall only if a service waits for it.
func (f *flowState) confirm(safe seq.Num, mixed bool) {
	s := &f.milestone
	s.awaiting = s.awaiting && safe.LT(s.awaited)
	s.lenient = mixed && !s.awaiting
}

// followOutage makes the milestone wait for the first rotation after an outage, which ends at last, instead of the send queue.
// The backlog would join short outages into one long stall.
func (s *milestone) followOutage(last seq.Num) {
	if !s.afterOutage {
		s.afterOutage, s.unsent, s.last = true, 0, last
	}
}

// reached takes a token as it leaves, the frames sent with it, and those that the next milestone would have to wait for.
func (s *milestone) reached(t *wire.Token, delivered seq.Num, sent, waiting uint32) bool {
	if s.unsent > 0 {
		s.unsent, s.last = min(s.unsent-min(s.unsent, sent), waiting), t.Seq
	}
	if s.set && (s.unsent > 0 || delivered.LT(s.last) || !s.lenient && t.ARU.LT(s.last) && t.ARU.LTE(s.aru)) {
		return false
	}
	s.set, s.unsent, s.last, s.aru, s.afterOutage = true, waiting, t.Seq, t.ARU, false
	return true
}

// outage distinguishes a fault that has ended from one that lets the token through now and then.
type outage struct {
	// length is that of the rotation that the fault has interrupted, and 0 without one.
	length time.Duration
	// ended is set if the token has since circulated without a delay.
	ended bool
}

// rotated takes the time since the last visit, or 0 if that is unknown. A slow rotation that has lost nothing is an outage too,
// however short the pause was. A quick one without any work ends a stall of whatever cause.
func (o *outage) rotated(took time.Duration, t *wire.Token) {
	drained := t.FCC == 0 && t.Backlog == 0 && t.ARU == t.Seq
	switch {
	case took == 0:
	case took < max(tuning.QueueDelay, o.length/10):
		o.ended = o.length > 0 || drained || o.ended
	case took >= tuning.Outage || t.ARUAddr == 0:
		*o = outage{length: took}
	default:
		*o = outage{}
	}
}

// progressed reports whether a visit has reached the milestone, and whether that ends an outage.
func (f *flowState) progressed(c *Config, t *wire.Token, delivered seq.Num, sent, backlog uint32) (progress, recovered bool) {
	first, ended := !f.milestone.set, f.outage.ended
	if ended {
		f.milestone.followOutage(t.Seq)
	}
	if !f.milestone.reached(t, delivered, sent, min(backlog, uint32(tuning.HeavyBurst/max(c.NetMTU, 1)))) {
		return false, false
	}
	if ended {
		f.outage = outage{}
	}
	return ended || !first, ended
}

// noteProgress follows a token visit. Clients cannot send during a synchronization, so it counts as a stall unless it may wait
// for a quorum device or provider.
func (m *Machine) noteProgress(t *wire.Token, sent uint32) {
	synchronizing := m.waitingTransAck && m.cfg.Quorum != nil && m.cfg.Quorum.Yields()
	idle := m.order.idle(t, m.cfg.SeqnoUnchangedConst) && !synchronizing
	m.flow.confirm(m.Safe(), t.ARUAddr != 0 && m.cfg.usesSlices() && m.besideC())
	var progress, recovered bool
	if !m.waitingTransAck {
		progress, recovered = m.flow.progressed(&m.cfg, t, m.order.delivered, sent, m.backlog())
	}
	if progress || idle {
		m.detector.Progress(m.now, idle)
	}
	if recovered {
		m.detector.Recovered(m.now)
	}
}
