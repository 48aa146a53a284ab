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

// accepted returns the frames from addresses that are accepted, but for those with another node's name or incarnation.
func (b *Base) accepted() [][]byte {
	frames, from := b.rx.Frames(), b.rx.From()
	b.kept = b.kept[:0]
	now := b.env.Turns.Now()
	var last netip.Addr
	var listed *sender
	ok := false
	for i, f := range frames {
		if a := from[i].Addr(); i == 0 || a != last {
			last, ok, listed = a, b.parts.Accept(a), b.senders[b.listed[a]]
		}
		switch s, run := b.identify(listed, f); {
		case !ok || run == 0 && b.misnamed(last, f):
			b.rejected++
			b.rejectedBytes += uint64(len(f))
			if s != nil {
				b.reject(now, s, run, last)
			}
		case s != nil:
			b.screen(now, s, run, last, f)
		default:
			b.keep(f)
		}
	}
	return b.kept
}

func (b *Base) keep(frame []byte) {
	if !b.probed(frame) {
		b.kept = append(b.kept, frame)
	}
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
