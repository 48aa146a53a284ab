package ipcserver

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

const (
	// acceptBatch bounds the clients accepted by one endpoint in one turn.
	acceptBatch = 64
	// admitCost is for how many of them one counts that is let in: its files are made at once.
	admitCost = 8
)

// accept takes clients from the backlog of an endpoint.
func (s *Server) accept(e *endpoint) {
	for left := acceptBatch; left > 0; left-- {
		p, err := e.l.Accept()
		switch {
		case err == nil:
			if s.begin(e, p) {
				left -= admitCost
			}
		case isTemporary(err):
			return
		case errors.Is(err, unix.EMFILE) || errors.Is(err, unix.ENFILE):
			// The client stays in the backlog and the descriptor readable: polling it would spin.
			s.log.Warningf("refusing new connections (fds_available:0)")
			_ = e.watch.SetEvents(0)
			s.cfg.Loop.After(acceptPause, func() { _ = e.watch.SetEvents(loop.Readable) })
			return
		default:
			s.log.Errorf("Could not accept client connection on %s: %v", e.name(), err)
			return
		}
	}
}

// name is that of the socket.
func (e *endpoint) name() string {
	if e.s == nil {
		return coroipc.SocketName
	}
	return e.s.Short
}

// begin starts the handshake of a client. Most clients speak at once, so that it is over already: done.
func (s *Server) begin(e *endpoint, p pending) (done bool) {
	if s.crowd.isFlood(p.Fd()) {
		p.Close() // with as little work as possible: the backlog must empty faster than he fills it
		return false
	}
	h := &handshake{e: e, p: p, since: s.cfg.Loop.Now()}
	if s.greet(h) {
		return true
	}
	out, ok := s.crowd.enter(h, peer(p.Fd()), s.rank)
	if out != nil {
		s.dismiss(out)
	}
	if !ok {
		p.Close()
		return false
	}
	w, err := s.cfg.Loop.Watch(p.Fd(), loop.Readable, loop.Low, func(uint32) { s.greet(h) })
	if err != nil {
		s.log.Errorf("Could not watch client connection on %s: %v", e.name(), err)
		s.dismiss(h)
		return false
	}
	h.watch = w
	if len(s.crowd.list) == 1 {
		s.crowdTimer.Set(h.since.Add(pendingTimeout))
	}
	return false
}

func (s *Server) rank(u user) rank {
	switch access := s.access(u.uid, u.gid); {
	case u.uid == 0:
		return root
	case access == ipcmsg.FullAccess:
		return admitted
	case access == ipcmsg.ReadOnlyAccess:
		return observer
	}
	return stranger
}

// expire drops the handshakes that have taken too long.
func (s *Server) expire() {
	now := s.cfg.Loop.Now()
	for len(s.crowd.list) > 0 {
		h := s.crowd.list[0]
		if now.Sub(h.since) < pendingTimeout {
			s.crowdTimer.Set(h.since.Add(pendingTimeout))
			return
		}
		s.dismiss(h)
	}
}

// dismiss drops a client in its handshake without an answer.
func (s *Server) dismiss(h *handshake) {
	s.dropHandshake(h)
	h.p.Close()
}

func (s *Server) dropHandshake(h *handshake) {
	h.watch.Remove()
	s.crowd.leave(h)
}

// greet goes on with a handshake, and admits or refuses the client when it is complete. It returns whether that is over.
func (s *Server) greet(h *handshake) (done bool) {
	ready, err := h.p.Read()
	if err != nil {
		s.dismiss(h)
		return true
	}
	if ready {
		s.dropHandshake(h)
		s.decide(h)
	}
	return ready
}

// decide admits or refuses a client that has greeted.
func (s *Server) decide(h *handshake) {
	// The client may be the successor of a connection that hung up in this turn, whose state would be in its way.
	s.disconnectClosing()
	creds, needs := h.p.Credentials(), ringUsage
	access := s.access(creds.UID, creds.GID)
	readOnly := access == ipcmsg.ReadOnlyAccess
	if s.cfg.Sockets {
		needs = socketUsage
	}
	if p, ok := h.p.(*coroPending); ok {
		// Only now it is known which service this client wants.
		p.server, p.readOnly, needs = s, readOnly, coroipcUsage
		if h.e = s.endpoint1x(p.Service()); h.e == nil {
			s.pass(p, access)
			return
		}
		if s.coroipc >= maxCoroipc {
			p.Refuse(s.atLimit(p, unix.EMFILE, "the limit of %d coroipc connections is reached", maxCoroipc))
			return
		}
	}
	if errno := s.admit(h.e, h.p, access, needs); errno != 0 {
		h.p.Refuse(errno)
		return
	}
	if readOnly {
		defer s.quota.chargeSince(preciseNow())
	}
	l, err := h.p.Accept()
	if errors.Is(err, unix.ENOSPC) {
		err = fmt.Errorf("/dev/shm is full: %w", err)
	}
	if err != nil {
		s.log.Errorf("Could not create connection of %s for pid %d: %v", h.e.s.Short, creds.PID, err)
		return
	}
	s.connect(h.e, l, creds, needs, readOnly)
}

// pass gives a client of 1.x to an out-of-process service. Those cannot restrict a client, so it needs full access.
func (s *Server) pass(p *coroPending, access ipcmsg.Access) {
	if access != ipcmsg.FullAccess {
		p.Refuse(unix.EACCES)
		return
	}
	if s.cfg.Pass != nil && s.cfg.Router.Ready() {
		if hello, fd := p.Pass(); s.cfg.Pass(p.Service(), hello, fd) {
			p.Given()
			return
		}
	}
	p.Refuse(unix.ENOSYS)
}

// admit decides about a client; zero lets it in.
func (s *Server) admit(e *endpoint, p pending, access ipcmsg.Access, needs usage) syscall.Errno {
	creds := p.Credentials()
	if !s.cfg.Router.Ready() {
		s.log.Debugf("Denied connection, corosync is not ready")
		return unix.EAGAIN
	}
	if s.cfg.Router.Service(e.s.ID) != e.s {
		return unix.ENOSYS
	}
	if full := !s.fits(needs, false); full != s.full {
		s.full = full
		if available := s.limit.descriptors - s.used.descriptors; full {
			s.log.Warningf("refusing new connections (fds_available:%d)", available)
		} else {
			s.log.Noticef("allowing new connections (fds_available:%d)", available)
		}
	}
	if s.full && (creds.UID != 0 || !s.fits(needs, true)) {
		return s.atProcessLimit(p, needs)
	}
	switch access {
	case ipcmsg.FullAccess:
		return 0
	case ipcmsg.ReadOnlyAccess:
		return s.admitReadOnly(p)
	}
	s.log.Errorf("Denied connection attempt from %d:%d", creds.UID, creds.GID)
	return unix.EACCES
}

// connect makes a connection of an admitted client.
func (s *Server) connect(e *endpoint, l link, creds qbipc.Credentials, needs usage, readOnly bool) {
	s.nextID++
	c := &conn{server: s, e: e, link: l, id: s.nextID, creds: creds, usage: needs, procname: procname(creds.PID), readOnly: readOnly}
	c.coro, _ = l.(*coroLink)
	c.handle = c.request
	c.out.pool = &s.blocks
	w, err := s.cfg.Loop.Watch(l.Fd(), loop.Readable, loop.Medium, c.ready)
	if err != nil {
		s.log.Errorf("Could not watch connection of %s for pid %d: %v", e.s.Short, creds.PID, err)
		l.Close()
		return
	}
	c.watch, c.mask = w, loop.Readable
	if err := e.s.Engine.LibInit(c); err != nil {
		s.log.Errorf("lib_init_fn failed, disconnecting")
		w.Remove()
		l.Close()
		return
	}
	s.conns = append(s.conns, c)
	if readOnly {
		s.quota.conns = append(s.quota.conns, c)
	}
	s.take(needs)
	s.active++
	if s.cfg.OnConn != nil {
		s.cfg.OnConn(true, c.statsPrefix())
	}
	// A connection made during a synchronisation starts open, as in C. Requests that need flow control are then refused one
	// by one. The others run.
	c.word = service.FlowOpen
	if c.coro != nil {
		s.coroipc++
		c.watchRequests(c.coro)()
	}
}

// disconnect ends a connection: engine first, then its files.
func (s *Server) disconnect(c *conn) {
	if c.gone {
		return
	}
	c.gone, c.isClosing = true, true
	if c.readOnly {
		s.quota.remove(c)
		defer s.quota.chargeSince(preciseNow())
	}
	c.watch.Remove()
	c.link.Disconnect()
	c.e.s.Engine.LibExit(c)
	// Its statistics are still there: who watches them is told the last values.
	if s.cfg.OnConn != nil {
		s.cfg.OnConn(false, c.statsPrefix())
	}
	c.link.Close()
	c.unwatchReader()
	c.out.clear()
	s.conns = slices.DeleteFunc(s.conns, func(o *conn) bool { return o == c })
	s.giveBack(c.usage)
	s.active--
	if c.coro != nil {
		s.coroipc--
	}
	s.closed++
}

// procname is the command name of a process as /proc/PID/stat has it, at most 15 bytes.
func procname(pid int32) string {
	b, err := os.ReadFile("/proc/" + strconv.Itoa(int(pid)) + "/stat")
	if err != nil {
		return ""
	}
	i, j := bytes.IndexByte(b, '('), bytes.LastIndexByte(b, ')')
	if i < 0 || j < i {
		return ""
	}
	return string(b[i+1 : j])
}
