package onelink

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

const (
	// batchSize is the number of messages read by one system call, each a datagram or a group that was joined.
	batchSize = 64
	// maxBatches is the number of batches after which clients get their turn, even if more can be read.
	maxBatches = 4
	// maxDiscard is the number of batches that Discard drops, more than fit into the socket buffer.
	maxDiscard = 64
)

// read hands over all that is there, of the sockets in their order.
func (b *Base) read() {
	for range maxBatches {
		b.rx.Begin()
		truncated := b.rx.Stats.Truncated
		empty := true
		for i := 0; i < len(b.readers) && empty; i++ {
			empty = b.readers[i].Receive(b.rx)
		}
		if b.rx.Stats.Truncated != truncated {
			b.Log.Errorf("Received too big message, dropping it: more than %d bytes", transport.MaxDatagram)
		}
		if frames := b.accepted(); len(frames) > 0 {
			b.handler.Receive(frames)
		}
		if empty {
			return
		}
	}
}

// accepted returns the frames from addresses that are accepted, but for those with another node's name.
func (b *Base) accepted() [][]byte {
	frames, from := b.rx.Frames(), b.rx.From()
	kept := frames[:0]
	var last netip.Addr
	ok := false
	for i, f := range frames {
		if a := from[i].Addr(); i == 0 || a != last {
			last, ok = a, b.parts.Accept(a)
		}
		if ok && !b.misnamed(last, f) {
			if !b.probed(f) {
				kept = append(kept, f)
			}
		} else {
			b.rejected++
			b.rejectedBytes += uint64(len(f))
		}
	}
	return kept
}

// misnamed reports whether a frame is of a node that bears another one's name. So it is if their files number the nodes differently. The
// others would take it for a member that has started anew, and form their ring again and again.
func (b *Base) misnamed(from netip.Addr, frame []byte) bool {
	h, err := wire.ParseHeader(frame)
	if err != nil {
		b.noteRejection(from, "they are not Totem frames, so the transport or version differs")
	}
	if err != nil || h.Type == wire.TypeMcast || h.NodeID == 0 {
		return b.wrong[from] // a message bears the name of its originator, whoever sends it again
	}
	switch id := b.listed[from]; {
	case id == 0 || id == h.NodeID:
		delete(b.wrong, from)
		return false
	case !b.wrong[from]:
		b.wrong[from] = true
		b.Log.Warningf("Ignoring packets from %s: it identifies as node %d, but the nodelist has it as node %d. "+
			"Compare corosync.conf on both nodes.", from, h.NodeID, id)
	}
	b.noteRejection(from, "they carry another node ID than the nodelist has for that address")
	return true
}

// Discard drops what has arrived at the first socket. With udp, multicasts arrive there; a token stays: it is small,
// and it is what the ring waits for.
func (b *Base) Discard() {
	for range maxDiscard {
		if len(b.readers) == 0 {
			return
		}
		b.rx.Begin()
		if b.readers[0].Receive(b.rx) {
			return
		}
	}
}
