package ipcserver

import "encoding/binary"

const (
	// lengthBytes precede each message of a savedQueue.
	lengthBytes = 4
	// maxSavedBytes bounds the unread events that a live upgrade copies, because the ring is stalled meanwhile.
	maxSavedBytes = 64 << 20
)

// savedQueue is a queue in the hand-over format: blocks of whole messages, each behind its length.
type savedQueue struct {
	blocks [][]byte `handover:"blocks"`
	head   int      `handover:"head"` // offset of the oldest message in the first block
	count  int      `handover:"count"`
	bytes  int      `handover:"bytes"` // with lengths
	held   int      `handover:"held"`  // memory of the blocks
}

func (q *queue) save() savedQueue {
	if q.count == 0 {
		return savedQueue{}
	}
	b := make([]byte, 0, q.plain+q.count*lengthBytes)
	q.each(func(n int, parts [][]byte) {
		b = binary.NativeEndian.AppendUint32(b, uint32(n))
		for _, p := range parts {
			b = append(b, p...)
		}
	})
	return savedQueue{blocks: [][]byte{b}, count: q.count, bytes: len(b), held: cap(b)}
}

// restore fills an empty queue, and reports whether the saved blocks agree with their counters.
func (q *queue) restore(saved savedQueue) bool {
	skip := saved.head
	for _, b := range saved.blocks {
		if skip < 0 || skip > len(b) {
			return false
		}
		for b, skip = b[skip:], 0; len(b) >= lengthBytes; {
			end := lengthBytes + int(binary.NativeEndian.Uint32(b))
			if end > len(b) {
				return false
			}
			q.push([][]byte{b[lengthBytes:end]})
			b = b[end:]
		}
	}
	return q.count == saved.count && q.plain+q.count*lengthBytes == saved.bytes
}

// excessiveBacklog returns the client with most unread events, if those of all clients are too many for a live upgrade.
func (s *Server) excessiveBacklog() (largest *conn) {
	total := 0
	for _, c := range s.queued {
		if total += c.out.plain; largest == nil || c.out.plain > largest.out.plain {
			largest = c
		}
	}
	if total <= maxSavedBytes {
		return nil
	}
	return largest
}
