package cpg

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// held is a client on its way to another process.
type held struct {
	client client          `handover:"client"`
	group  string          `handover:"group"`
	walks  map[uint64]walk `handover:"walks"`
	maps   map[uint64]int  `handover:"maps"` // sizes of its zero copy memory
}

// walk is an iteration without pointers to groups.
type walk struct {
	entries []entry `handover:"entries"`
	next    int     `handover:"next"`
}

// Hand saves the groups and the clients, or restores them.
func (e *Engine) Hand(s *handover.State, conns []service.Conn) {
	if s.Saving() && e.stopping {
		s.Later("cpg is stopping")
		return
	}
	s.Value("engine", e)
	s.Require(e.sync.ring == e.api.Ring(), "the groups were synchronized on ring %v, not %v", e.sync.ring, e.api.Ring())
	procs := entries(e.procs)
	s.Value("processes", &procs)
	if !s.Saving() {
		for _, p := range procs {
			e.add(p.member, e.get(p.group))
		}
	}
	for _, c := range conns {
		s.In(fmt.Sprint(c.ID()), func(s *handover.State) { e.handClient(s, c) })
	}
	if !s.Saving() {
		e.sendLeaves()
		e.awaitSafe()
	}
}

func entries(list []process) []entry {
	var names []entry
	for _, p := range list {
		names = append(names, entry{p.member, p.group.name})
	}
	return names
}

func (e *Engine) handClient(s *handover.State, c service.Conn) {
	h := held{walks: map[uint64]walk{}, maps: map[uint64]int{}}
	if s.Saving() {
		cl := clientOf(c)
		h.client = *cl
		if cl.group != nil {
			h.group = cl.group.name
		}
		for handle, it := range cl.iterations {
			h.walks[handle] = walk{entries(it.entries), it.next}
		}
		for handle, z := range cl.maps {
			h.maps[handle] = len(z.mem)
		}
	}
	s.Value("client", &h)
	var cl *client
	if s.Saving() {
		cl = clientOf(c)
	} else {
		cl = e.adopt(c, &h)
	}
	for handle, size := range h.maps {
		s.In(fmt.Sprint(handle), func(s *handover.State) { e.handMap(s, cl, handle, size) })
	}
}

// adopt puts a client that was restored in its place.
func (e *Engine) adopt(c service.Conn, h *held) *client {
	cl := &h.client
	cl.conn = c
	c.SetData(cl)
	if !cl.finalized {
		e.clients = append(e.clients, cl)
	}
	if cl.state != unjoined {
		if cl.group = e.groups[h.group]; cl.group == nil && cl.finalized {
			cl.group = &group{name: h.group}
		} else if cl.group == nil {
			cl.group = e.get(h.group)
		}
		if !cl.finalized {
			cl.group.enter(cl)
		}
	}
	for handle, w := range h.walks {
		it := &iteration{next: w.next}
		for _, x := range w.entries {
			it.entries = append(it.entries, process{x.member, &group{name: x.group}})
		}
		if cl.iterations == nil {
			cl.iterations = make(map[uint64]*iteration)
		}
		cl.iterations[handle] = it
	}
	return cl
}

// handMap passes on memory that the client shares. Its file has no name any more.
func (e *Engine) handMap(s *handover.State, cl *client, handle uint64, size int) {
	fd := -1
	if s.Saving() {
		if fd = cl.maps[handle].fd; fd < 0 {
			s.Fail(fmt.Errorf("pid %d has more cpg zero-copy buffers than the limit of open files allows to transfer", cl.pid))
			return
		}
	}
	if s.File("map", &fd); s.Saving() || s.Err() != nil {
		return
	}
	mem, err := shm.Map(fd, size)
	if err != nil {
		s.Fail(err)
		return
	}
	if cl.maps == nil {
		cl.maps = make(map[uint64]*zeroCopy)
	}
	cl.maps[handle] = &zeroCopy{mem: mem, fd: fd}
}
