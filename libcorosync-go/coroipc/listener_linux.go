package coroipc

import (
	"errors"
	"os"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// Listener is the door to all services.
type Listener struct {
	sock    sock.Listener
	waiters waiters
	scratch []byte // requests are copied here before anybody looks at them; one loop, one copy
}

// ListenAt opens the socket of a name in the abstract namespace, SocketName. EADDRINUSE: another daemon serves in this
// network namespace.
func ListenAt(name string) (*Listener, error) {
	addr, err := sock.Abstract(name)
	if err != nil {
		return nil, os.NewSyscallError("bind", err)
	}
	s, err := sock.Listen(addr, "")
	if err != nil {
		return nil, err
	}
	return &Listener{sock: s}, nil
}

// AllowRights lets clients pass descriptors as before Linux 6.16, for tests.
func (l *Listener) AllowRights() { l.sock.AllowRights() }

// Fd is the descriptor to poll for reading; Accept when it is readable.
func (l *Listener) Fd() int { return l.sock.Fd }

// Accept takes one waiting client. Its setup request is read as its descriptor becomes readable. EAGAIN: none left. EMFILE,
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
	l     *Listener
	sock  sock.Handshake
	buf   []byte
	setup setup
	done  bool
}

// Fd is the descriptor to poll for reading until Read says ready.
func (p *Pending) Fd() int { return p.sock.Fd }

// Read goes on with the setup request. ready: it is complete, and Accept or Refuse must follow (stop polling before). An
// error means that the peer left or speaks another protocol: Close it.
func (p *Pending) Read() (ready bool, err error) {
	if p.done {
		return true, nil
	}
	if p.buf == nil {
		p.buf = make([]byte, setupBytes)
	}
	if complete, err := p.sock.Read(p.buf); !complete {
		return false, err
	}
	p.setup, err = parseSetup(p.buf)
	p.buf = nil
	if err != nil {
		return false, err
	}
	p.done = true
	return true, nil
}

// Credentials of the client, once ready.
func (p *Pending) Credentials() Credentials { return p.sock.Creds }

// Service is the number of the service that the client asks for, once ready. It need not exist.
func (p *Pending) Service() int { return int(p.setup.service) }

// Close drops the client without an answer.
func (p *Pending) Close() { p.sock.Close() }

// Refuse answers with an errno and drops the client, whose library then removes its files: EAGAIN try again, ENOSYS no such
// service, EMFILE no resources, EACCES security.
func (p *Pending) Refuse(errno syscall.Errno) {
	if p.sock.Fd >= 0 {
		e := cserr.Library
		switch errno {
		case unix.EAGAIN:
			e = cserr.TryAgain
		case unix.ENOSYS:
			e = cserr.NotExist
		case unix.EMFILE:
			e = cserr.NoResources
		case unix.EACCES:
			e = cserr.Security
		}
		sock.Send(p.sock.Fd, appendAnswer(nil, e))
	}
	p.Close()
}

// Accept admits the client: its files are mapped and unlinked, it gets the answer, and the connection is the caller's. On
// failure the client has been refused and dropped. No request comes before ServerConn.Watch.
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

// RemoveStale removes what clients left that died before their setup was complete.
func RemoveStale() int {
	return shm.RemoveStaleFiles(clientDirs, append(prefixes[:], "corosync_zerocopy-")...)
}

// MaxMessage is the size of the largest buffer that the client offers, in bytes.
func (p *Pending) MaxMessage() uint32 { return uint32(slices.Max(p.setup.sizes[:])) }
