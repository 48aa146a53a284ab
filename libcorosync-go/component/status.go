package component

import (
	"bufio"
	"errors"
	"net"

	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
)

// ServeStatus answers corosync-cfgtool --components for a program that has clients of another kind. status
// returns lines of a word and a value. It ends when the listener is closed.
func ServeStatus(l net.Listener, version string, status func() string) {
	var clients guests
	handle := func(k kind, _ []byte) ([]byte, error) {
		if k != kindStatus {
			return nil, errors.New("this socket serves status requests only")
		}
		return []byte(status()), nil
	}
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			if unix, ok := conn.(*net.UnixConn); ok {
				peer, err := sock.Peer(unix)
				if err != nil || !clients.enter(peer.Uid) {
					return
				}
				defer clients.leave(peer.Uid)
			}
			in := bufio.NewReader(conn)
			if _, ok := readHello(in); ok {
				clients.serve(conn, in, version, handle)
			}
		}()
	}
}

// Listener is the socket that the daemon has opened for the service, or a new one.
func Listener(name string) (net.Listener, error) { return (&Server{Name: name}).listen() }
