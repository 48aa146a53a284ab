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

// trim takes the file out of the resident set after each few megabytes of writes. bbolt reads its last pages through the
// mapping, and the kernel maps their neighbours too, so all that is written would count as memory of the process.
func (l *Log) trim() {
	const interval = 4 << 20
	stats := l.db.Stats()
	if written := stats.TxStats.GetPageAlloc(); written-l.trimmed > interval {
		l.trimmed = written
		_, _, _ = unix.Syscall(unix.SYS_MADVISE, l.db.Info().Data, uintptr(l.size), unix.MADV_DONTNEED) // only an optimization
	}
}
