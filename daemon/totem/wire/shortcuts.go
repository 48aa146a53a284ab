package wire

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// Shortcuts is the trailer of a token that has the state of the sequencer and of the route. It follows the slice sets, if
// there are any. Nodes without the extension drop it, and its absence stands for the zero value.
//
//	0      u32      magic        "CUT1"
//	4      u32      capable
//	8      u32      light
//	12     16       appointment
//	28     u8       route
//	29     u8       grants       at most MaxGrants
//	30     12 each  the grants
//	       64       visited      only with Routing
//	       u32      accepting    absent from release 0.4.0
//	       u32      confirmed    likewise
//	       u8       rest         likewise, and absent if it is 0
type Shortcuts struct {
	// Capable counts the consecutive visits to nodes that will understand this trailer at their next visit, and Light those
	// to nodes that also accept the sequencer of release 0.4.0, which waits for no majority.
	Capable, Light uint32
	Appointment    Appointment
	Route          RouteFlags
	// Grants may have been lost on the direct path.
	Grants []Grant
	// Visited has one bit for each member, in ascending order.
	Visited [totem.MaxNodes / 8]byte
	// Accepting counts the consecutive visits to nodes that accept a sequencer, and send a [Receipt] for its messages.
	Accepting uint32
	// Confirmed repeats the last receipt of a majority. It is valid if Accepting is not 0.
	Confirmed seq.Num
	Rest      Rest
}

// Rest is the agreement on holding the token before seqno_unchanged_const rotations have passed.
type Rest uint8

// The states.
const (
	NoRest        Rest = iota // a member does not take part
	RestOffered               // all members since the representative do
	RestAnnounced             // and none of them has work
)

// RouteFlags are what the members report to the representative during one rotation, and its decision.
type RouteFlags uint8

// The flags.
const (
	Measuring RouteFlags = 1 << iota // a member lacks round-trip times
	Outdated                         // a member has new ones, or a new setting
	ByNodeID                         // a member has turned the shortcuts off
	Routing                          // each member chooses its successor in this rotation
)

const (
	// MaxGrants is the largest number of grants in a token.
	MaxGrants = 16

	shortcutsMagic, shortcutsLen = 0x43555431, 30
)

// Append appends the trailer to a token.
func (s *Shortcuts) Append(dst []byte) []byte {
	dst = s.Appointment.append(appendWords(dst, shortcutsMagic, s.Capable, s.Light))
	dst = append(dst, byte(s.Route), byte(len(s.Grants)))
	for _, g := range s.Grants {
		dst = g.append(dst)
	}
	if s.Route&Routing != 0 {
		dst = append(dst, s.Visited[:]...)
	}
	if dst = appendWords(dst, s.Accepting, s.Confirmed.Uint32()); s.Rest != NoRest {
		dst = append(dst, byte(s.Rest))
	}
	return dst
}

// Parse reads the trailer of token t, which was parsed from frame. The errors are ErrShort and ErrBounds.
func (s *Shortcuts) Parse(t *Token, frame []byte) error {
	*s = Shortcuts{Grants: s.Grants[:0]}
	_, b := t.trailers(frame)
	if len(b) < 4 || u32(b, t.Foreign) != shortcutsMagic {
		return nil
	}
	if len(b) < shortcutsLen || len(b) < shortcutsLen+int(b[29])*grantLen {
		return ErrShort
	}
	s.Capable, s.Light, s.Appointment, s.Route = u32(b[4:], t.Foreign), u32(b[8:], t.Foreign), appointment(b[12:], t.Foreign), RouteFlags(b[28])
	n := b[29]
	if n > MaxGrants {
		return ErrBounds
	}
	for b = b[shortcutsLen:]; n > 0; n, b = n-1, b[grantLen:] {
		s.Grants = append(s.Grants, grant(b, t.Foreign))
	}
	if s.Route&Routing != 0 {
		if copy(s.Visited[:], b) < len(s.Visited) {
			return ErrShort
		}
		b = b[len(s.Visited):]
	}
	if len(b) >= 8 {
		s.Accepting, s.Confirmed = u32(b, t.Foreign), num(b[4:], t.Foreign)
	} else if len(b) > 0 {
		return ErrShort
	}
	if len(b) > 8 && Rest(b[8]) <= RestAnnounced {
		s.Rest = Rest(b[8])
	}
	return nil
}
