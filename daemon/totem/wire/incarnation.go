package wire

import (
	"encoding/binary"

	"github.com/corosync-go/corosync/daemon/totem"
)

// With udp and udpu, the unused target field of the header identifies the start of the daemon that sent the datagram. Both
// halves are big-endian.
//
//	9   u16  incarnation
//	11  u16  check
//
// Other daemons leave any value there, or forward that of another node. The check therefore depends on the sender.
func incarnationCheck(sender totem.NodeID, incarnation uint16) uint16 {
	return incarnation*0x9e37 ^ uint16(sender) ^ uint16(sender>>16) ^ 0x494e
}

// MarkIncarnation writes the sender's incarnation into a frame.
func MarkIncarnation(frame []byte, sender totem.NodeID, incarnation uint16) {
	if incarnation != 0 && len(frame) >= HeaderLen {
		binary.BigEndian.PutUint16(frame[9:], incarnation)
		binary.BigEndian.PutUint16(frame[11:], incarnationCheck(sender, incarnation))
	}
}

// Incarnation returns what sender has written with [MarkIncarnation], or 0.
func Incarnation(frame []byte, sender totem.NodeID) uint16 {
	if len(frame) < HeaderLen {
		return 0
	}
	incarnation := binary.BigEndian.Uint16(frame[9:])
	if binary.BigEndian.Uint16(frame[11:]) != incarnationCheck(sender, incarnation) {
		return 0
	}
	return incarnation
}

// Challenge asks which incarnation receives at a node's address. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0  u32  magic  "INC1"
//	4  u8   1 in the response, which echoes the rest
//	5  u16  incarnation of the challenger, big-endian
//	7  u64  its time, big-endian
type Challenge struct {
	Response    bool
	Incarnation uint16
	Time        int64
}

const (
	challengeMagic = 0x494e4331
	challengeLen   = 15
)

// Frame returns the whole frame.
func (c Challenge) Frame(sender totem.NodeID) []byte {
	head := NoRing(sender)
	frame := append(append32(head.Append(nil), challengeMagic, false), 0)
	if c.Response {
		frame[len(frame)-1] = 1
	}
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint16(frame, c.Incarnation), uint64(c.Time))
}

// ParseChallenge reports whether a frame is a challenge or its response.
func ParseChallenge(frame []byte) (Challenge, bool) {
	var head HoldCancel
	if len(frame) != HoldCancelLen+challengeLen || head.Parse(frame) != nil || head.Ring.Seq != 0 {
		return Challenge{}, false
	}
	t := frame[HoldCancelLen:]
	return Challenge{t[4] == 1, binary.BigEndian.Uint16(t[5:]), int64(binary.BigEndian.Uint64(t[7:]))}, u32(t, head.Foreign) == challengeMagic
}
