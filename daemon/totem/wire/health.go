package wire

import (
	"math"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

// Health is a probe of the failure detector, or the reply to one. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32    magic   "HLT1"
//	4      u8     flags
//	5      u8     round   echoed by the reply
//	6      u32    uptime  of the sender, in milliseconds; it saturates
//	10     u32    stall   for how long delivery has stalled there, in milliseconds, or 0
//	14     u32    p
//	18     u32    q
//	22     u32[p] the nodes that respond to the sender much worse than a quorum does
//	22+4p  u32[q] the nodes that the sender has quarantined
//	then   12     ring    the last one that the sender has installed; optional
type Health struct {
	Flags             HealthFlags
	Round             uint8
	Uptime, Stall     time.Duration
	Poor, Quarantined []totem.NodeID
	Ring              totem.RingID
}

// HealthFlags are the flags of a [Health].
type HealthFlags uint8

// The flags.
const (
	HealthReply     HealthFlags = 1 << iota // it is a reply
	HealthExcluded                          // the receiver is in quarantine
	HealthIsolated                          // the sender has withdrawn into a ring of its own
	HealthSeparates                         // the sender takes part in a separation of two halves
	HealthExcused                           // the sender does not count the stall so far against the receiver
)

// Has reports whether a flag is set.
func (f HealthFlags) Has(flag HealthFlags) bool { return f&flag != 0 }

const (
	healthMagic = 0x484c5431
	healthLen   = 22
)

func appendMillis(dst []byte, d time.Duration) []byte {
	return append32(dst, uint32(min(d.Milliseconds(), math.MaxUint32)), false)
}

func millis(b []byte, foreign bool) time.Duration {
	return time.Duration(u32(b, foreign)) * time.Millisecond
}

// Append appends the trailer to a frame.
func (h *Health) Append(dst []byte) []byte {
	dst = appendMillis(append(append32(dst, healthMagic, false), byte(h.Flags), h.Round), h.Uptime)
	dst = appendMillis(dst, h.Stall)
	dst = append32(append32(dst, uint32(len(h.Poor)), false), uint32(len(h.Quarantined)), false)
	dst = appendNodes(appendNodes(dst, h.Poor, false), h.Quarantined, false)
	if h.Ring == (totem.RingID{}) {
		return dst
	}
	return appendRing(dst, h.Ring, false)
}

// Parse reads a trailer, and reports whether it is a valid Health.
func (h *Health) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) < healthLen || u32(trailer, foreign) != healthMagic {
		return false
	}
	p, q := int(u32(trailer[14:], foreign)), int(u32(trailer[18:], foreign))
	if max(p, q) > totem.MaxNodes || len(trailer) < healthLen+4*(p+q) {
		return false
	}
	h.Flags, h.Round, h.Uptime = HealthFlags(trailer[4]), trailer[5], millis(trailer[6:], foreign)
	h.Stall = millis(trailer[10:], foreign)
	h.Poor = nodes(h.Poor, trailer[healthLen:], p, foreign)
	h.Quarantined = nodes(h.Quarantined, trailer[healthLen+4*p:], q, foreign)
	h.Ring = totem.RingID{}
	if rest := trailer[healthLen+4*(p+q):]; len(rest) >= ringIDLen {
		h.Ring = ringID(rest, foreign)
	}
	return true
}

// Terms follows the token-first trailer. Its presence announces that the sender replies to a [Health].
//
//	0      u32  magic    "TRM1"
//	4      u32  offered  the sender's silence_timeout in milliseconds; 0 if it has none, or could keep quorum in a minority
//	8      u32  applied  the timeout that it applies; 0 until all members have offered one
type Terms struct{ Offered, Applied time.Duration }

const (
	termsMagic = 0x54524d31
	termsLen   = 12
)

// Append appends the terms to a token-first trailer.
func (t Terms) Append(dst []byte) []byte {
	return appendMillis(appendMillis(append32(dst, termsMagic, false), t.Offered), t.Applied)
}

// ParseTerms reads the terms of a token-first trailer, if it has any.
func ParseTerms(trailer []byte, foreign bool) (Terms, bool) {
	if len(trailer) < tokenFirstLen+termsLen || u32(trailer[tokenFirstLen:], foreign) != termsMagic {
		return Terms{}, false
	}
	return Terms{millis(trailer[tokenFirstLen+4:], foreign), millis(trailer[tokenFirstLen+8:], foreign)}, true
}
