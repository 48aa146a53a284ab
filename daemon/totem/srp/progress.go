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
	p := Progress{Forming: m.members.state != Operational, Reason: m.stats.Reason, TokenAt: m.order.tokenAt, Since: m.outageSince}
	p.TokenSeq, p.Missing, p.Received = m.order.tokenSeq, !p.Forming && m.order.lastARU.LT(m.order.lastSeq), m.order.lastARU
	if clique := m.detector.Clique(); len(clique.Shut) > 0 {
		p.Unheard = clique.Pairs
	}
	return p
}
