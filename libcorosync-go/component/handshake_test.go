package component

import (
	"net"
	"testing"
	"time"
)

// closeNotifier reports when a server stops accepting clients.
type closeNotifier struct {
	net.Listener
	closed chan struct{}
}

func (l closeNotifier) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		close(l.closed)
	}
	return conn, err
}

// A client that the old process has accepted, but not yet admitted, moves like any other.
func TestReplaceDuringHandshake(t *testing.T) {
	skipWithoutDaemon(t)
	l := listener(t, "handshake")
	old := closeNotifier{again(t, l), make(chan struct{})}
	stop := startMember(t, "handshake", "1", 401, old)
	conn, err := net.DialUnix("unix", nil, address("handshake"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_ = dial(t, "handshake", Options{}).Close() // accepted after conn
	startMember(t, "handshake", "2", 402, l)
	for version := ""; version != "2"; {
		probe := dial(t, "handshake", Options{})
		version = probe.Version()
		_ = probe.Close()
	}
	go func() { _ = stop() }()
	<-old.closed
	_ = conn.SetDeadline(time.Now().Add(2 * movePatience))
	if _, err := conn.Write(frame(kindHello, 0, []byte(protocol))); err != nil {
		t.Fatal(err)
	}
	for _, want := range []kind{kindHello, kindMoved} {
		if got, _, _, err := readFrame(conn); got != want {
			t.Fatalf("frame %d (%v), want %d", got, err, want)
		}
	}
}
