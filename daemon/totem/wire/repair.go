package wire

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

const repairMagic, repairLen = 0x52455031, 28

// Repair asks one member to retransmit a message to the sender. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32  magic   "REP1"
//	4      12   ring
//	16     u32  seq
//	20     u64  slices  those that are missing, if the message is large
type Repair struct {
	Ring   totem.RingID
	Seq    seq.Num
	Slices SliceSet
}

// Append appends the trailer to a frame.
func (r *Repair) Append(dst []byte) []byte {
	dst = appendRing(append32(dst, repairMagic, false), r.Ring, false)
	return append64(append32(dst, r.Seq.Uint32(), false), uint64(r.Slices), false)
}

// Parse reads a trailer, and reports whether it is a Repair.
func (r *Repair) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) < repairLen || u32(trailer, foreign) != repairMagic {
		return false
	}
	*r = Repair{ringID(trailer[4:], foreign), num(trailer[16:], foreign), SliceSet(u64(trailer[20:], foreign))}
	return true
}
