package net

import "net/netip"

// Addr is a destination, made once per peer.
type Addr struct {
	netip.AddrPort
	// Scope is the interface index that goes with an IPv6 link-local address.
	Scope uint32
	// Cache is for the implementation: the address as the kernel takes it.
	Cache [28]byte
	// CacheLen is the part of Cache in use; 0 until the first datagram.
	CacheLen uint32
}

// NewAddr returns a destination.
func NewAddr(to netip.AddrPort, scope uint32) *Addr {
	return &Addr{AddrPort: netip.AddrPortFrom(to.Addr().Unmap().WithZone(""), to.Port()), Scope: scope}
}

// Batch is a number of frames that are sent at once. It consists of runs of frames, each with the destinations that get all
// of it. The zero value is empty. The frames must stay as they are until [Socket.Send] returns.
//
//	b.NewRun()
//	b.Frame(f1)
//	b.Frame(f2)
//	b.To(n2)
//	b.To(n3)
type Batch struct {
	// Stats counts the results of all datagrams sent with this batch.
	Stats SendStats
	// Unsegmented sends every frame as a datagram of its own, without UDP segmentation offload. Reset leaves it as it is.
	Unsegmented bool

	frames [][]byte
	runs   []Run
	first  int // frame that begins the current run
	sends  []Delivery
}

// SendStats counts what sockets did with a batch.
type SendStats struct {
	Datagrams uint64 `handover:"Datagrams"`
	Bytes     uint64 `handover:"Bytes"`
	Calls     uint64 `handover:"Calls"`
	// Errors counts the datagrams, or groups of them, that the kernel refused.
	Errors uint64 `handover:"Errors"`
}

// Run is a list of frames.
type Run struct {
	Frames [][]byte
	first  int
}

// Delivery is one run on its way to one destination.
type Delivery struct {
	Run int // in Runs
	To  *Addr
}

// NewRun ends the current run: the following frames make up a new one.
func (b *Batch) NewRun() { b.first = len(b.frames) }

// Frame adds a datagram to the current run. An empty one is left out.
func (b *Batch) Frame(frame []byte) {
	if len(frame) > 0 {
		b.frames = append(b.frames, frame)
	}
}

// To sends the current run to a destination.
func (b *Batch) To(a *Addr) {
	if b.first == len(b.frames) {
		return
	}
	if n := len(b.runs); n == 0 || b.runs[n-1].first != b.first {
		b.runs = append(b.runs, Run{first: b.first})
	}
	r := &b.runs[len(b.runs)-1]
	r.Frames = b.frames[b.first:len(b.frames):len(b.frames)]
	b.sends = append(b.sends, Delivery{len(b.runs) - 1, a})
}

// Empty reports whether there is nothing to send.
func (b *Batch) Empty() bool { return len(b.sends) == 0 }

// Deliveries and Runs are the parts for a [Socket] to send, in order.
func (b *Batch) Deliveries() []Delivery { return b.sends }

// Runs returns the lists of frames that Deliveries refer to.
func (b *Batch) Runs() []Run { return b.runs }

// Reset empties the batch and drops its references to frames. Stats stays.
func (b *Batch) Reset() {
	clear(b.frames)
	clear(b.runs)
	clear(b.sends)
	b.frames, b.runs, b.sends, b.first = b.frames[:0], b.runs[:0], b.sends[:0], 0
}
