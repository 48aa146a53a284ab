package wire

import "github.com/corosync-go/corosync/daemon/totem"

// Suspicion is the heartbeat of a node with silence_timeout that waits for the token. It follows a TOKEN_HOLD_CANCEL of no
// ring, which upstream ignores.
//
//	0      u32    magic  "SUS1"
//	4      u32    flags  1: the sender has listened for long enough to judge
//	8      u32    n
//	12     u32[n] the nodes that it suspects
type Suspicion struct {
	Observing bool
	Suspects  []totem.NodeID
}

const (
	suspicionMagic = 0x53555331
	suspicionLen   = 12
	flagObserving  = 1
)

// Append appends the trailer to a frame.
func (s *Suspicion) Append(dst []byte) []byte { return s.append(dst, false) }

func (s *Suspicion) append(dst []byte, foreign bool) []byte {
	var flags uint32
	if s.Observing {
		flags = flagObserving
	}
	dst = append32(append32(dst, suspicionMagic, foreign), flags, foreign)
	return appendNodes(append32(dst, uint32(len(s.Suspects)), foreign), s.Suspects, foreign)
}

// Parse reads a trailer, and reports whether it is a valid Suspicion.
func (s *Suspicion) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) < suspicionLen || u32(trailer, foreign) != suspicionMagic {
		return false
	}
	n := u32(trailer[8:], foreign)
	if n > totem.MaxNodes || len(trailer) < suspicionLen+4*int(n) {
		return false
	}
	s.Observing = u32(trailer[4:], foreign)&flagObserving != 0
	s.Suspects = nodes(s.Suspects, trailer[suspicionLen:], int(n), foreign)
	return true
}
