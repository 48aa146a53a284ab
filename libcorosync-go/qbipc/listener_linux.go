package qbipc

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// MessageCap is the largest message size a client may ask for, in bytes. libqb has no limit, and then no memory.
const MessageCap = 64 << 20

// Listener is the door of one service.
type Listener struct {
	service string
	sock    sock.Listener
	kind    int32  // connection_type of new connections
	scratch []byte // requests are copied here before anybody looks at them; one loop, one copy
}

// Listen opens the service's socket: abstract, or in the file system when the host's libqb marker says so.
// EADDRINUSE: another daemon serves in this network namespace.
func Listen(service string) (*Listener, error) {
	addr, path, err := serviceAddr(service)
	if err != nil {
		return nil, os.NewSyscallError("bind", err)
	}
	s, err := sock.Listen(addr, path)
	if err != nil {
		return nil, err
	}
	return &Listener{service: service, sock: s, kind: typeSHM}, nil
}

// UseSockets makes the connections accepted from now on use datagram sockets instead of shared memory
// (system.qb_ipc_type: socket).
func (l *Listener) UseSockets() { l.kind = typeSocket }

// AllowRights lets clients pass descriptors as before Linux 6.16, for tests.
func (l *Listener) AllowRights() { l.sock.AllowRights() }

// Service is the name listened on.
func (l *Listener) Service() string { return l.service }

// Fd is the descriptor to poll for reading; Accept when it is readable.
func (l *Listener) Fd() int { return l.sock.Fd }

// Accept takes one waiting client. Its handshake is read as its descriptor becomes readable. EAGAIN: none left. EMFILE,
// ENFILE: out of descriptors, the client stays in the backlog.
//
// The protocol has no timeout. So the caller bounds the number of pending clients and their age.
func (l *Listener) Accept() (*Pending, error) {
	s, err := l.sock.Accept()
	if err != nil {
		return nil, err
	}
	return &Pending{l: l, sock: s}, nil
}

// Close stops listening. Connections go on.
func (l *Listener) Close() error { return l.sock.Close() }

// Pending is a client that has connected and not yet been admitted.
type Pending struct {
	l    *Listener
	sock sock.Handshake
	buf  [requestBytes]byte
	want uint32
	done bool
}

// Fd is the descriptor to poll for reading until Read says ready.
func (p *Pending) Fd() int { return p.sock.Fd }

// Read goes on with the handshake. ready: the request is complete, and Accept or Refuse must follow (stop polling
// before). An error means that the peer left or is no libqb client: Close it.
func (p *Pending) Read() (ready bool, err error) {
	if p.done {
		return true, nil
	}
	if complete, err := p.sock.Read(p.buf[:]); !complete {
		return false, err
	}
	req, err := parseAuthRequest(p.buf[:])
	if err != nil {
		return false, err
	}
	p.want, p.done = req.maxMessage, true
	return true, nil
}

// Credentials of the client, once ready.
func (p *Pending) Credentials() Credentials { return p.sock.Creds }

// MaxMessage is the message size in bytes the client asks for, once ready.
func (p *Pending) MaxMessage() uint32 { return p.want }

// Close drops the client without an answer.
func (p *Pending) Close() { p.sock.Close() }

// Refuse answers with an errno and drops the client. Its library makes this of it: EAGAIN try again, EACCES access, ENOSYS
// not supported, EMFILE library error.
func (p *Pending) Refuse(errno syscall.Errno) {
	if p.sock.Fd >= 0 {
		send(p.sock.Fd, authResponse{errno: errno}.append(nil))
	}
	p.Close()
}

// Accept admits the client: files are made, it gets the answer, and the connection is the caller's. On failure the
// client has been refused with the error's errno (ENOSPC: /dev/shm is full) and dropped. After a success requests may
// be waiting already, so ReadRequests should be called once before the descriptor is polled, or polled level-triggered.
func (p *Pending) Accept() (*ServerConn, error) {
	if !p.done || p.sock.Fd < 0 {
		return nil, os.ErrInvalid
	}
	c, err := p.l.newConn(p)
	if err != nil {
		errno := unix.EIO
		errors.As(err, &errno)
		p.Refuse(errno)
		return nil, err
	}
	p.sock.Fd = -1 // the connection's now
	return c, nil
}

// RemoveStale removes what dead daemons left of the services under /dev/shm. To be called before the first Accept.
func RemoveStale(services []string) int { return shm.RemoveStale(services) }
