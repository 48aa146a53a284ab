package ipcserver

import (
	"bytes"
	"slices"
	"testing"
)

// FuzzFraming reads a stream as the saved event queue of a live upgrade, and as a request of a standalone libconfdb. Both
// reproduce the bytes that they have taken.
func FuzzFraming(f *testing.F) {
	seed := queue{pool: new(pool)}
	for _, size := range []int{24, 0, 3, 300, 300} {
		seed.push([][]byte{bytes.Repeat([]byte{byte(size)}, size)})
	}
	f.Add(seed.save().blocks[0], 0, seed.count)
	f.Fuzz(func(t *testing.T, stream []byte, head, count int) {
		if request, err := readStandalone(bytes.NewReader(stream)); err == nil {
			if swapSizeAndID(request); !bytes.HasPrefix(stream, request) {
				t.Errorf("the request is %x", request)
			}
		}
		q := queue{pool: new(pool)}
		if q.restore(savedQueue{blocks: [][]byte{stream}, head: head, count: count, bytes: len(stream) - head}) {
			if again := slices.Concat(q.save().blocks...); !bytes.Equal(again, stream[head:]) {
				t.Errorf("the queue is saved as %x", again)
			}
		}
		if q.held() > blockBytes+4*len(stream) {
			t.Errorf("the queue holds %d bytes", q.held())
		}
	})
}
