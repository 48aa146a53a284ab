package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// controlFrames is the storage of the control frames that the outputs of one input refer to.
type controlFrames []byte

// spare returns an empty slice to which the next frame is appended.
func (b controlFrames) spare() []byte { return b[len(b):] }

// extension is spare with the start of a frame that upstream ignores.
func (b controlFrames) extension(self totem.NodeID) []byte {
	c := wire.NoRing(self)
	return c.Append(b.spare())
}

// add keeps a frame for as long as the outputs live. One that has fitted into spare is in its place already.
func (b *controlFrames) add(frame []byte) []byte {
	from := len(*b)
	*b = append(*b, frame...)
	return (*b)[from:len(*b):len(*b)]
}

// send emits a control frame to one node, or to all if to is 0.
func (m *Machine) send(to totem.NodeID, frame []byte) {
	kind := Unicast
	if to == 0 {
		kind = Multicast
	}
	m.emit(Output{Kind: kind, To: to, Frame: m.control.add(frame)})
}
