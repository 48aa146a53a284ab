package wire

import "github.com/corosync-go/corosync/daemon/totem"

// Probe tests the path to one node on the transports without heartbeats. It follows a TOKEN_HOLD_CANCEL of no ring, which
// upstream ignores.
//
//	0      u32  magic  "PRB1"
//	4      u8   id
//	5      u8   flags  1: reply; 2: large
//	6           padding, in a large request
type Probe struct {
	From         totem.NodeID
	ID           uint8
	Reply, Large bool
}

const (
	probeMagic = 0x50524231
	probeLen   = HoldCancelLen + 6

	probeReply, probeLarge = 1, 2
)

// Frame returns the whole frame, padded to at least size bytes.
func (p Probe) Frame(size int) []byte {
	var flags byte
	if p.Reply {
		flags |= probeReply
	}
	if p.Large {
		flags |= probeLarge
	}
	c := NoRing(p.From)
	frame := append(append32(c.Append(nil), probeMagic, false), p.ID, flags)
	return append(frame, make([]byte, max(size-len(frame), 0))...)
}

// ParseProbe reports whether a frame is a probe. It is cheap for other frames.
func ParseProbe(frame []byte) (Probe, bool) {
	const typeOffset = 3
	if len(frame) < probeLen || Type(frame[typeOffset]) != TypeHoldCancel {
		return Probe{}, false
	}
	var c HoldCancel
	if c.Parse(frame) != nil || c.Ring.Seq != 0 || u32(frame[HoldCancelLen:], c.Foreign) != probeMagic {
		return Probe{}, false
	}
	flags := frame[probeLen-1]
	return Probe{From: c.NodeID, ID: frame[probeLen-2], Reply: flags&probeReply != 0, Large: flags&probeLarge != 0}, true
}
