package onelink

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// inspector implements transport.Inspector. It is a separate type because Base.Peer has another meaning.
type inspector struct{ *Base }

// Inspector returns the source of evidence about network faults.
func (b *Base) Inspector() transport.Inspector { return inspector{b} }

func (b inspector) Probe(to totem.NodeID, id uint8, large bool) {
	size := 0
	if large {
		size = int(b.Settings.FrameMTU) + wire.McastHeaderLen
	}
	b.sendProbe(to, wire.Probe{ID: id, Large: large}, size)
}

func (b inspector) OnProbeReply(fn func(from totem.NodeID, id uint8, large bool)) { b.probeReply = fn }

func (b inspector) Interfaces() []transport.Interface {
	return []transport.Interface{{Configured: b.binding.addr, State: b.binding.state}}
}

func (b inspector) Peer(id totem.NodeID) transport.PeerEvidence {
	e := b.evidence[id]
	if s := b.senders[id]; s != nil {
		e.Duplicate = s.runs.Duplicate(b.env.Turns.Now())
	}
	return e
}

func (b *Base) sendProbe(to totem.NodeID, p wire.Probe, size int) {
	if p.From = b.Settings.Node; b.parts.Send != nil {
		b.parts.Send([]transport.Packet{{To: to, Frame: p.Frame(size)}})
	}
}

// probed handles a frame if it is a probe or its reply.
func (b *Base) probed(frame []byte) bool {
	p, ok := wire.ParseProbe(frame)
	switch {
	case !ok:
	case !p.Reply:
		p.Reply = true
		b.sendProbe(p.From, p, 0)
	case b.probeReply != nil:
		b.probeReply(p.From, p.ID, p.Large)
	}
	return ok
}

// noteRejection counts an invalid frame from the address of a member.
func (b *Base) noteRejection(from netip.Addr, reason string) {
	id := b.listed[from]
	if id == 0 {
		return
	}
	if b.evidence == nil {
		b.evidence = map[totem.NodeID]transport.PeerEvidence{}
	}
	b.evidence[id] = transport.PeerEvidence{Rejected: b.evidence[id].Rejected + 1, RejectedAt: b.env.Turns.Now(), Reason: reason}
}
