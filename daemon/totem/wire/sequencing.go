package wire

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

const (
	sequencingMagic = 0x53455131

	appointmentLen = 16
	grantLen       = 12
	sequencingLen  = 17 + appointmentLen + grantLen
)

// Appointment says who assigns sequence numbers. Each field is a u32.
type Appointment struct {
	Term  seq.Num      // the token_seq of the last visit at the holder of that right
	Moves uint32       // from one sequencer to another, since that visit
	Node  totem.NodeID // the sequencer; 0 stands for whoever has the token
	Seq   seq.Num      // the last number assigned
}

// After reports whether a was made later than b.
func (a Appointment) After(b Appointment) bool {
	return int32(a.Term.Sub(b.Term)) > 0 || a.Term == b.Term && a.Moves > b.Moves
}

func (a Appointment) append(dst []byte) []byte {
	return appendWords(dst, a.Term.Uint32(), a.Moves, uint32(a.Node), a.Seq.Uint32())
}

func appointment(b []byte, foreign bool) Appointment {
	return Appointment{num(b, foreign), u32(b[4:], foreign), totem.NodeID(u32(b[8:], foreign)), num(b[12:], foreign)}
}

// Grant gives Count consecutive sequence numbers to a node. Each field is a u32.
type Grant struct {
	Node  totem.NodeID
	First seq.Num
	Count uint32
}

func (g Grant) append(dst []byte) []byte {
	return appendWords(dst, uint32(g.Node), g.First.Uint32(), g.Count)
}

func grant(b []byte, foreign bool) Grant {
	return Grant{totem.NodeID(u32(b, foreign)), num(b[4:], foreign), u32(b[8:], foreign)}
}

func appendWords(dst []byte, words ...uint32) []byte {
	for _, w := range words {
		dst = append32(dst, w, false)
	}
	return dst
}

// Sequencing requests or grants sequence numbers. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32  magic        "SEQ1"
//	4      12   ring
//	16     u8   request      1 or 0
//	17     16   appointment  the latest that the sender knows
//	33     12   grant        in a request, First is the lowest number that Node can use
type Sequencing struct {
	Ring        totem.RingID
	Request     bool
	Appointment Appointment
	Grant       Grant
}

// Append appends the trailer to a frame.
func (s *Sequencing) Append(dst []byte) []byte {
	dst = appendBool(appendRing(append32(dst, sequencingMagic, false), s.Ring, false), s.Request)
	return s.Grant.append(s.Appointment.append(dst))
}

// Parse reads a trailer, and reports whether it is a Sequencing.
func (s *Sequencing) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) < sequencingLen || u32(trailer, foreign) != sequencingMagic {
		return false
	}
	*s = Sequencing{ringID(trailer[4:], foreign), trailer[16] != 0, appointment(trailer[17:], foreign), grant(trailer[33:], foreign)}
	return true
}

func appendBool(dst []byte, b bool) []byte {
	if b {
		return append(dst, 1)
	}
	return append(dst, 0)
}
