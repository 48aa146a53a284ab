package coroipc

import (
	"encoding/binary"
	"runtime/debug"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// ServerConn is the daemon's end of a connection. One goroutine calls it, but for what Watch starts. Errors other than
// EAGAIN and EMSGSIZE are final: Disconnect and Close.
//
// Polling: the descriptor for reading always (ReadSocket), for writing while WantWrite. Requests are announced by the
// function given to Watch.
type ServerConn struct {
	l       *Listener
	fd      int
	creds   Credentials
	guard   sock.Guard
	service int

	maps  [fileCount][]byte
	files []int // behind maps; they are unlinked, so a live upgrade needs the descriptors
	ctl   control

	write       uint32 // offset in the dispatch buffer; what stands in the control buffer is for the client
	unnotified  int    // events in the ring whose byte is still to be sent
	wantWrite   bool
	held        bool // flow_control_enabled
	drained     bool // nothing waits any more; the next sign of the client's clears held
	handled     uint64
	responses   uint64
	events      uint64
	sendRetries uint64
	holds       uint64

	w *waiter
}

// notification has the bytes that are sent for events. Only their number matters.
var notification = func() (b [512]byte) {
	for i := range b {
		b[i] = 1
	}
	return b
}()

// newConn maps the client's files and answers. After an error only the socket is left.
func (l *Listener) newConn(p *Pending) (_ *ServerConn, err error) {
	c := &ServerConn{l: l, fd: p.sock.Fd, creds: p.sock.Creds, guard: l.sock.Guard.For(p.sock.Creds.UID), service: p.Service()}
	defer func() {
		if err != nil {
			c.unmap()
		}
	}()
	owners := []uint32{p.sock.Creds.UID}
	// Files belong to the effective user, credentials name the real one.
	if peer, err := unix.GetsockoptUcred(p.sock.Fd, unix.SOL_SOCKET, unix.SO_PEERCRED); err == nil {
		owners = append(owners, peer.Uid)
	}
	for i, path := range p.setup.paths {
		// All are taken even if one is refused: nobody else would remove those of a client that dies now.
		fd, errTake := shm.TakeFile(path, serverDirs, prefixes[i], int(p.setup.sizes[i]), owners...)
		if errTake == nil {
			c.files = append(c.files, fd)
			c.maps[i], errTake = shm.Map(fd, int(p.setup.sizes[i]))
		}
		if err == nil {
			err = errTake
		}
	}
	if err != nil {
		return nil, err
	}
	var ok bool
	if c.ctl, ok = newControl(c.maps[fileControl]); !ok {
		return nil, unix.EINVAL
	}
	msg := appendAnswer(nil, cserr.OK)
	if n, errno := sock.Send(p.sock.Fd, msg); errno != 0 || n != len(msg) {
		return nil, unix.ENOTCONN
	}
	return c, nil
}

// Fd shows a hang-up, and bytes that mean nothing, for ReadSocket.
func (c *ServerConn) Fd() int { return c.fd }

// Credentials of the client, as the kernel gave them in the setup.
func (c *ServerConn) Credentials() Credentials { return c.creds }

// Service is the number of the service the client connected to.
func (c *ServerConn) Service() int { return c.service }

// Counters are the numbers that the stats map shows of a connection.
type Counters struct {
	Requests           uint64 `handover:"Requests"`
	Responses          uint64 `handover:"Responses"`
	Events             uint64 `handover:"Events"`
	SendRetries        uint64 `handover:"SendRetries"`
	FlowControlChanges uint64 `handover:"FlowControlChanges"`
	FlowControl        int32  `handover:"FlowControl"`
}

// Counters since the connection was made.
func (c *ServerConn) Counters() Counters {
	n := Counters{Requests: c.handled, Responses: c.responses, Events: c.events, SendRetries: c.sendRetries, FlowControlChanges: c.holds}
	if c.held {
		n.FlowControl = 1
	}
	return n
}

// protect is deferred around access to shared memory, with the previous SetPanicOnFault. A client may cut off its files, and
// the kernel answers an access with SIGBUS. That ends this connection, and not the daemon.
func protect(old bool, err *error, maps ...[]byte) {
	debug.SetPanicOnFault(old)
	r := recover()
	if r == nil {
		return
	}
	fault, ok := r.(interface{ Addr() uintptr })
	if !ok || !shm.Contains(fault.Addr(), maps...) {
		panic(r)
	}
	*err = unix.EFAULT
}

// ReadSocket reads the socket. On Linux the protocol sends nothing in this direction, so bytes are dropped. ENOTCONN: the
// client is gone.
func (c *ServerConn) ReadSocket() error {
	if c.fd < 0 {
		return unix.EBADF
	}
	var b [64]byte
	switch n, errno := c.guard.Recv(c.fd, b[:]); {
	case errno == unix.EAGAIN, errno == unix.EINTR:
		return nil
	case errno != 0, n == 0:
		return unix.ENOTCONN
	}
	return nil
}

// ReadRequests shows up to limit requests to handle, and returns how many. Each is a private copy with a 3.x header, at least
// 16 bytes long, and valid during the call. Its size field is that of the copy. Respond must follow each, at once or later.
//
// If the result is limit there may be more, and nothing announces them. EBADMSG: the client broke the protocol; EFAULT: it
// broke the memory.
func (c *ServerConn) ReadRequests(limit int, handle func(req []byte)) (n int, err error) {
	if c.fd < 0 {
		return 0, unix.EBADF
	}
	c.w.pending.Store(false)
	if err := c.lower(); err != nil {
		return 0, err
	}
	for n < limit {
		req, err := c.take()
		if err != nil {
			return n, err
		}
		if req == nil {
			return n, nil
		}
		c.handled++
		n++
		handle(req)
		if c.fd < 0 {
			return n, unix.EBADF // the handler closed the connection
		}
	}
	return n, nil
}

// Keep makes the request that is being handled the caller's own.
func (c *ServerConn) Keep() { c.l.scratch = nil }

// lower clears the flow control word after the queue ran empty.
func (c *ServerConn) lower() (err error) {
	if !c.held || !c.drained {
		return nil
	}
	defer protect(debug.SetPanicOnFault(true), &err, c.maps[fileControl])
	c.held, c.drained = false, false
	c.holds++
	c.ctl.store(ctlFlow, 0)
	c.w.held.Store(false)
	return nil
}

// take copies the request that waits; nil if there is none.
func (c *ServerConn) take() (req []byte, err error) {
	defer protect(debug.SetPanicOnFault(true), &err, c.maps[fileControl], c.maps[fileRequest])
	switch n := c.ctl.request.Value(); {
	case n == 0:
		return nil, nil
	case n > 1:
		return nil, unix.EBADMSG // there is room for one
	}
	if !c.ctl.request.Try() {
		return nil, nil
	}
	buf := c.maps[fileRequest]
	size := binary.NativeEndian.Uint32(buf[sizeAt(c.service):])
	if size < requestHeader || uint64(size) > uint64(len(buf)) {
		return nil, unix.EBADMSG
	}
	req = append(c.l.scratch[:0], buf[:size]...)
	c.l.scratch = req
	// It may have changed since it was looked at.
	binary.NativeEndian.PutUint32(req[sizeAt(c.service):], size)
	if !is3x(c.service) {
		swapHeader(req)
	}
	return req, nil
}

// Respond answers the client's request with a message with a 3.x header, given in parts. EMSGSIZE: it does not fit into
// the client's buffer.
func (c *ServerConn) Respond(parts ...[]byte) (err error) {
	if c.fd < 0 {
		return unix.EBADF
	}
	defer protect(debug.SetPanicOnFault(true), &err, c.maps[fileControl], c.maps[fileResponse])
	buf := c.maps[fileResponse]
	total := 0
	for _, p := range parts {
		total += len(p)
	}
	if total > len(buf) || total < responseHeader {
		return unix.EMSGSIZE
	}
	at := 0
	for _, p := range parts {
		at += copy(buf[at:], p)
	}
	c.head(buf, 0, total)
	if c.ctl.response.Post() {
		shm.Wake(c.ctl.response)
	}
	c.responses++
	return nil
}

// Event puts an event with a 3.x header, given in parts, into the ring. The client does not know before Flush has sent its
// byte. EAGAIN: no room, the caller keeps the event, and those after it, until the client has read. It says Drained when
// none are left. EMSGSIZE: it would never fit.
func (c *ServerConn) Event(parts ...[]byte) (err error) {
	if c.fd < 0 {
		return unix.EBADF
	}
	defer protect(debug.SetPanicOnFault(true), &err, c.maps[fileControl], c.maps[fileDispatch])
	ring := c.maps[fileDispatch]
	total := 0
	for _, p := range parts {
		total += len(p)
	}
	if total > len(ring)-spare || total < responseHeader {
		return unix.EMSGSIZE
	}
	read := c.ctl.load(ctlRead)
	if !valid(read, len(ring)) {
		return unix.EBADMSG
	}
	if room(read, c.write, len(ring)) < total {
		c.sendRetries++
		c.hold()
		return unix.EAGAIN
	}
	at := int(c.write)
	for _, p := range parts {
		at = put(ring, at, p)
	}
	c.head(ring, int(c.write), total)
	c.write = advance(c.write, total, len(ring))
	c.ctl.store(ctlWrite, c.write)
	if c.ctl.dispatch.Post() {
		shm.Wake(c.ctl.dispatch)
	}
	c.unnotified++
	c.events++
	return nil
}

// head turns the header at an offset into the client's. It must say how long the message is: the client counts on that to
// find the next one. Offsets are multiples of 8, so neither word crosses the end of the ring.
func (c *ServerConn) head(ring []byte, at, total int) {
	first, third := ring[at:], ring[(at+8)%len(ring):]
	if !is3x(c.service) {
		copy(third[:4], first[:4])
		third = first
	}
	binary.NativeEndian.PutUint32(third, uint32(total))
}

// hold tells the client that events wait for room.
func (c *ServerConn) hold() {
	c.drained = false
	if !c.held {
		c.held = true
		c.holds++
		c.ctl.store(ctlFlow, 1)
		c.w.held.Store(true)
	}
}

// Drained says that all events are in the ring.
func (c *ServerConn) Drained() { c.drained = c.held }

// Flush tells the client of the events written since the last time: one byte each, in one send. The socket holds about 278.
// If a client does not read them, WantWrite turns true. The descriptor becomes writable later, and the next Flush sends the
// rest. ENOTCONN: the client is gone.
func (c *ServerConn) Flush() error {
	for c.unnotified > 0 {
		if c.fd < 0 {
			return unix.EBADF
		}
		n, errno := sock.Send(c.fd, notification[:min(c.unnotified, len(notification))])
		switch errno {
		case 0:
			c.unnotified -= n
		case unix.EINTR:
		case unix.EAGAIN, unix.ENOBUFS:
			c.wantWrite = true
			return nil
		default:
			return unix.ENOTCONN
		}
	}
	c.wantWrite = false
	return nil
}

// NeedFlush tells whether events wait for Flush; WantWrite whether the descriptor must be polled for writing first.
func (c *ServerConn) NeedFlush() bool { return c.unnotified > 0 && !c.wantWrite }
func (c *ServerConn) WantWrite() bool { return c.wantWrite }

// HungUp looks whether the client has gone.
func (c *ServerConn) HungUp() bool { return c.fd < 0 || sock.Poll1(c.fd, unix.POLLIN)&sock.Hangup != 0 }

// Disconnect closes the socket: the client notices, and one that waits for an answer is woken to do so.
func (c *ServerConn) Disconnect() {
	if c.fd < 0 {
		return
	}
	c.sayClosed()
	unix.Shutdown(c.fd, unix.SHUT_RDWR)
	c.guard.Close(c.fd)
	c.fd = -1
}

func (c *ServerConn) sayClosed() {
	var err error
	defer protect(debug.SetPanicOnFault(true), &err, c.maps[fileControl])
	c.ctl.store(ctlClosed, 1)
	c.ctl.response.Post()
	shm.Wake(c.ctl.response)
	c.ctl.dispatch.Post()
	shm.Wake(c.ctl.dispatch)
}

// Close ends the connection and gives the memory back. Calling it again does nothing.
func (c *ServerConn) Close() {
	c.Disconnect()
	if c.w != nil {
		// The control buffer is the waiter's as well: it goes last.
		c.w.end()
		c.maps[fileControl] = nil
		c.w = nil
	}
	c.unmap()
}

func (c *ServerConn) unmap() {
	for _, fd := range c.files {
		unix.Close(fd)
	}
	c.files = nil
	for i := range c.maps {
		shm.Unmap(c.maps[i])
		c.maps[i] = nil
	}
}

// Watch starts the wait for requests. Another goroutine calls ready when it is time for ReadRequests: once after each
// ReadRequests at most. ready must not wait. If it cannot pass the call on now, it returns false, and is called again.
//
// No more than MaxConns connections of a listener may be watched.
func (c *ServerConn) Watch(ready func() bool) { c.WatchLater(ready)() }

// WatchLater is Watch for a connection that another process may still serve. Waiting consumes the client's wake-ups, so it
// begins only with start. Call start once, on the connection's goroutine, even if the connection has been closed.
func (c *ServerConn) WatchLater(ready func() bool) (start func()) {
	w := &waiter{ctl: c.ctl, ready: ready}
	w.users.Store(2)
	w.held.Store(c.held)
	c.w = w
	return func() {
		if w.stop.Load() {
			w.release()
			return
		}
		c.l.waiters.add(w)
	}
}
