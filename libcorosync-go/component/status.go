package component

import (
	"bufio"
	"net"
)

// ServeStatus answers corosync-cfgtool --components for a program that has clients of another kind. status
// returns lines of a word and a value. It ends when the listener is closed.
func ServeStatus(l net.Listener, version string, status func() string) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			in := bufio.NewReader(conn)
			for {
				k, number, body, err := readFrame(in)
				answer := []byte(status())
				switch {
				case err != nil, k == kindHello && string(body) != protocol:
					return
				case k == kindHello:
					number, answer = 1, []byte(version)
				case k != kindStatus:
					k, answer = kindRefused, append([]byte{0}, "this socket serves status requests only"...)
				}
				if _, err := conn.Write(frame(k, number, answer)); err != nil {
					return
				}
			}
		}()
	}
}

// Listener is the socket that the daemon has opened for the service, or a new one.
func Listener(name string) (net.Listener, error) { return (&Server{Name: name}).listen() }
