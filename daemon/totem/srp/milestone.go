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

// noteProgress follows a token visit. Clients cannot send during a synchronization, so it counts as a stall unless it waits
// for something other than the ring.
func (m *Machine) noteProgress(t *wire.Token, sent uint32) {
	// One rotation before the hold, other members already retransmit the token at the slow interval.
	idle := t.ARU == t.Seq && (m.tokenHeld || m.seqUnchanged >= max(m.cfg.SeqnoUnchangedConst-1, 1))
	waiting := min(m.backlog(), uint32(milestoneBytes/max(m.cfg.NetMTU, 1)))
	if !m.waitingTransAck && m.milestone.reached(t, m.delivered, sent, waiting) || idle {
		m.detector.Progress(m.now, idle)
	}
}
