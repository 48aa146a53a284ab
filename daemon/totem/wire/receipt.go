package wire

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// Sequenced is the guarantee of an agreed message that is delivered once a majority holds it. It was sent without the
// token, or by a node that may be about to be evicted.
const Sequenced totem.Guarantee = 2

// IsSequenced reports whether a MCAST frame that has been parsed before has the guarantee [Sequenced].
func IsSequenced(frame []byte, foreign bool) bool {
	return totem.Guarantee(u32(frame[41:], foreign)) == Sequenced
}

const receiptMagic, receiptLen = 0x41434b31, 21

// Receipt acknowledges all messages up to a number. It follows a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32  magic     "ACK1"
//	4      12   ring
//	16     u8   majority  1 if a majority holds the messages, 0 if the sender does
//	17     u32  seq
type Receipt struct {
	Ring     totem.RingID
	Majority bool
	Seq      seq.Num
}

// Append appends the trailer to a frame.
func (r *Receipt) Append(dst []byte) []byte {
	dst = appendRing(append32(dst, receiptMagic, false), r.Ring, false)
	return append32(appendBool(dst, r.Majority), r.Seq.Uint32(), false)
}

// Parse reads a trailer, and reports whether it is a Receipt.
func (r *Receipt) Parse(trailer []byte, foreign bool) bool {
	if len(trailer) < receiptLen || u32(trailer, foreign) != receiptMagic {
		return false
	}
	*r = Receipt{ringID(trailer[4:], foreign), trailer[16] != 0, num(trailer[17:], foreign)}
	return true
}
