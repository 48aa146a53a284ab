package packet

import "encoding/binary"

// The offsets of incarnations. libknet ignores the first. The others are high bytes of the time stamp, which it echoes, and are
// valid only with PingHeader.Expands.
const (
	dataIncarnation = 4
	pongIncarnation = 13
	pingIncarnation = 19
)

// Incarnation identifies the start of the daemon that sent a packet, which [Parse] has accepted. It is 0 if the packet has none.
func Incarnation(p []byte) uint16 {
	switch t := Type(p[1]); {
	case t == Data && p[5] != 0:
		return binary.BigEndian.Uint16(p[dataIncarnation:])
	case t == Ping && p[5] == 1:
		return binary.BigEndian.Uint16(p[pingIncarnation:])
	case t == Pong && p[5] == 1:
		return binary.BigEndian.Uint16(p[pongIncarnation:])
	}
	return 0
}

// MarkPong adds the responder's incarnation to a Pong, if the Ping had one. Other senders need their time stamp unchanged.
func MarkPong(p []byte, incarnation uint16) {
	if p[5] == 1 && binary.BigEndian.Uint16(p[pingIncarnation:]) != 0 {
		binary.BigEndian.PutUint16(p[pongIncarnation:], incarnation)
	}
}
