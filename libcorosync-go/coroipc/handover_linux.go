package coroipc

import (
	"encoding/binary"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// Inherit returns the listener whose socket another process has opened.
func Inherit(fd int) *Listener { return &Listener{sock: sock.Inherit(fd, "")} }

// Held is a connection on its way from one server process to another, without its descriptors.
type Held struct {
	Client     Credentials    `handover:"Client"`
	Service    int            `handover:"Service"`
	Sizes      [fileCount]int `handover:"Sizes"`
	Write      uint32         `handover:"Write"`
	Unnotified int            `handover:"Unnotified"`
	WantWrite  bool           `handover:"WantWrite"`
	Held       bool           `handover:"Held"`
	Drained    bool           `handover:"Drained"`
	Counters   Counters       `handover:"Counters"`
}

// Hold is [ServerConn.Describe] with new descriptors for the buffers. The caller closes all but the first, which is the socket.
func (c *ServerConn) Hold() (h Held, fds []int, err error) {
	h, fds = c.Describe()
	for i := 1; i < len(fds); i++ {
		if fds[i], err = unix.FcntlInt(uintptr(fds[i]), unix.F_DUPFD_CLOEXEC, 0); err != nil {
			return h, fds[:i], os.NewSyscallError("dup", err)
		}
	}
	return h, fds, nil
}

// Describe describes the connection for [Listener.Resume], and returns its descriptors. They remain the connection's, which is
// unchanged: the caller must not close them.
func (c *ServerConn) Describe() (h Held, fds []int) {
	h = Held{
		Client: c.creds, Service: c.service, Write: c.write, Unnotified: c.unnotified, WantWrite: c.wantWrite, Held: c.held,
		Drained: c.drained, Counters: c.Counters(),
	}
	for i, mem := range c.maps {
		h.Sizes[i] = len(mem)
	}
	return h, append([]int{c.fd}, c.files...)
}

// Detach releases a connection that another process serves. Unlike Close, it does not disconnect the client.
func (c *ServerConn) Detach() {
	if c.fd >= 0 {
		unix.Close(c.fd)
		c.fd = -1
	}
	c.Close()
}

// Leave ends the wait for requests of a client that another process has now.
func (c *ServerConn) Leave() {
	if c.w == nil {
		return
	}
	c.w.end()
	c.maps[fileControl] = nil // the waiter's
	c.w = nil
}

// Resume returns the connection that was described. The descriptors are its own from then on, also after an error. Watch has to
// follow. A request may have come that nothing announces, so that ReadRequests is due too.
func (l *Listener) Resume(h *Held, fds []int) (*ServerConn, error) {
	if len(fds) != 1+fileCount {
		for _, fd := range fds {
			unix.Close(fd)
		}
		return nil, os.ErrInvalid
	}
	n := &h.Counters
	c := &ServerConn{
		l: l, fd: fds[0], files: slices.Clone(fds[1:]),
		creds: h.Client, guard: l.sock.Guard.For(h.Client.UID), service: h.Service, write: h.Write,
		unnotified: h.Unnotified, wantWrite: h.WantWrite, held: h.Held, drained: h.Drained,
		handled: n.Requests, responses: n.Responses, events: n.Events, sendRetries: n.SendRetries, holds: n.FlowControlChanges,
	}
	var err error
	for i, size := range h.Sizes {
		mem, errMap := shm.Map(fds[1+i], size)
		if err == nil {
			err = errMap
		}
		c.maps[i] = mem
	}
	ok := false
	if err == nil {
		if c.ctl, ok = newControl(c.maps[fileControl]); !ok {
			err = unix.EINVAL
		}
	}
	if err != nil {
		unix.Close(c.fd)
		c.fd = -1
		c.unmap()
		return nil, err
	}
	return c, nil
}

// Pass describes a client that is ready, for the process that serves it ([Listener.Take]), and returns its socket. Given has to
// follow, once the socket has been passed on.
func (p *Pending) Pass() (hello []byte, fd int) {
	for _, n := range []uint32{uint32(p.sock.Creds.PID), p.sock.Creds.UID, p.sock.Creds.GID} {
		hello = binary.NativeEndian.AppendUint32(hello, n)
	}
	return p.setup.append(hello), p.sock.Fd
}

// Given forgets a client that another process has now. The connection goes on.
func (p *Pending) Given() {
	unix.Close(p.sock.Fd) // the other process has it open, so this does not wait
	p.sock.Fd = -1
}

// HelloSize is the length of what Pass returns, in bytes.
const HelloSize = 12 + setupBytes

// Take returns the client that another process has passed on. Accept or Refuse has to follow. The socket is its own from then on.
func (l *Listener) Take(hello []byte, fd int) (*Pending, error) {
	if len(hello) != HelloSize {
		unix.Close(fd)
		return nil, unix.EBADMSG
	}
	s, err := parseSetup(hello[12:])
	if err != nil {
		unix.Close(fd)
		return nil, err
	}
	number := func(at int) uint32 { return binary.NativeEndian.Uint32(hello[at:]) }
	creds := Credentials{PID: int32(number(0)), UID: number(4), GID: number(8)}
	return &Pending{l: l, sock: sock.Handshake{Fd: fd, Guard: l.sock.Guard, Creds: creds}, setup: s, done: true}, nil
}
