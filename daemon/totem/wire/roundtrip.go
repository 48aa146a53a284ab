package wire

const roundTripMagic, roundTripLen = 0x52545431, 13

// RoundTrip measures the distance to a member. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32  magic  "RTT1"
//	4      u8   reply  1 or 0
//	5      u64  sent   the prober's time, which the reply echoes
type RoundTrip struct {
	Reply bool
	Sent  uint64
}

// Append appends the trailer to a frame.
func (r *RoundTrip) Append(dst []byte) []byte {
	return append64(appendBool(append32(dst, roundTripMagic, false), r.Reply), r.Sent, false)
}

// Parse reads a trailer, and reports whether it is a RoundTrip.
func (r *RoundTrip) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) < roundTripLen || u32(trailer, foreign) != roundTripMagic {
		return false
	}
	*r = RoundTrip{trailer[4] != 0, u64(trailer[5:], foreign)}
	return true
}
