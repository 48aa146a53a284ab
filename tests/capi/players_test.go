//go:build system

package capi

import (
	"errors"
	"os"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// What daemons of a few lines share.

// ownNetwork runs f in a thread that has a network of its own, where the names of daemons' sockets are free.
func ownNetwork(t *testing.T, f func()) {
	t.Helper()
	done := make(chan struct{})
	go func() { // its thread, and the network with it, ends with it
		defer close(done)
		runtime.LockOSThread()
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			t.Errorf("unshare: %v", err)
			return
		}
		f()
	}()
	<-done
}

// pending is a client of either protocol that has connected and not yet said all.
type pending[C any] interface {
	Fd() int
	Read() (bool, error)
	Accept() (C, error)
}

// acceptOne waits for a client on the socket of a listener, and makes it a connection.
func acceptOne[P pending[C], C any](fd int, accept func() (P, error)) (c C, err error) {
	if err := readable(fd); err != nil {
		return c, err
	}
	p, err := accept()
	if err != nil {
		return c, err
	}
	for ok := false; !ok; ok, err = p.Read() {
		if err != nil {
			return c, err
		}
		if err := readable(p.Fd()); err != nil {
			return c, err
		}
	}
	return p.Accept()
}

// readable waits until a descriptor is.
func readable(fd int) error {
	p := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
	for {
		n, err := unix.Poll(p, int(hostTimeout/time.Millisecond))
		switch {
		case err == unix.EINTR:
		case err != nil:
			return err
		case n == 0:
			return errors.New("nobody comes")
		default:
			return nil
		}
	}
}

// A player is a daemon of libqb's protocol, as far as one client sees it: it is given each request, and hangs up if it says so.
type player func(c *qbipc.ServerConn, request []byte) (hangUp bool)

// whileServed runs a client in a network of its own, where the player is the daemon of a service.
func whileServed(t *testing.T, service string, sockets bool, play player, client func()) {
	t.Helper()
	ownNetwork(t, func() {
		network, err := os.Open("/proc/thread-self/ns/net")
		if err != nil {
			t.Error(err)
			return
		}
		defer network.Close()
		l, err := qbipc.Listen(service)
		if err != nil {
			t.Error(err)
			return
		}
		defer l.Close()
		if sockets {
			l.UseSockets()
		}
		served := make(chan error, 1)
		go func() {
			runtime.LockOSThread()
			if err := unix.Setns(int(network.Fd()), unix.CLONE_NEWNET); err != nil {
				served <- err
				return
			}
			served <- play.serve(l)
		}()
		client()
		if err := <-served; err != nil {
			t.Errorf("the daemon of %s: %v", service, err)
		}
	})
}

// serve serves one client until it has gone.
func (play player) serve(l *qbipc.Listener) error {
	c, err := acceptOne(l.Fd(), l.Accept)
	if err != nil {
		return err
	}
	defer c.Close()
	for !c.HungUp() {
		if err := readable(c.Fd()); err != nil {
			return err
		}
		hangUp := false
		_, err := c.ReadRequests(1, func(request []byte) qbipc.Verdict {
			hangUp = play(c, request)
			return qbipc.Next
		})
		if hangUp || errors.Is(err, unix.ENOTCONN) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}
