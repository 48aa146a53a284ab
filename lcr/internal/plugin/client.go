package plugin

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/internal/openais"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Bounds of clients.
const (
	maxClients = ipcmsg.MaxServiceClients
	// maxQueue bounds the events that a client has not read.
	maxQueue = 64 << 20
	// retry is how often events are offered again to a client whose memory is full.
	retry = 5 * time.Millisecond
)

// client is a program that uses the plug-in.
type client struct {
	id       uint64
	conn     *coroipc.ServerConn
	work     chan struct{} // has a value when a request may wait
	queue    [][]byte
	queued   int
	retrying bool
	gone     bool
	away     bool // another goroutine serves the requests of a native service
	moved    bool // from another process, and not served yet
	watched  bool
	hangup   int // duplicate of the socket for follow; the connection closes its own at any time
}

// clients are all of them. mu guards each connection too.
type clients struct {
	mu   sync.Mutex
	l    *coroipc.Listener
	last uint64
	all  map[uint64]*client

	// held says that a native service reads no more requests. reading is how many goroutines still do, or admit a client.
	held     bool
	reading  int
	incoming []unix.PollFd // the socket that accept reads, once it runs

	plugin func(kind uint16, number uint32, client uint64, body []byte)
	// native, if there is one, serves the clients in the place of a plug-in. It may wait, so mu is not held then.
	native *openais.Host
	// refuses says that a request cannot be served now.
	refuses func(function uint32) bool

	// warn, if set, writes to the daemon's log without blocking.
	warn                 func(text string)
	refusedAt, overrunAt time.Time
}

// atLimit logs a limit, unless it has just done so. The client itself learns only a result code.
func (s *clients) atLimit(last *time.Time, format string, args ...any) {
	const interval = 10 * time.Second
	if s.warn != nil && time.Since(*last) >= interval {
		*last = time.Now()
		s.warn(fmt.Sprintf(format, args...))
	}
}

// accept takes clients that the daemon passes on, until the daemon has ended.
func (s *clients) accept(line int) (err error) {
	incoming := unix.PollFd{Fd: int32(line), Events: unix.POLLIN}
	s.mu.Lock()
	s.incoming = []unix.PollFd{incoming}
	s.mu.Unlock()
	for err == nil {
		// A client stays in the socket until it is counted, so that Hold cannot miss it.
		_, _ = unix.Poll([]unix.PollFd{incoming}, -1)
		s.mu.Lock()
		s.reading++
		s.mu.Unlock()
		err = s.acceptOne(line)
		s.mu.Lock()
		s.reading--
		s.mu.Unlock()
	}
	return err
}

func (s *clients) acceptOne(line int) error {
	hello := make([]byte, coroipc.HelloSize+1)
	oob := make([]byte, unix.CmsgSpace(4))
	n, oobn, _, _, err := unix.Recvmsg(line, hello, oob, unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
	if errors.Is(err, unix.EINTR) || errors.Is(err, unix.EAGAIN) {
		return nil
	}
	if err != nil || n == 0 {
		return os.ErrClosed
	}
	list, err := unix.ParseSocketControlMessage(oob[:oobn])
	if err != nil || len(list) != 1 {
		return nil
	}
	fds, err := unix.ParseUnixRights(&list[0])
	if err != nil || len(fds) != 1 {
		return nil
	}
	s.admit(hello[:n], fds[0])
	return nil
}

// admit takes over a client and its descriptor.
func (s *clients) admit(hello []byte, fd int) {
	if c := s.enter(hello, fd); c != nil && s.native != nil {
		who := c.conn.Credentials()
		s.native.Connect(c.id, who.UID, int(who.PID))
		s.connected(c.id, true)
	}
}

func (s *clients) enter(hello []byte, fd int) *client {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, err := s.l.Take(hello, fd)
	if err != nil {
		return nil
	}
	if len(s.all) >= maxClients {
		s.atLimit(&s.refusedAt, "refusing a client: the limit of %d connections is reached", maxClients)
		p.Refuse(unix.EMFILE)
		return nil
	}
	conn, err := p.Accept()
	if err != nil {
		return nil
	}
	s.last++
	c, err := s.add(s.last, conn)
	if err != nil {
		conn.Close()
		return nil
	}
	if s.native == nil {
		s.plugin(toConnect, 0, c.id, nil)
	}
	return c
}

// add registers a connection. It acquires all that serving the client needs.
func (s *clients) add(id uint64, conn *coroipc.ServerConn) (*client, error) {
	fd, err := unix.FcntlInt(uintptr(conn.Fd()), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("dup", err)
	}
	s.all[id] = &client{id: id, conn: conn, work: make(chan struct{}, 1), hangup: fd}
	return s.all[id], nil
}

func (s *clients) remove(c *client) {
	c.gone = true
	delete(s.all, c.id)
	if !c.watched {
		unix.Close(c.hangup)
	}
}

// connected begins to serve a client, or drops it if the plug-in does not want it.
func (s *clients) connected(id uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.all[id]
	if c == nil {
		return
	}
	if !ok {
		s.end(c)
		return
	}
	s.watch(c)
}

// watch serves a client from now on.
func (s *clients) watch(c *client) {
	c.watched = true
	c.conn.Watch(func() bool {
		if s.native != nil {
			s.look(c)
			return true
		}
		select {
		case c.work <- struct{}{}:
		default:
		}
		return true
	})
	if s.native == nil {
		go s.serve(c)
	}
	go s.follow(c, c.hangup)
}

// batch is how many requests are read at once.
const batch = 16

// look serves requests of a native service on the goroutine that has noticed them. Most are answered at once, and the way to another
// goroutine would take longer than they do. That one has other clients too. So the rest is done elsewhere if it may take long.
func (s *clients) look(c *client) {
	s.mu.Lock()
	if c.gone || c.away || s.held || !c.watched {
		s.mu.Unlock()
		return
	}
	s.reading++
	var list [][]byte
	n, err := c.conn.ReadRequests(batch, func(req []byte) {
		swap(req)
		list = append(list, req)
		c.conn.Keep()
	})
	if err != nil {
		s.end(c)
	}
	s.mu.Unlock()
	for len(list) > 0 && s.native.TryRequest(c.id, list[0]) {
		list = list[1:]
	}
	s.mu.Lock()
	away := len(list) > 0 || n == batch
	if c.away = away; !away {
		s.reading--
	}
	s.mu.Unlock()
	if !away {
		return
	}
	go func() {
		for _, req := range list {
			s.native.Request(c.id, req)
		}
		s.mu.Lock()
		c.away = false
		s.reading--
		s.mu.Unlock()
		s.look(c)
	}()
}

// serve handles requests as they come.
func (s *clients) serve(c *client) {
	for range c.work {
		for more := true; more; {
			s.mu.Lock()
			if c.gone {
				s.mu.Unlock()
				return
			}
			n, err := c.conn.ReadRequests(batch, func(req []byte) { s.request(c, req) })
			if err != nil {
				s.end(c)
			}
			more = n == batch
			s.mu.Unlock()
		}
	}
}

// request passes a request on. One that cannot be served gets the answer of the daemon of 1.x: try again.
func (s *clients) request(c *client, req []byte) {
	if s.refuses(ne.Uint32(req)) {
		const tryAgain, size = 6, 24
		b := make([]byte, size)
		binary.NativeEndian.PutUint32(b[8:], size)
		binary.NativeEndian.PutUint32(b[16:], tryAgain)
		_ = c.conn.Respond(b) // a client that has spoilt its memory is found out by the next read
		return
	}
	swap(req)
	s.plugin(toRequest, 0, c.id, req)
}

// follow waits until the program has gone.
func (s *clients) follow(c *client, fd int) {
	defer unix.Close(fd)
	p := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN | unix.POLLRDHUP}}
	for {
		if _, err := unix.Poll(p, -1); errors.Is(err, unix.EINTR) {
			continue
		}
		s.mu.Lock()
		if c.gone || c.conn.ReadSocket() != nil {
			s.end(c)
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()
	}
}

func (s *clients) end(c *client) {
	if c.gone {
		return
	}
	s.remove(c)
	c.conn.Close()
	if s.native != nil {
		go s.native.Disconnect(c.id)
	} else {
		s.plugin(toDisconnect, 0, c.id, nil)
	}
	select {
	case c.work <- struct{}{}:
	default:
	}
}

// reply answers a client's request.
func (s *clients) reply(id uint64, msg []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.all[id]; c != nil {
		swap(msg)
		if c.conn.Respond(msg) != nil {
			s.end(c)
		}
	}
}

// Reply, Event and Drop are for a native service.
func (s *clients) Reply(id uint64, msg []byte) { s.reply(id, msg) }

// Event tells a client something.
func (s *clients) Event(id uint64, msg []byte) { s.event(id, msg) }

// Drop ends a connection.
func (s *clients) Drop(id uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.all[id]; c != nil {
		s.end(c)
	}
}

// event tells a client something. It waits if the client's memory is full.
func (s *clients) event(id uint64, msg []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.all[id]
	if c == nil {
		return
	}
	swap(msg)
	c.queue = append(c.queue, msg)
	if c.queued += len(msg); c.queued > maxQueue {
		s.atLimit(&s.overrunAt, "disconnecting pid %d: its unread events exceed the limit of %d MiB", c.conn.Credentials().PID, maxQueue>>20)
		s.end(c)
		return
	}
	s.drain(c)
}

func (s *clients) drain(c *client) {
	if c.moved { // flow control needs the waiter; Resume starts it and drains
		return
	}
	for len(c.queue) > 0 {
		err := c.conn.Event(c.queue[0])
		if errors.Is(err, unix.EAGAIN) {
			break
		}
		if err != nil && !errors.Is(err, unix.EMSGSIZE) {
			s.end(c)
			return
		}
		c.queued -= len(c.queue[0])
		c.queue = c.queue[1:]
	}
	if len(c.queue) == 0 {
		c.conn.Drained()
	}
	if c.conn.Flush() != nil {
		s.end(c)
		return
	}
	if (len(c.queue) > 0 || c.conn.WantWrite()) && !c.retrying {
		c.retrying = true
		time.AfterFunc(retry, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			if c.retrying = false; !c.gone {
				s.drain(c)
			}
		})
	}
}
