package wire

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// Slice is a part of a retransmitted MCAST that fits into one datagram. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32  magic  "SLC1"
//	4      12   ring
//	16     u32  seq    of the MCAST
//	20     u32  total  length of the MCAST, with its header
//	24     u8   index
//	25     u64  sent   the slices of this retransmission
//	33          the bytes from index × SliceSize on
type Slice struct {
	Ring         totem.RingID
	Seq          seq.Num
	Total, Index int
	Sent         SliceSet
	Data         []byte
}

// SliceSet has one bit for each slice of a frame. A token may be followed by one set for each of its retransmission
// requests, with the slices that are missing. Upstream drops this trailer when it forwards the token.
//
//	0      u32    magic  "SRQ1"
//	4      u64[]  sets
type SliceSet uint64

const (
	// SliceSize is the length of all slices but the last.
	SliceSize = MaxFrame / 64
	// WholeFrame requests an ordinary retransmission.
	WholeFrame SliceSet = 0
	// AllSlices requests a frame of which nothing has arrived.
	AllSlices = ^WholeFrame

	sliceMagic, sliceSetsMagic = 0x534c4331, 0x53525131
	sliceLen                   = 33
)

// SlicesOf returns the set of all slices of a frame of n bytes.
func SlicesOf(n int) SliceSet { return 1<<((n+SliceSize-1)/SliceSize) - 1 }

// Append appends the trailer to a frame.
func (s *Slice) Append(dst []byte) []byte {
	dst = appendRing(append32(dst, sliceMagic, false), s.Ring, false)
	dst = append32(append32(dst, s.Seq.Uint32(), false), uint32(s.Total), false)
	return append(append64(append(dst, byte(s.Index)), uint64(s.Sent), false), s.Data...)
}

// Parse reads a trailer, and reports whether it is a valid Slice. Data refers to the trailer.
func (s *Slice) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) <= sliceLen || u32(trailer, foreign) != sliceMagic {
		return false
	}
	s.Ring, s.Seq, s.Sent = ringID(trailer[4:], foreign), num(trailer[16:], foreign), SliceSet(u64(trailer[25:], foreign))
	s.Total, s.Index, s.Data = int(u32(trailer[20:], foreign)), int(trailer[24]), trailer[sliceLen:]
	return s.Total <= MaxFrame && len(s.Data) == min(SliceSize, s.Total-s.Index*SliceSize)
}

// AppendSliceSets appends the trailer to a token.
func AppendSliceSets(dst []byte, sets []SliceSet) []byte {
	dst = append32(dst, sliceSetsMagic, false)
	for _, s := range sets {
		dst = append64(dst, uint64(s), false)
	}
	return dst
}

// trailers divides what follows the requests of t into the slice sets, if any, and the rest.
func (t *Token) trailers(frame []byte) (sets, rest []byte) {
	rest = frame[TokenLen+len(t.RTR)*rtrLen:]
	if n := 4 + 8*len(t.RTR); len(rest) >= n && u32(rest, t.Foreign) == sliceSetsMagic {
		return rest[4:n], rest[n:]
	}
	return nil, rest
}

// SliceSets appends one set for each request of t, which was parsed from frame. Without the trailer they are WholeFrame.
func (t *Token) SliceSets(dst []SliceSet, frame []byte) []SliceSet {
	sets, _ := t.trailers(frame)
	for i := range t.RTR {
		set := WholeFrame
		if sets != nil {
			set = SliceSet(u64(sets[8*i:], t.Foreign))
		}
		dst = append(dst, set)
	}
	return dst
}
