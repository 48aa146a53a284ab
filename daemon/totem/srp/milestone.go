package srp

import (
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// milestoneBytes bounds the part of the send queue that a milestone covers, so that a busy client is no stall.
const milestoneBytes = 128 << 10

// milestone defines progress: this node has delivered what was waiting at the last one, and no member is stuck. A ring on
// which tokens and single frames still trickle through can be stalled for its clients.
type milestone struct {
	set bool
	// unsent frames of this node have yet to get their numbers. last is the highest number so far.
	unsent uint32
	last   seq.Num
	// aru is what all members had received. One that lags holds up nobody as long as it advances.
	aru seq.Num
}

// reached takes a token as it leaves, the frames sent with it, and those that the next milestone would have to wait for.
func (s *milestone) reached(t *wire.Token, delivered seq.Num, sent, waiting uint32) bool {
	if s.unsent > 0 {
		s.unsent, s.last = min(s.unsent-min(s.unsent, sent), waiting), t.Seq
	}
	if s.set && (s.unsent > 0 || delivered.LT(s.last) || t.ARU.LT(s.last) && t.ARU.LTE(s.aru)) {
		return false
	}
	first := !s.set
	*s = milestone{true, waiting, t.Seq, t.ARU}
	return !first
}

// progressed reports whether a visit has reached the milestone.
func (f *flowState) progressed(c *Config, t *wire.Token, delivered seq.Num, sent, backlog uint32) bool {
	return f.milestone.reached(t, delivered, sent, min(backlog, uint32(milestoneBytes/max(c.NetMTU, 1))))
}

// noteProgress follows a token visit. Clients cannot send during a synchronization, so it counts as a stall unless it waits
// for something other than the ring.
func (m *Machine) noteProgress(t *wire.Token, sent uint32) {
	idle := m.order.idle(t, m.cfg.SeqnoUnchangedConst)
	backlog := m.backlog()
	if !m.waitingTransAck && m.flow.progressed(&m.cfg, t, m.order.delivered, sent, backlog) || idle {
		m.detector.Progress(m.now, idle)
	}
}
