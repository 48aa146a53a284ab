package store

import "golang.org/x/sys/unix"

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
