package qbipc

import (
	"os"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
	"github.com/corosync-go/corosync/libcorosync-go/ring"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// A server process can give its listeners and connections to another one, which goes on where it was. Clients do not notice.

// Inherit returns the listener of a service whose socket another process has opened.
func Inherit(service string, fd int) (*Listener, error) {
	_, path, err := serviceAddr(service)
	if err != nil {
		return nil, err
	}
	return &Listener{service: service, sock: sock.Inherit(fd, path), kind: typeSHM}, nil
}

// Held is a connection on its way, without its descriptors.
type Held struct {
	Client      Credentials `handover:"Client"`
	MaxMessage  int         `handover:"MaxMessage"`
	Dir         string      `handover:"Dir"`
	Words       [3]uint32   `handover:"Words"`    // of the rings
	Cursors     [3]uint32   `handover:"Cursors"`  // of the rings
	Sockets     bool        `handover:"Sockets"`  // there are no rings
	Response    bool        `handover:"Response"` // the client's socket is known
	Event       bool        `handover:"Event"`    // the client's socket is known
	FlowControl int32       `handover:"FlowControl"`
	Debt        int         `handover:"Debt"`
	Unnotified  int         `handover:"Unnotified"`
	WantWrite   bool        `handover:"WantWrite"`
	Counters    Counters    `handover:"Counters"`
}

// Hold describes the connection for [Listener.Resume], and returns its descriptors.
func (c *ServerConn) Hold() (h Held, fds []int) {
	h = Held{
		Client: c.creds, MaxMessage: c.max, Dir: c.dir.Path(), FlowControl: c.fc, Debt: c.debt, Unnotified: c.unnotified,
		WantWrite: c.wantWrite, Counters: c.Counters(),
	}
	fds = []int{c.fd, c.dir.Fd()}
	if c.dg != nil {
		h.Sockets, h.Response, h.Event = true, c.dg.responseTo, c.dg.eventTo
		return h, append(fds, c.dg.request, c.dg.event)
	}
	for i := range c.files {
		h.Words[i], h.Cursors[i] = c.files[i].r.Words(), c.files[i].r.At()
	}
	return h, fds
}

// Resume returns the connection that was described. The descriptors are its own from then on, also after an error. An error
// leaves the connection intact for the process that described it.
func (l *Listener) Resume(h *Held, fds []int) (*ServerConn, error) {
	want := 2
	if h.Sockets {
		want = 4
	}
	if len(fds) != want || h.MaxMessage <= 0 || h.MaxMessage > MessageCap {
		for _, fd := range fds {
			unix.Close(fd)
		}
		return nil, os.ErrInvalid
	}
	n := &h.Counters
	c := &ServerConn{
		l: l, fd: fds[0], creds: h.Client, guard: l.sock.Guard.For(h.Client.UID), max: h.MaxMessage, dir: shm.Adopt(h.Dir, fds[1]),
		fc: h.FlowControl, debt: h.Debt, unnotified: h.Unnotified, wantWrite: h.WantWrite,
		handled: n.Requests, responses: n.Responses, events: n.Events, sendRetries: n.SendRetries, fcChanges: n.FlowControlChanges,
	}
	var err error
	if h.Sockets {
		err = c.resumeSockets(h, fds[2], fds[3])
	} else {
		err = c.resumeRings(h)
	}
	if err != nil {
		c.abandon(fds)
		return nil, err
	}
	return c, nil
}

// abandon releases this process's descriptors and mappings without shutting the sockets down or removing the files.
func (c *ServerConn) abandon(fds []int) {
	for _, fd := range fds {
		unix.Close(fd)
	}
	for _, f := range c.files {
		shm.Unmap(f.hdr)
		shm.Unmap(f.data)
	}
	if c.dg != nil {
		if c.dg.unmap(); c.dg.poll >= 0 {
			unix.Close(c.dg.poll)
		}
	}
}

func (c *ServerConn) resumeRings(h *Held) error {
	for i, r := range []struct {
		kind string
		role ring.Role
		to   **ring.Ring
	}{{"response", ring.Writer, &c.response}, {"event", ring.Writer, &c.event}, {"request", ring.Reader, &c.request}} {
		f := &c.files[i]
		f.base = "qb-" + r.kind + "-" + c.l.service
		var err error
		// libqb's clients cut off what follows the header.
		if f.hdr, err = c.dir.Map(f.base+"-header", ring.HeaderBytes); err != nil {
			return err
		}
		if f.data, err = c.dir.Map(f.base+"-data", ring.DataBytes(c.max, os.Getpagesize())); err != nil {
			return err
		}
		if f.r, err = ring.Resume(f.hdr, f.data, c.max, r.role, h.Words[i], h.Cursors[i]); err != nil {
			return err
		}
		*r.to = f.r
	}
	return nil
}

func (c *ServerConn) resumeSockets(h *Held, request, event int) (err error) {
	d := &serverDgram{
		poll: -1, request: request, event: event, base: c.dir.Path() + "/qb-" + c.l.service, responseTo: h.Response, eventTo: h.Event,
		controlFile: "qb-control-" + c.l.service,
	}
	c.dg = d
	if d.ctl, err = c.dir.Map(d.controlFile, controlBytes); err != nil {
		return err
	}
	if d.poll, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err != nil {
		return os.NewSyscallError("epoll_create", err)
	}
	for _, fd := range []int{c.fd, d.request} {
		ev := unix.EpollEvent{Events: unix.EPOLLIN, Fd: int32(fd)}
		if fd == d.request && c.fc != 0 {
			ev.Events = 0
		}
		if err = unix.EpollCtl(d.poll, unix.EPOLL_CTL_ADD, fd, &ev); err != nil {
			return os.NewSyscallError("epoll_ctl", err)
		}
	}
	return nil
}
