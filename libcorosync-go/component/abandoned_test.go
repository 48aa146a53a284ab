package component

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"time"
)

// runJournal returns a server that is ready, and a client.
func runJournal(t *testing.T) (s *Server, c *Conn, stop func() error) {
	skipWithoutDaemon(t)
	ctx, cancel := context.WithCancel(t.Context())
	s = &Server{Name: t.Name(), Service: &journal{Present: map[string]bool{}}, StateDir: t.TempDir(), listener: listener(t, t.Name())}
	done := make(chan error)
	go func() { done <- s.Run(ctx) }()
	stop = sync.OnceValue(func() error { cancel(); return <-done })
	t.Cleanup(func() { _ = stop() })
	return s, dial(t, t.Name(), Options{}), stop
}

func awaitAbandoned(t *testing.T, s *Server, want int) {
	for got, end := -1, time.Now().Add(time.Minute); got != want; time.Sleep(100 * time.Microsecond) {
		if s.Do(func() { got = s.abandoned }); time.Now().After(end) {
			t.Fatalf("%d sessions are abandoned, want %d", got, want)
		}
	}
}

func TestAbandonedSessionsLeaveRoom(t *testing.T) {
	s, first, _ := runJournal(t)
	s.Do(s.machine.Freeze)
	for i := range maxSessions {
		c := dial(t, s.Name, Options{})
		if err := errors.Join(c.send(t.Context(), kindRead, nil, nil), c.Close()); err != nil {
			t.Fatal(err)
		}
		awaitAbandoned(t, s, i+1)
	}
	if _, err := dial(t, s.Name, Options{}).Change(t.Context(), nil); !errors.Is(err, ErrWaiting) {
		t.Errorf("got %v, want %v", err, ErrWaiting)
	}
	s.input(s.machine.Thaw)
	awaitAbandoned(t, s, 0)
	if _, err := first.Read(t.Context(), nil); err != nil {
		t.Error(err)
	}
}

// If the process outlives the server, such a client would wait for ever.
func TestHandshakeAfterStopIsRefused(t *testing.T) {
	s, _, stop := runJournal(t)
	late, err := net.DialUnix("unix", nil, address(s.Name))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = late.Close() }()
	dial(t, s.Name, Options{}) // accepted after it
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	_, _ = late.Write(frame(kindHello, 0, []byte(protocol)))
	if k, _, body, err := readFrame(late); k != kindRefused || !errors.Is(refused(body), ErrLost) {
		t.Errorf("got kind %d, %q and %v", k, body, err)
	}
}
