package ipcserver

import (
	"syscall"

	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// link is one admitted client as its protocol sees it. qbipc.ServerConn describes the methods. A link of another protocol
// behaves the same.
type link interface {
	Fd() int
	ReadRequests(limit int, handle func(req []byte) qbipc.Verdict) (n int, err error)
	Respond(parts ...[]byte) error
	Event(parts ...[]byte) error
	Flush() error
	NeedFlush() bool
	WantWrite() bool
	SetFlowControl(level int) error
	Counters() qbipc.Counters
	HungUp() bool
	Disconnect()
	Close()
}

// pending is a client in its handshake.
type pending interface {
	Fd() int
	Read() (ready bool, err error)
	Credentials() qbipc.Credentials
	MaxMessage() uint32
	Accept() (link, error)
	Refuse(errno syscall.Errno)
	Close()
}

// listener is the door of one service in one protocol.
type listener interface {
	Fd() int
	Accept() (pending, error)
	Close() error
}

// qbListener and qbPending narrow the results of qbipc to the interfaces above.
type qbListener struct{ *qbipc.Listener }

func (l qbListener) Accept() (pending, error) {
	p, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return qbPending{p}, nil
}

type qbPending struct{ *qbipc.Pending }

func (p qbPending) Accept() (link, error) {
	c, err := p.Pending.Accept()
	if err != nil {
		return nil, err
	}
	return c, nil
}

// listenQB opens a libqb endpoint, or goes on with that of another process. With Config.Sockets its connections have datagram sockets
// and no shared memory.
func (s *Server) listenQB(service string) (listener, error) {
	var l *qbipc.Listener
	var err error
	if fd, ok := s.inherited[service]; ok {
		delete(s.inherited, service)
		l, err = qbipc.Inherit(service, fd)
	} else {
		l, err = qbipc.Listen(service)
	}
	if err != nil {
		return nil, err
	}
	if s.cfg.Sockets {
		l.UseSockets()
	}
	return qbListener{l}, nil
}
