package srp

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// Progress says whether the ring delivers messages, for diagnosis.
type Progress struct {
	// Forming is set during a membership change. Reason is why the last one began.
	Forming bool
	Reason  Reason
	// TokenAt is when the last token was accepted.
	TokenAt clock.Instant
	// Since is when the outage before the current or last membership change began.
	Since clock.Instant
	// TokenSeq is the number of that token. Each member increments it.
	TokenSeq seq.Num
	// Missing is set while a member lacks a message. All have those up to Received.
	Missing  bool
	Received seq.Num
	// Unheard lists the pairs of a partial partition that restricts the membership. The first node receives nothing from
	// the second. The slice must not be changed.
	Unheard [][2]totem.NodeID
}

// Progress is cheap enough for every iteration of the event loop.
func (m *Machine) Progress() Progress {
	p := Progress{Forming: m.state != Operational, Reason: m.stats.Reason, TokenAt: m.tokenAt, Since: m.outageSince}
	p.TokenSeq, p.Missing, p.Received = m.tokenSeq, !p.Forming && m.lastARU.LT(m.lastSeq), m.lastARU
	if clique := m.detector.Clique(); len(clique.Shut) > 0 {
		p.Unheard = clique.Pairs
	}
	return p
}

// outageStart is called when the ring is given up. If the token is overdue, delivery stopped with its last visit.
func (m *Machine) outageStart() clock.Instant {
	if m.tokenAt != 0 && (m.detector.Suspicion.Probing() || m.now.Sub(m.tokenAt) > max(m.cfg.TokenRetransmit, m.cfg.Hold+m.cfg.Hold/4)) {
		return m.tokenAt
	}
	return m.now
}
