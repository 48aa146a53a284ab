package ipcserver

import (
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// greetingTime is how long a client in its handshake is waited for. Most need less than a millisecond. The others have to connect
// again.
const greetingTime = 100 * time.Millisecond

// HandDoors passes the listening sockets on, with the clients that wait there. It restores them before endpoints are opened, which
// take them.
func (s *Server) HandDoors(st *handover.State) {
	var names []string
	var fds []int
	for _, e := range s.endpoints {
		if e.l != nil {
			names, fds = append(names, e.s.Short), append(fds, e.l.Fd())
		}
	}
	if s.door != nil {
		names, fds = append(names, coroipc.SocketName), append(fds, s.door.l.Fd())
	}
	st.Value("doors", &names)
	if !st.Saving() {
		s.inherited = make(map[string]int, len(names))
		fds = make([]int, len(names))
	}
	for i, name := range names {
		if st.File(name, &fds[i]); !st.Saving() && fds[i] >= 0 {
			s.inherited[name] = fds[i]
		}
	}
}

// Hand passes the connections on, or restores them once the endpoints are open. The engines get them from [Server.Clients].
func (s *Server) Hand(st *handover.State) {
	for _, h := range s.crowd.list {
		if st.Saving() && h.from.rank >= admitted && s.cfg.Loop.Now().Sub(h.since) < greetingTime {
			st.Later("a client handshake is in progress")
			return
		}
	}
	s.disconnectReadOnly()
	if c := s.excessiveBacklog(); st.Saving() && c != nil {
		st.Later(fmt.Sprintf("client %s (pid %d) has %d MiB of unread events", c.procname, c.creds.PID, c.out.plain>>20))
		return
	}
	for _, v := range []struct {
		name string
		p    any
	}{{"next", &s.nextID}, {"closed", &s.closed}, {"overrun", &s.overrun}, {"legacy", &s.legacy}} {
		st.Value(v.name, v.p)
	}
	ids := make([]uint64, 0, len(s.conns))
	for _, c := range s.conns {
		ids = append(ids, c.id)
	}
	st.Value("connections", &ids)
	for i, id := range ids {
		st.In(fmt.Sprint(id), func(st *handover.State) {
			if st.Saving() {
				s.conns[i].save(st)
			} else {
				s.restore(st)
			}
		})
	}
	if st.Saving() {
		return
	}
	for _, fd := range s.inherited {
		unix.Close(fd)
	}
	s.inherited = nil
	// Nothing tells of a request that was read halfway.
	for _, c := range s.conns {
		s.pause(c)
	}
	s.retry = true
	s.cfg.Loop.Next(s.reviewAccess)
	s.cfg.Loop.Next(s.LookAgain)
}

// LookAgain makes sure that no request of a client of 1.x is missed, whose announcement the other process has taken.
func (s *Server) LookAgain() {
	for _, c := range s.conns {
		if c.coro != nil {
			c.serveMore()
		}
	}
}

// Clients returns the connections of a service, oldest first.
func (s *Server) Clients(l *service.Loaded) []service.Conn {
	var list []service.Conn
	for _, c := range s.conns {
		if c.e.s == l {
			list = append(list, c)
		}
	}
	return list
}

// save describes a connection and passes its descriptors on.
func (c *conn) save(st *handover.State) {
	name := c.e.s.Short
	st.Value("service", &name)
	c.saved = c.out.save()
	st.Value("connection", c)
	c.saved = savedQueue{}
	var fds []int
	old := c.coro != nil
	if st.Value("coroipc", &old); old {
		var h coroipc.Held
		h, fds = c.coro.Describe()
		st.Value("link", &h)
		if c.coro.dialect != nil {
			st.Value("dialect", c.coro.dialect)
		}
	} else if l, ok := c.link.(*qbipc.ServerConn); ok {
		var h qbipc.Held
		h, fds = l.Hold()
		st.Value("link", &h)
	} else {
		st.Fail(fmt.Errorf("client %s (pid %d): its IPC protocol does not support live upgrade", c.procname, c.creds.PID))
	}
	files(st, &fds)
}

// files passes a list of descriptors on.
func files(st *handover.State, fds *[]int) {
	n := len(*fds)
	st.Value("descriptors", &n)
	if !st.Saving() {
		*fds = make([]int, n)
	}
	for i := range *fds {
		st.File(fmt.Sprint(i), &(*fds)[i])
	}
}

// restore makes a connection of its description. A failure refuses the upgrade, because the old daemon can still serve
// the client.
func (s *Server) restore(st *handover.State) {
	var name string
	var old bool
	st.Value("service", &name)
	st.Value("coroipc", &old)
	c := &conn{server: s, out: queue{pool: &s.blocks}}
	st.Value("connection", c)
	st.Require(c.id <= s.nextID, "connection id %d has not been assigned", c.id)
	st.Require(c.out.restore(c.saved), "the event queue of client %q does not match its counters", c.procname)
	c.saved = savedQueue{}
	var fds []int
	files(st, &fds)
	if st.Err() != nil {
		return
	}
	c.e = s.endpointOf(name)
	var err error
	switch {
	case c.e == nil:
		err = fmt.Errorf("service %s no longer exists", name)
	case old:
		err = s.restore1x(st, c, fds)
	default:
		var h qbipc.Held
		st.Value("link", &h)
		l, ok := c.e.l.(qbListener)
		if !ok {
			err = fmt.Errorf("service %s no longer accepts clients", name)
			break
		}
		var link *qbipc.ServerConn
		if link, err = l.Resume(&h, fds); err == nil {
			c.link = link
		}
	}
	if err == nil {
		c.watch, err = s.cfg.Loop.Watch(c.link.Fd(), loop.Readable, loop.Medium, c.ready)
	}
	if err != nil {
		st.Fail(fmt.Errorf("cannot take over client %q (pid %d): %w", c.procname, c.creds.PID, err))
		return
	}
	c.mask = loop.Readable
	c.handle = c.request
	s.conns = append(s.conns, c)
	s.take(c.usage)
	s.active++
	if c.out.count > 0 {
		c.queueing = true
		s.queued = append(s.queued, c)
		s.queueTimer.Set(s.cfg.Loop.Now().Add(s.queueWait))
		c.watchReader()
	}
	c.markDirty()
	if c.coro != nil {
		s.coroipc++
		s.cfg.Loop.Next(c.watchRequests(c.coro)) // the loop runs only after the upgrade is committed
	}
}

func (s *Server) restore1x(st *handover.State, c *conn, fds []int) error {
	var h coroipc.Held
	st.Value("link", &h)
	if s.door == nil {
		return errors.New("not accepting corosync 1.x clients")
	}
	link, err := s.door.l.(coroListener).Resume(&h, fds)
	if err != nil {
		return err
	}
	l := &coroLink{ServerConn: link, server: s}
	if h.Service < coroipc.Service3x {
		l.dialect = s.dialect(h.Service, c.creds.UID == 0)
		st.Value("dialect", l.dialect)
		s.blocks.used += l.dialect.unfinished()
	}
	l.shown = l.show
	c.link, c.coro = l, l
	c.usage = coroipcUsage // release 06049e7 kept fewer descriptors
	return nil
}

func (s *Server) endpointOf(name string) *endpoint {
	for _, e := range s.endpoints {
		if e.s.Short == name {
			return e
		}
	}
	return nil
}
