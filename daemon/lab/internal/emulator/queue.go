package emulator

import (
	"cmp"
	"container/heap"
	"math/bits"
	"time"
)

// maxQueuedBytes bounds the buffers of the frames in flight. It holds a second at 1 Gbit/s.
const maxQueuedBytes = 256 << 20

type frame struct {
	due    time.Duration
	serial uint64 // keeps the order of frames that are due together
	port   int
	data   []byte
}

// queue holds frames until they are due. It reuses their buffers, because garbage collection would add jitter.
type queue struct {
	frames frameHeap
	free   [bits.UintSize][]*frame // free[i] have a capacity of 1<<i
	serial uint64
	bytes  int
}

func sizeClass(data []byte) int { return bits.Len(uint(len(data))) }

// add copies a frame, or returns false if the queue is full.
func (q *queue) add(due time.Duration, port int, data []byte) bool {
	class := sizeClass(data)
	if q.bytes+1<<class > maxQueuedBytes {
		return false
	}
	var f *frame
	if last := len(q.free[class]) - 1; last >= 0 {
		f, q.free[class] = q.free[class][last], q.free[class][:last]
	} else {
		f = &frame{data: make([]byte, 1<<class)}
	}
	q.serial++
	q.bytes += cap(f.data)
	*f = frame{due, q.serial, port, append(f.data[:0], data...)}
	heap.Push(&q.frames, f)
	return true
}

// next returns when the first frame is due, or 0 if there is none.
func (q *queue) next() time.Duration {
	if len(q.frames) == 0 {
		return 0
	}
	return q.frames[0].due
}

// take removes the first frame, or returns nil if none is due. The frame is valid until the next add.
func (q *queue) take(now time.Duration) *frame {
	if len(q.frames) == 0 || q.next() > now {
		return nil
	}
	f := heap.Pop(&q.frames).(*frame)
	class := sizeClass(f.data)
	q.free[class] = append(q.free[class], f)
	q.bytes -= cap(f.data)
	return f
}

type frameHeap []*frame

func (h frameHeap) Len() int      { return len(h) }
func (h frameHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *frameHeap) Push(f any)   { *h = append(*h, f.(*frame)) }

func (h frameHeap) Less(i, j int) bool {
	return cmp.Or(cmp.Compare(h[i].due, h[j].due), cmp.Compare(h[i].serial, h[j].serial)) < 0
}

func (h *frameHeap) Pop() any {
	f := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return f
}
