package onelink

import (
	"bytes"
	"net/netip"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/network/incarnation"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// maxHeld bounds the frames of a node that wait for the response to a challenge.
const maxHeld = 8

// sender is a member as a source of frames.
type sender struct {
	id   totem.NodeID
	runs incarnation.Peer
	// held are the frames since the last challenge. A restarted node thus need not repeat its first JOIN.
	held [][]byte
}

// Mark writes this daemon's incarnation into the target field of frames that are about to be sent.
func (b *Base) Mark(batch []transport.Packet) {
	for i := range batch {
		wire.MarkIncarnation(batch[i].Frame, b.Settings.Node, b.env.Incarnation)
	}
}

// makeSenders keeps what is known of the members that remain.
func (b *Base) makeSenders() {
	old := b.senders
	b.senders = map[totem.NodeID]*sender{}
	if b.env.Incarnation == 0 {
		return
	}
	for i := range b.Settings.Members {
		id := b.Settings.Members[i].ID
		if b.senders[id] = old[id]; old[id] == nil {
			b.senders[id] = &sender{id: id}
		}
		b.senders[id].runs.Vetting = b.Settings.Vetting
	}
}

// identify returns the member that sent a frame, and its incarnation. listed is the member with the source address, or nil.
func (b *Base) identify(listed *sender, frame []byte) (*sender, incarnation.ID) {
	if listed != nil {
		return listed, wire.Incarnation(frame, listed.id)
	}
	h, err := wire.ParseHeader(frame)
	if err != nil {
		return nil, 0
	}
	if leave := (wire.Join{}); h.NodeID == 0 && leave.Parse(frame) == nil {
		h.NodeID = leave.SystemFrom
	}
	if s, run := b.senders[h.NodeID], wire.Incarnation(frame, h.NodeID); s != nil && run != 0 {
		return s, run
	}
	return nil, 0
}

// screen passes a frame on if it comes from the incarnation that counts as the member.
func (b *Base) screen(now clock.Instant, s *sender, run incarnation.ID, from netip.Addr, frame []byte) {
	if s.id == b.Settings.Node && run != 0 {
		return // the multicast of a duplicate of this node
	}
	c, isChallenge := wire.ParseChallenge(frame)
	switch {
	case !isChallenge:
	case !c.Response:
		c.Response = true
		b.sendChallenge(s, c)
	case c.Incarnation == b.env.Incarnation:
		s.runs.Responded(now, clock.Instant(c.Time), run)
	}
	if !s.runs.Accepts(now, run) {
		b.reject(now, s, run, from)
		if !isChallenge && len(s.held) < maxHeld && s.runs.Vetting == 0 { // by the end of a vetting, the daemon may have left
			s.held = append(s.held, bytes.Clone(frame))
		}
		return
	}
	if !isChallenge {
		b.keep(frame)
		return
	}
	for _, held := range s.held {
		if wire.Incarnation(held, s.id) == run {
			b.keep(held)
		}
	}
	s.held = nil
}

func (b *Base) reject(now clock.Instant, s *sender, run incarnation.ID, from netip.Addr) {
	challenge, warn := s.runs.Reject(now, run, from)
	if warn {
		b.Log.Errorf(incarnation.Warning, s.id, from)
	}
	if challenge {
		s.held = nil
		b.sendChallenge(s, wire.Challenge{Incarnation: b.env.Incarnation, Time: int64(now)})
	}
}

func (b *Base) sendChallenge(to *sender, c wire.Challenge) {
	if b.parts.Send != nil {
		b.parts.Send([]transport.Packet{{To: to.id, Frame: c.Frame(b.Settings.Node)}})
	}
}
