package wire

import "github.com/corosync-go/corosync/daemon/totem"

// A node that completes a recovery announces it behind a TOKEN_HOLD_CANCEL of no ring.
//
//	0      u32  magic  "INS1"
//	4      12   ring
const installedMagic = 0x494e5331

// AppendInstalled appends the trailer to a frame.
func AppendInstalled(dst []byte, ring totem.RingID) []byte {
	return appendRing(append32(dst, installedMagic, false), ring, false)
}

// ParseInstalled reads a trailer.
func ParseInstalled(trailer []byte, foreign bool) (ring totem.RingID, ok bool) {
	if len(trailer) < 4+ringIDLen || u32(trailer, foreign) != installedMagic {
		return ring, false
	}
	return ringID(trailer[4:], foreign), true
}
