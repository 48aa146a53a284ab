package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// controlFrames is the storage of the control frames that the outputs of one input refer to.
type controlFrames []byte

// since returns the frame that has been appended from an offset on.
func (b controlFrames) since(from int) []byte { return b[from:len(b):len(b)] }

// add returns a copy of a frame that lives as long as the outputs do.
func (b *controlFrames) add(frame []byte) []byte {
	from := len(*b)
	*b = append(*b, frame...)
	return b.since(from)
}

// beginExtension starts a frame that upstream ignores, and returns its offset.
func (b *controlFrames) beginExtension(self totem.NodeID) int {
	from, c := len(*b), wire.NoRing(self)
	*b = c.Append(*b)
	return from
}
