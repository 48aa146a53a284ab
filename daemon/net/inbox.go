package net

import "net/netip"

// Inbox takes the messages that have arrived, from one socket or several: Begin, Receive, Frames.
type Inbox struct {
	// Stats counts all that was received with this inbox.
	Stats ReceiveStats

	buf    []byte // made when it is first used
	small  []byte // what Put has copied
	used   int    // buffers
	size   int    // buffers in all
	frames [][]byte
	from   []netip.AddrPort
}

// ReceiveStats counts what sockets put into an inbox.
type ReceiveStats struct {
	Datagrams uint64 `handover:"Datagrams"`
	Bytes     uint64 `handover:"Bytes"`
	Calls     uint64 `handover:"Calls"`
	// Truncated were larger than MaxDatagram, and are dropped.
	Truncated uint64 `handover:"Truncated"`
}

// NewInbox returns an inbox for up to n messages at once. A message is a datagram, or a group of them that the kernel has
// joined. It reserves n times 64 KiB of address space; only used parts take memory.
func NewInbox(n int) *Inbox { return &Inbox{size: n} }

// Begin empties the inbox; the frames of the last batch are overwritten.
func (in *Inbox) Begin() {
	in.used, in.small = 0, in.small[:0]
	in.frames, in.from = in.frames[:0], in.from[:0]
}

// Frames returns the datagrams since Begin, oldest first of each socket. They are valid until the next Begin,
// and may be overwritten by who reads them.
func (in *Inbox) Frames() [][]byte { return in.frames }

// From returns the sources, one for each of Frames. They have no zone.
func (in *Inbox) From() []netip.AddrPort { return in.from }

// Free returns the number of buffers left. It is for implementations of [Socket], as Buffer and Take are.
func (in *Inbox) Free() int { return in.size - in.used }

// Buffer returns free buffer i, of MaxDatagram bytes.
func (in *Inbox) Buffer(i int) []byte {
	if in.buf == nil {
		in.buf = make([]byte, in.size*MaxDatagram)
	}
	at := (in.used + i) * MaxDatagram
	return in.buf[at : at+MaxDatagram : at+MaxDatagram]
}

// Take uses the first free buffer. The buffer holds size bytes, in datagrams of segment bytes; the last may be shorter. A
// segment of 0 means a single datagram. A size below 0 drops the message: it was truncated.
func (in *Inbox) Take(size, segment int, from netip.AddrPort) {
	data := in.Buffer(0)
	in.used++
	if size < 0 {
		in.Stats.Truncated++
		return
	}
	in.Stats.Bytes += uint64(size)
	in.Stats.Datagrams++
	data = data[:size:size]
	for segment > 0 && len(data) > segment {
		in.frames = append(in.frames, data[:segment:segment])
		in.from = append(in.from, from)
		data = data[segment:]
		in.Stats.Datagrams++
	}
	in.frames = append(in.frames, data)
	in.from = append(in.from, from)
}

// Put adds a copy of a datagram, in place of Buffer and Take. A simulated network with many inboxes needs no large
// buffers so.
func (in *Inbox) Put(datagram []byte, from netip.AddrPort) {
	in.used++
	in.Stats.Bytes += uint64(len(datagram))
	in.Stats.Datagrams++
	start := len(in.small)
	in.small = append(in.small, datagram...) // frames in the array before a growth stay valid
	in.frames = append(in.frames, in.small[start:len(in.small):len(in.small)])
	in.from = append(in.from, from)
}
