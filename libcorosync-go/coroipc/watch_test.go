package coroipc

import (
	"testing"
	"time"
)

// resume returns the connection of s as the next process has it.
func (s *server) resume() *ServerConn {
	s.t.Helper()
	var next *ServerConn
	var err error
	s.call(func() {
		var held Held
		var fds []int
		if held, fds, err = s.c.Hold(); err != nil {
			return
		}
		s.c.Leave()
		s.c.fd = -1 // the socket is not duplicated
		next, err = s.l.Resume(&held, fds)
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(next.Close)
	s.eventually("the old waiter has ended", func() bool { return s.l.waiters.count() == 0 })
	return next
}

func TestWatchLaterLeavesWakeUps(t *testing.T) {
	s := newServer(t)
	client := s.connect(Service3x, 4096)
	next, ready := s.resume(), make(chan struct{}, 1)
	start := next.WatchLater(func() bool { ready <- struct{}{}; return true })
	if err := client.Send(0, [][]byte{request(Service3x, 1, nil)}); err != nil {
		t.Fatal(err)
	}
	if groups, posts := s.l.waiters.count(), next.ctl.work.Value(); groups != 0 || posts != 1 {
		t.Fatalf("before start: %d waiting threads and %d posts, want 0 and 1", groups, posts)
	}
	start()
	select {
	case <-ready:
	case <-time.After(deadline):
		t.Fatal("the request was not announced after start")
	}
}

func TestWatchLaterAfterClose(t *testing.T) {
	s := newServer(t)
	s.connect(Service3x, 4096)
	next := s.resume()
	start := next.WatchLater(func() bool { return true })
	w := next.w
	next.Close()
	start()
	if groups, users := s.l.waiters.count(), w.users.Load(); groups != 0 || users != 0 {
		t.Errorf("%d waiting threads and %d users of the control buffer remain", groups, users)
	}
}
