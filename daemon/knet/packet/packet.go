package packet

import (
	"encoding/binary"
	"errors"
)

// Every packet starts with six bytes.
//
//	0  u8   version   1
//	1  u8   type
//	2  u16  node      the sender, in answers too
//	4  u8   highest version of the sender; 1.x sends 0
//	5  u8   0
const headerLen = 6

const version = 1

// Type is the kind of a packet.
type Type uint8

// The kinds of packets.
const (
	Data  Type = 0x00
	Ping  Type = 0x81
	Pong  Type = 0x82
	Probe Type = 0x83
	Reply Type = 0x84
)

// Sizes in bytes.
const (
	// DataLen is the header of a Data; its payload follows.
	DataLen = 14
	// PingLen is a whole Ping or Pong.
	PingLen = 26
	// ProbeLen is a whole Reply, and the part of a Probe before the fill.
	ProbeLen = 9

	// MaxMessage is the largest message that travels in one or more Data.
	MaxMessage = 65536
	// MaxFragments is the largest number of fragments of a message.
	MaxFragments = 254
)

// MaxLinks is the number of links between two nodes.
const MaxLinks = 8

// Reasons to drop a packet.
var (
	ErrShort    = errors.New("packet too short")
	ErrVersion  = errors.New("unsupported protocol version")
	ErrType     = errors.New("unknown packet type")
	ErrLink     = errors.New("link number out of range")
	ErrFragment = errors.New("invalid fragment numbers")
	ErrField    = errors.New("packet has a field out of range")
)

// Parse returns the kind and the sender of a packet that is long enough for its kind.
func Parse(p []byte) (t Type, node uint16, err error) {
	if len(p) < headerLen {
		return 0, 0, ErrShort
	}
	if p[0] != version {
		return 0, 0, ErrVersion
	}
	t, node = Type(p[1]), binary.BigEndian.Uint16(p[2:])
	least := 0
	switch t {
	case Data:
		// An empty payload makes the C daemon close its endpoint for good.
		least = DataLen + 1
	case Ping, Pong:
		least = PingLen
	case Probe, Reply:
		least = ProbeLen
	default:
		return t, node, ErrType
	}
	if len(p) < least {
		return t, node, ErrShort
	}
	return t, node, nil
}

func putHeader(p []byte, t Type, node uint16) {
	p[0], p[1] = version, byte(t)
	binary.BigEndian.PutUint16(p[2:], node)
	p[4], p[5] = 0, 0
}

// DataHeader says which message a Data belongs to, and which part of it.
//
//	6   u16  sequence number
//	8   u8   compression, of the whole message
//	9   u8   0
//	10  u8   1 for a message to all nodes; nobody reads it
//	11  u8   fragments of the message
//	12  u8   number of this fragment from 1 on; 0 when there is one
//	13  i8   channel
//
// On a relay channel, bytes 9 and 10 hold Peer instead.
type DataHeader struct {
	Seq uint16 `handover:"Seq"`
	// Compress is the number of the compression, 0 for none.
	Compress uint8 `handover:"Compress"`
	// Broadcast says that the message goes to all nodes.
	Broadcast bool `handover:"Broadcast"`
	// Fragments is 1 to MaxFragments, and Fragment 1 to Fragments.
	Fragments uint8 `handover:"Fragments"`
	Fragment  uint8 `handover:"Fragment"`
	Channel   uint8 `handover:"Channel"`
	// Peer is the far end of a relayed message: its destination, or its origin once it has been forwarded.
	Peer uint16 `handover:"Peer,optional"`
	// Incarnation is that of the sender, or 0. It takes bytes 4 and 5.
	Incarnation uint16 `handover:"-"`
}

// Nozzle is the channel of Ethernet frames.
const Nozzle = 1

// The channels of relayed messages, which corosync does not use otherwise. A relay adds Forwarded.
const (
	RelayNozzle = 26
	RelayData   = 28
	RelayProbe  = 30
	Forwarded   = 1
)

// Relayed reports whether the message is on a relay channel.
func (h *DataHeader) Relayed() bool { return h.Channel >= RelayNozzle }

// Put writes a Data header of node to p, which has room for DataLen bytes.
func (h *DataHeader) Put(p []byte, node uint16) {
	p = p[:DataLen]
	putHeader(p, Data, node)
	binary.BigEndian.PutUint16(p[dataIncarnation:], h.Incarnation)
	binary.BigEndian.PutUint16(p[6:], h.Seq)
	p[8], p[9], p[10], p[11], p[12], p[13] = h.Compress, 0, 0, h.Fragments, h.Fragment, h.Channel
	if h.Broadcast {
		p[10] = 1
	}
	if h.Fragments == 1 {
		p[12] = 0
	}
	if h.Relayed() {
		binary.BigEndian.PutUint16(p[9:], h.Peer)
	}
}

// maxChannel is the last channel that libknet has.
const maxChannel = 31

// ParseData returns the header and the payload of a packet that [Parse] has taken for a Data.
func ParseData(p []byte) (h DataHeader, payload []byte, err error) {
	h = DataHeader{
		Seq:       binary.BigEndian.Uint16(p[6:]),
		Compress:  p[8],
		Broadcast: p[10] != 0,
		Fragments: p[11],
		Fragment:  p[12],
		Channel:   p[13],
	}
	h.Incarnation = Incarnation(p)
	if h.Relayed() {
		h.Broadcast, h.Peer = false, binary.BigEndian.Uint16(p[9:])
	}
	if h.Fragments <= 1 {
		// The number of the only fragment may be anything.
		h.Fragments, h.Fragment = 1, 1
	}
	switch {
	case h.Fragments > MaxFragments || h.Fragment == 0 || h.Fragment > h.Fragments:
		return h, nil, ErrFragment
	case h.Channel > maxChannel:
		return h, nil, ErrField
	}
	return h, p[DataLen:], nil
}

// PingHeader is the content of a Ping and of its Pong.
//
//	6   u8   link
//	7   16   time, which only its sender understands
//	23  u16  last sequence number that the sender of the Ping has used; 0 for none yet
//	25  u8   1 for a periodic Ping
type PingHeader struct {
	Link uint8
	// Time comes back as it was sent.
	Time int64
	// Seq is the last sequence number used, and Timed says that the Ping is not one that announces a Data.
	Seq   uint16
	Timed bool
	// Expands says that the sender of the Ping can undo all compressions, whatever it is configured for. libknet sends 0 in
	// this place and does not look at it.
	Expands bool
	// Relays says that the sender accepts and forwards relayed messages. It is the last byte of the time, which is free
	// when Expands is set.
	Relays bool
	// Incarnation is that of the sender of the Ping, or 0. It requires Expands.
	Incarnation uint16
	// Tunnels says that the sender knows the nozzle channels, whose frames releases before 0.4.0 pass to Totem. It is the
	// byte before Relays, and requires Expands.
	Tunnels bool
}

// Put writes a whole Ping of node to p, which has room for PingLen bytes.
func (h *PingHeader) Put(p []byte, node uint16) {
	p = p[:PingLen]
	putHeader(p, Ping, node)
	p[6] = h.Link
	// As libknet does on the usual machines: a timespec.
	const second = 1e9
	binary.LittleEndian.PutUint64(p[7:], uint64(h.Time/second))
	binary.LittleEndian.PutUint64(p[15:], uint64(h.Time%second))
	binary.BigEndian.PutUint16(p[23:], h.Seq)
	p[25] = 0
	if h.Timed {
		p[25] = 1
	}
	if h.Expands {
		p[5] = 1
		binary.BigEndian.PutUint16(p[pingIncarnation:], h.Incarnation)
		if h.Tunnels {
			p[21] = 1
		}
		if h.Relays {
			p[22] = 1
		}
	}
}

// ParsePing returns the content of a packet that [Parse] has taken for a Ping or a Pong. Time means something in
// an own Pong only.
func ParsePing(p []byte) (PingHeader, error) {
	const second = 1e9
	sec, nsec := binary.LittleEndian.Uint64(p[7:]), binary.LittleEndian.Uint64(p[15:])
	relays := p[5] == 1 && p[22] == 1
	var incarnation uint16
	if p[5] == 1 {
		sec, nsec = sec&(1<<48-1), nsec&(1<<32-1)
		incarnation = binary.BigEndian.Uint16(p[pingIncarnation:])
	}
	h := PingHeader{
		Link:  p[6],
		Time:  int64(sec*second + nsec),
		Seq:   binary.BigEndian.Uint16(p[23:]),
		Timed: p[25] == 1, Expands: p[5] == 1, Relays: relays, Incarnation: incarnation,
	}
	if h.Expands {
		h.Tunnels = p[21] == 1
		h.Time &= 1<<63 - 1 // this layout has no sign, but a damaged time can overflow
	}
	switch {
	case h.Link >= MaxLinks:
		return h, ErrLink
	case p[25] > 1:
		return h, ErrField
	}
	return h, nil
}

// PutPong writes the answer of node to a ping to p, which has room for PingLen bytes.
func PutPong(p, ping []byte, node uint16) {
	copy(p[:PingLen], ping)
	p[1] = byte(Pong)
	binary.BigEndian.PutUint16(p[2:], node)
}

// PutProbe writes a Probe of node with a size to p and fills the rest of p with zeros.
//
//	6  u8   link
//	7  u16  size of the IP packet, which only its sender understands
//	9       zeros
func PutProbe(p []byte, node uint16, link uint8, size uint16) {
	putHeader(p, Probe, node)
	p[6] = link
	binary.LittleEndian.PutUint16(p[7:], size)
	clear(p[ProbeLen:])
}

// ParseProbe returns the content of a packet that [Parse] has taken for a Probe or a Reply. The size means
// something in an own Reply only.
func ParseProbe(p []byte) (link uint8, size uint16, err error) {
	if p[6] >= MaxLinks {
		return p[6], 0, ErrLink
	}
	return p[6], binary.LittleEndian.Uint16(p[7:]), nil
}

// PutReply writes the answer of node to a probe to p, which has room for ProbeLen bytes.
func PutReply(p, probe []byte, node uint16) {
	copy(p[:ProbeLen], probe)
	p[1] = byte(Reply)
	binary.BigEndian.PutUint16(p[2:], node)
}
