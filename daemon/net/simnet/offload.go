package simnet

import "github.com/corosync-go/corosync/daemon/net"

// DropSegmented models a faulty driver. drop sees the datagrams of each send of this host that would use UDP_SEGMENT; if it
// returns true, they are lost without an error. nil repairs the driver.
func (h *Host) DropSegmented(drop func(segments [][]byte) bool) { h.dropSegmented = drop }

// offload removes the datagrams that the host's driver loses from a batch.
func (h *Host) offload(b *net.Batch) {
	if h.dropSegmented == nil || b.Unsegmented {
		return
	}
	for i := range b.Runs() {
		run := &b.Runs()[i]
		var kept [][]byte
		for rest := run.Frames; len(rest) > 0; {
			n := segments(rest)
			if n == 1 || !h.dropSegmented(rest[:n]) {
				kept = append(kept, rest[:n]...)
			}
			rest = rest[n:]
		}
		run.Frames = kept
	}
}

// segments returns how many leading frames share a send: those of equal size, and one shorter frame.
func segments(frames [][]byte) int {
	n, size := 1, len(frames[0])
	for n < min(len(frames), net.MaxSegments) && len(frames[n-1]) == size && len(frames[n]) <= size &&
		n*size+len(frames[n]) <= net.MaxSegmentsBytes {
		n++
	}
	return n
}
