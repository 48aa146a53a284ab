package ipcserver

import (
	"golang.org/x/sys/unix"
)

// queuedBytes is the sum of what waits for clients.
func (s *Server) queuedBytes() (sum int) {
	for _, c := range s.conns {
		sum += c.out.bytes
	}
	return sum
}

// read is read(2), again when a signal of the Go runtime has ended it.
func read(fd int, b []byte) (n int, err error) {
	for {
		if n, err = unix.Read(fd, b); err != unix.EINTR {
			return n, err
		}
	}
}
