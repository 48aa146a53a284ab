package ipcserver

import (
	"errors"
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
)

// A process that calls exec loses its connection and opens another under the same process ID. When a busy daemon
// sees both in one turn, the service must learn of the disconnect first: cpg would otherwise refuse the join.
func TestDisconnectPrecedesReconnect(t *testing.T) {
	var connected []bool
	w := newCoroWorld(t, Config{OnConn: func(up bool, _ string) { connected = append(connected, up) }})
	old, err := w.dialCoro(coroipc.ServiceCPG)
	if err != nil {
		t.Fatal(err)
	}
	dialed := make(chan error, 1)
	w.do(func() {
		if err := unix.Shutdown(old.Fd(), unix.SHUT_RDWR); err != nil {
			t.Error(err)
		}
		go func() {
			_, err := w.dialCoro(coroipc.ServiceCPG)
			dialed <- err
		}()
		// The loop is held until the new client is in the backlog.
		backlog := []unix.PollFd{{Fd: int32(w.server.door.l.Fd()), Events: unix.POLLIN}}
		for backlog[0].Revents == 0 {
			if n, err := unix.Poll(backlog, int(testWait.Milliseconds())); n < 1 && !errors.Is(err, unix.EINTR) {
				t.Errorf("the client did not connect: %v", err)
				return
			}
		}
	})
	if err := <-dialed; err != nil {
		t.Fatal(err)
	}
	w.do(func() {
		if want := []bool{true, false, true}; !slices.Equal(connected, want) {
			t.Errorf("connection events %v, want %v", connected, want)
		}
	})
}
