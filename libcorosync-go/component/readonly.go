package component

import (
	"bufio"
	"io"
	"net"
	"sync"
	"time"
)

const (
	// maxGuestFrame bounds a request that a client without a session may make a service store.
	maxGuestFrame = 256
	// guestWriteTimeout is how long such a client may take to read a response, while the others wait.
	guestWriteTimeout = time.Second
	// guestRest is how many times as long as a response took the next one waits, up to maxGuestRest.
	guestRest    = 3
	maxGuestRest = time.Second
)

// guests are the clients without a session: read-only ones, and those in their handshake. They take nothing from the
// limits of the others, and the other nodes do not learn of them.
type guests struct {
	mu    sync.Mutex // guards count
	count map[uint32]int

	serving sync.Mutex // held for one response
}

// enter counts a connection, unless its user has too many. All sessions may reconnect at once after a replacement.
func (g *guests) enter(uid uint32) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if uid != 0 && g.count[uid] > maxSessions {
		return false
	}
	if g.count == nil {
		g.count = map[uint32]int{}
	}
	g.count[uid]++
	return true
}

func (g *guests) leave(uid uint32) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.count[uid]--
}

// readHello reads the first frame of a client, and returns the session that it wants to resume.
func readHello(in io.Reader) (session uint64, ok bool) {
	k, session, body, err := readFrameUpTo(in, maxGuestFrame)
	return session, err == nil && k == kindHello && string(body) == protocol
}

// serve completes the handshake of a guest, and responds to its requests until it disconnects.
func (g *guests) serve(conn net.Conn, in *bufio.Reader, version string, handle func(kind, []byte) ([]byte, error)) {
	_, err := conn.Write(frame(kindHello, 1, []byte(version)))
	for err == nil {
		k, number, body, readErr := readFrameUpTo(in, maxGuestFrame)
		if readErr != nil {
			return
		}
		err = g.respond(conn, func() []byte {
			response, err := handle(k, body)
			if err != nil {
				return frame(kindRefused, number, refusal(err))
			}
			return frame(k, number, response)
		})
	}
}

// respond keeps one response in memory at a time, and leaves most of the time to the service's other work.
func (g *guests) respond(conn net.Conn, build func() []byte) error {
	g.serving.Lock()
	defer g.serving.Unlock()
	start := time.Now()
	response := build()
	rest := min(guestRest*time.Since(start), maxGuestRest)
	defer time.Sleep(rest)
	if err := conn.SetWriteDeadline(time.Now().Add(guestWriteTimeout)); err != nil {
		return err
	}
	_, err := conn.Write(response)
	return err
}

// observe handles a request of a read-only client.
func (s *Server) observe(k kind, body []byte) ([]byte, error) {
	switch {
	case k == kindStatus:
		return []byte(s.status()), nil
	case k == kindAsk && len(body) == 0 && s.PublicSummary:
		return s.ask(nil)
	}
	return nil, ErrAccess
}
