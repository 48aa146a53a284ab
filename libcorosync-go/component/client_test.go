package component

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

const (
	scriptTimeout = 10 * time.Second
	// scriptPause is how long a test waits for something that must not happen.
	scriptPause = 50 * time.Millisecond
)

// scripted is the service's end of a connection, which the test operates.
type scripted struct {
	*testing.T
	conn net.Conn
	in   *bufio.Reader
}

func acceptScripted(t *testing.T, l *net.UnixListener) scripted {
	t.Helper()
	_ = l.SetDeadline(time.Now().Add(scriptTimeout))
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(scriptTimeout))
	s := scripted{t, conn, bufio.NewReader(conn)}
	s.expect(kindHello)
	return s
}

func (s scripted) expect(want kind) (number uint64, body []byte) {
	s.Helper()
	got, number, body, err := readFrame(s.in)
	if err != nil || got != want {
		s.Fatalf("frame %d (%v), want %d", got, err, want)
	}
	return number, body
}

func (s scripted) send(k kind, number uint64, body string) {
	s.Helper()
	if _, err := s.conn.Write(frame(k, number, []byte(body))); err != nil {
		s.Fatal(err)
	}
}

func dialScripted(t *testing.T, o Options) (*Conn, scripted, *net.UnixListener) {
	t.Helper()
	skipWithoutDaemon(t) // for the network namespace
	l := listener(t, t.Name())
	t.Cleanup(func() { _ = l.Close() })
	dialed := make(chan *Conn, 1)
	go func() {
		c, err := Dial(t.Context(), t.Name(), o)
		if err != nil {
			t.Error(err)
		}
		dialed <- c
	}()
	s := acceptScripted(t, l)
	s.send(kindHello, 7, "1")
	c := <-dialed
	if c == nil {
		t.FailNow()
	}
	t.Cleanup(func() { _ = c.Close() })
	return c, s, l
}

// timesOut checks that a call returns with the end of its context.
func timesOut(t *testing.T, name string, call func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), scriptPause)
	defer cancel()
	result := make(chan error, 1)
	go func() { result <- call(ctx) }()
	select {
	case err := <-result:
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: %v", name, err)
		}
	case <-time.After(scriptTimeout):
		t.Fatalf("%s ignores its context", name)
	}
}

// cancelChange starts a change and cancels it once its first byte has arrived. A timeout could expire before that.
func (s scripted) cancelChange(c *Conn, change []byte) {
	s.Helper()
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	result := make(chan error, 1)
	go func() {
		_, err := c.Change(ctx, change)
		result <- err
	}()
	if _, err := s.in.Peek(1); err != nil {
		s.Fatal(err)
	}
	cancel()
	select {
	case err := <-result:
		if !errors.Is(err, context.Canceled) {
			s.Errorf("cancelled Change: %v", err)
		}
	case <-time.After(scriptTimeout):
		s.Fatal("Change ignores its context")
	}
}

func TestCallsEndWhileServiceDoesNotRead(t *testing.T) {
	c, s, _ := dialScripted(t, Options{})
	s.cancelChange(c, make([]byte, MaxMessage)) // more than the socket holds
	timesOut(t, "Change", func(ctx context.Context) error { _, err := c.Change(ctx, nil); return err })
	timesOut(t, "Ask", func(ctx context.Context) error { _, err := c.Ask(ctx, nil); return err })
	timesOut(t, "Status", func(ctx context.Context) error { _, err := c.Status(ctx); return err })
	timesOut(t, "Dial", func(ctx context.Context) error { _, err := Dial(ctx, t.Name(), Options{}); return err })

	// The stream is intact, and has none of the requests that never began.
	late, body := s.expect(kindChange)
	if len(body) != MaxMessage {
		t.Errorf("%d bytes of the change have arrived", len(body))
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.mustChange(t, "next", "right")
	}()
	number, body := s.expect(kindChange)
	if string(body) != "next" {
		t.Errorf("got the change %q", body)
	}
	s.send(kindChange, late, "wrong")
	s.send(kindChange, number, "right")
	<-done
}

func TestReplacementOrdersResponsesAndEvents(t *testing.T) {
	events := make(chan string, 10)
	c, old, l := dialScripted(t, Options{Event: func(b []byte) { events <- string(b) }})
	old.cancelChange(c, nil)
	outstanding, _ := old.expect(kindChange)
	old.send(kindMoved, 1, "")
	_ = l.SetDeadline(time.Now().Add(scriptPause))
	if _, err := l.Accept(); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("the adoption does not wait for the response to a cancelled change: %v", err)
	}
	timesOut(t, "Ask", func(ctx context.Context) error { _, err := c.Ask(ctx, nil); return err })
	old.send(kindChange, outstanding, "")

	next := acceptScripted(t, l)
	old.send(kindEvent, 0, "a")
	next.send(kindEvent, 0, "c")
	next.send(kindHello, 7, "2")
	next.send(kindEvent, 0, "d")
	if _, _, _, err := readFrame(old.in); !errors.Is(err, io.EOF) {
		t.Fatalf("the old connection is not half-closed: %v", err)
	}
	time.Sleep(scriptPause)
	old.send(kindEvent, 0, "b")
	old.send(kindReleased, 0, "")
	_ = old.conn.Close()
	for _, want := range []string{"a", "b", "c", "d"} {
		select {
		case got := <-events:
			if got != want {
				t.Fatalf("event %q, want %q", got, want)
			}
		case <-time.After(scriptTimeout):
			t.Fatalf("event %q is missing", want)
		}
	}
}

// The old process exits after the adoption, but has not confirmed that it has sent all events.
func TestIncompleteReplacementIsReported(t *testing.T) {
	c, old, l := dialScripted(t, Options{Event: func(b []byte) { t.Errorf("event %q follows a gap", b) }})
	old.send(kindMoved, 1, "")
	next := acceptScripted(t, l)
	next.send(kindHello, 7, "2")
	next.send(kindEvent, 0, "later")
	if _, _, _, err := readFrame(old.conn); !errors.Is(err, io.EOF) {
		t.Fatalf("the old connection is not half-closed: %v", err)
	}
	_ = old.conn.Close()
	ctx, cancel := context.WithTimeout(t.Context(), scriptTimeout)
	defer cancel()
	if err := c.Wait(ctx); !errors.Is(err, ErrLost) {
		t.Errorf("got %v, want %v", err, ErrLost)
	}
}

func TestCloseDuringReplacement(t *testing.T) {
	c, old, l := dialScripted(t, Options{})
	old.send(kindMoved, 0, "")
	next := acceptScripted(t, l)
	result := make(chan error, 1)
	go func() {
		_, err := c.Ask(context.Background(), nil)
		result <- err
	}()
	_ = c.Close()
	for _, s := range []scripted{old, next} {
		if _, _, _, err := readFrame(s.in); !errors.Is(err, io.EOF) {
			t.Errorf("a connection stays open: %v", err)
		}
	}
	if err := <-result; !errors.Is(err, net.ErrClosed) {
		t.Errorf("the waiting call returns %v", err)
	}
}
