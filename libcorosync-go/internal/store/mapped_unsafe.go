package store

import (
	"io"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// mapped reads a value in bbolt's mapping of the file, and then releases it.
type mapped struct {
	chunk []byte
	at    int
}

func (m *mapped) Read(p []byte) (int, error) {
	n := copy(p, m.chunk[m.at:])
	if m.at += n; m.at < len(m.chunk) {
		return n, nil
	}
	release(m.chunk)
	return n, io.EOF
}

// release takes the whole pages of a large value out of the resident set, so that a recovery does not need the memory
// for the state twice. They are read again from the file if necessary. Only small values can be copies on the heap.
func release(value []byte) {
	page := os.Getpagesize()
	if len(value) < 4*page {
		return
	}
	value = value[int(-uintptr(unsafe.Pointer(&value[0])))&(page-1):]
	_ = unix.Madvise(value[:len(value)&^(page-1)], unix.MADV_DONTNEED) // only an optimization
}
