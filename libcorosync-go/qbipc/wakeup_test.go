package qbipc

import (
	"testing"

	"golang.org/x/sys/unix"
)

// A request that arrives just after the server has found the ring empty keeps the socket readable.
func TestRequestAfterEmptyRing(t *testing.T) {
	h := startHost(t, func(*ServerConn, []byte) Verdict { return Next })
	c := dial(t, h)
	t.Cleanup(func() { _ = c.Close() })
	h.do(func() {
		if err := c.Send(1, [][]byte{message(1)}); err != nil {
			t.Error(err)
		}
		for fd, s := range h.conns {
			if err := s.receiveBytes(true); err != nil || poll1(fd, unix.POLLIN) == 0 {
				t.Errorf("the request is stranded (%v)", err)
			}
		}
	})
}
