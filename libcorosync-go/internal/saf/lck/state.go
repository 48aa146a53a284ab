package lck

import (
	"maps"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/saf/pack"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Bounds of the state.
const (
	// MaxLocks is how many locks are held and waited for. The client library of openais tells programs this number.
	MaxLocks = 4096
	// MaxOpens is how often resources are open.
	MaxOpens = 1 << 16
	// MaxName is how many bytes a name has.
	MaxName = 256
)

// State has all resources and their locks. Use New.
type State struct {
	// Tell sends an event to a client.
	Tell func(to replica.Client, event []byte)

	resources map[string]*resource
	opens     map[uint64]*open
	locks     map[uint64]*lock
	last      uint64 // id
}

// resource lives as long as it is open somewhere, or has orphans.
type resource struct {
	name  string
	opens int
	locks []*lock // in the order of the requests
}

type open struct {
	id       uint64
	owner    replica.Client
	resource *resource
}

type lock struct {
	id       uint64
	open     *open // nil: an orphan
	resource *resource
	mode     Mode
	flags    Flags
	signal   uint64
	granted  bool
}

// New returns a state without resources. tell may be nil.
func New(tell func(to replica.Client, event []byte)) *State {
	s := &State{Tell: tell}
	s.clear()
	return s
}

func (s *State) clear() {
	s.resources, s.opens, s.locks = make(map[string]*resource), make(map[uint64]*open), make(map[uint64]*lock)
}

// Change makes one change. It implements replica.State.
func (s *State) Change(by replica.Client, change []byte) []byte {
	r, err := ParseRequest(change)
	if err != nil {
		return Answer{Error: cserr.InvalidParam}.append()
	}
	return s.apply(by, r).append()
}

func (s *State) apply(by replica.Client, r Request) Answer {
	if r.Op == Open {
		return s.open(by, r)
	}
	if r.Op == Unlock || r.Op == Expire {
		l := s.locks[r.ID]
		if l == nil || l.open == nil || l.open.owner != by || r.Op == Expire && l.granted {
			return Answer{Error: cserr.NotExist}
		}
		if r.Op == Expire {
			return s.expire(l)
		}
		s.end(l, cserr.NotExist, 0)
		s.settle(l.resource)
		return Answer{Error: cserr.OK}
	}
	o := s.opens[r.ID]
	if o == nil || o.owner != by {
		return Answer{Error: cserr.NotExist}
	}
	switch r.Op {
	case Close:
		s.close(o)
		return Answer{Error: cserr.OK}
	case Lock:
		return s.lock(o, r)
	case Purge:
		for _, l := range slices.Clone(o.resource.locks) {
			if l.open == nil {
				s.remove(l)
			}
		}
		s.settle(o.resource)
		return Answer{Error: cserr.OK}
	}
	return Answer{Error: cserr.InvalidParam}
}

func (s *State) open(by replica.Client, r Request) Answer {
	res := s.resources[string(r.Name)]
	switch {
	case len(r.Name) > MaxName:
		return Answer{Error: cserr.InvalidParam}
	case res == nil && !r.Create:
		return Answer{Error: cserr.NotExist}
	case len(s.opens) >= MaxOpens:
		return Answer{Error: cserr.NoResources}
	case res == nil:
		res = &resource{name: string(r.Name)}
		s.resources[res.name] = res
	}
	s.last++
	res.opens++
	s.opens[s.last] = &open{id: s.last, owner: by, resource: res}
	return Answer{Error: cserr.OK, ID: s.last}
}

// close ends what a client has opened, with its locks.
func (s *State) close(o *open) {
	for _, l := range slices.Clone(o.resource.locks) {
		if l.open != o {
			continue
		}
		if l.granted && l.flags&Orphan != 0 {
			l.open = nil
			continue
		}
		s.end(l, cserr.NotExist, 0)
	}
	delete(s.opens, o.id)
	o.resource.opens--
	s.settle(o.resource)
}

func (s *State) lock(o *open, r Request) Answer {
	if r.Mode != Shared && r.Mode != Exclusive {
		return Answer{Error: cserr.InvalidParam}
	}
	if r.Flags&^(NoQueue|Orphan) != 0 {
		return Answer{Error: cserr.BadFlags}
	}
	if len(s.locks) >= MaxLocks {
		return Answer{Error: cserr.NoResources}
	}
	l := &lock{open: o, resource: o.resource, mode: r.Mode, flags: r.Flags, signal: r.Signal}
	for _, x := range o.resource.locks {
		if r.Mode == Exclusive && x.open == o && x.mode == Exclusive {
			return Answer{Error: cserr.OK, Status: DuplicateEX}
		}
	}
	way := inTheWay(l, o.resource.locks)
	if len(way) > 0 && r.Flags&NoQueue != 0 {
		return Answer{Error: cserr.OK, Status: NotQueued}
	}
	if orphaned(l, way) {
		return Answer{Error: cserr.OK, Status: Orphaned}
	}
	s.last++
	l.id, l.granted = s.last, len(way) == 0
	s.locks[l.id] = l
	o.resource.locks = append(o.resource.locks, l)
	if l.granted {
		return Answer{Error: cserr.OK, ID: l.id, Status: Granted}
	}
	for _, x := range way {
		if x.granted && x.open != nil {
			s.tell(x, Event{Lock: x.id, InTheWay: true, Signal: l.signal, Held: x.mode, Requested: l.mode})
		}
	}
	return Answer{Error: cserr.OK, ID: l.id, Status: Waiting}
}

// inTheWay are the locks for which l has to wait: the earlier ones that do not go together with it, and later ones that
// have been granted.
func inTheWay(l *lock, locks []*lock) (way []*lock) {
	earlier := true
	for _, x := range locks {
		switch {
		case x == l:
			earlier = false
		case l.mode == Exclusive || x.mode == Exclusive:
			if earlier || x.granted {
				way = append(way, x)
			}
		case x.granted && x.open != nil && x.open.owner == l.open.owner:
			return nil // whoever waits for this client would make it wait for itself
		}
	}
	return way
}

// orphaned says that nobody may ever release what l waits for, and that its client wants to know that.
func orphaned(l *lock, way []*lock) bool {
	return l.flags&Orphan != 0 && slices.ContainsFunc(way, func(x *lock) bool { return x.open == nil })
}

// settle grants what can be granted now, and forgets a resource that nobody needs.
func (s *State) settle(r *resource) {
	for i := 0; i < len(r.locks); i++ {
		l := r.locks[i]
		if l.granted {
			continue
		}
		switch way := inTheWay(l, r.locks); {
		case len(way) == 0:
			l.granted = true
			s.tell(l, Event{Lock: l.id, Error: cserr.OK, Status: Granted})
		case orphaned(l, way):
			s.end(l, cserr.OK, Orphaned)
			i--
		}
	}
	if r.opens == 0 && len(r.locks) == 0 {
		delete(s.resources, r.name)
	}
}

// end removes a lock. Who waits for it is told.
func (s *State) end(l *lock, err cserr.Error, status Status) {
	if !l.granted {
		s.tell(l, Event{Lock: l.id, Error: err, Status: status})
	}
	s.remove(l)
}

func (s *State) remove(l *lock) {
	delete(s.locks, l.id)
	l.resource.locks = slices.DeleteFunc(l.resource.locks, func(x *lock) bool { return x == l })
}

func (s *State) tell(l *lock, e Event) {
	if s.Tell != nil {
		s.Tell(l.open.owner, e.append())
	}
}

// expire ends the wait for a lock.
func (s *State) expire(l *lock) Answer {
	if s.circle(l) {
		s.end(l, cserr.OK, Deadlock)
	} else {
		s.end(l, cserr.Timeout, 0)
	}
	s.settle(l.resource)
	return Answer{Error: cserr.OK}
}

// circle says whether the client of l waits for itself, perhaps by way of others.
func (s *State) circle(l *lock) bool {
	seen := map[replica.Client]bool{}
	next := []*lock{l}
	for len(next) > 0 {
		w := next[0]
		next = next[1:]
		for _, x := range inTheWay(w, w.resource.locks) {
			if x.open == nil || seen[x.open.owner] {
				continue
			}
			if x.open.owner == l.open.owner {
				return true
			}
			seen[x.open.owner] = true
			for _, other := range s.locks {
				if !other.granted && other.open.owner == x.open.owner {
					next = append(next, other)
				}
			}
		}
	}
	return false
}

// Gone ends all that a client has opened. It implements replica.State.
func (s *State) Gone(c replica.Client) {
	for _, id := range slices.Sorted(maps.Keys(s.opens)) {
		if o := s.opens[id]; o.owner == c {
			s.close(o)
		}
	}
}

// Save implements replica.State.
func (s *State) Save() ([]byte, error) {
	opens := make(map[*resource][]*open, len(s.resources))
	for _, id := range slices.Sorted(maps.Keys(s.opens)) {
		o := s.opens[id]
		opens[o.resource] = append(opens[o.resource], o)
	}
	var w pack.Writer
	w.Uint(s.last, uint64(len(s.resources)))
	for _, name := range slices.Sorted(maps.Keys(s.resources)) {
		r := s.resources[name]
		w.Bytes([]byte(name))
		w.Uint(uint64(r.opens))
		for _, o := range opens[r] {
			w.Uint(o.id, uint64(o.owner.Node), o.owner.Number)
		}
		w.Uint(uint64(len(r.locks)))
		for _, l := range r.locks {
			by := uint64(0)
			if l.open != nil {
				by = l.open.id
			}
			w.Uint(l.id, by, uint64(l.mode), uint64(l.flags), l.signal)
			w.Bool(l.granted)
		}
	}
	return w, nil
}

// Load implements replica.State.
func (s *State) Load(saved []byte) error {
	s.clear()
	in := pack.Read(saved)
	s.last = in.Uint()
	for range in.Count() {
		r := &resource{name: string(in.Bytes())}
		s.resources[r.name] = r
		for range in.Count() {
			id := in.Uint()
			s.opens[id] = &open{id: id, owner: replica.Client{Node: uint32(in.Uint()), Number: in.Uint()}, resource: r}
			r.opens++
		}
		for range in.Count() {
			l := &lock{id: in.Uint(), open: s.opens[in.Uint()], resource: r, mode: Mode(in.Uint()), flags: Flags(in.Uint()), signal: in.Uint()}
			l.granted = in.Bool()
			s.locks[l.id] = l
			r.locks = append(r.locks, l)
		}
	}
	return in.Verify(saved, s.invariants, s.Save)
}

// Ask lists the resources, each with its locks: the node, whether it is exclusive, and whether it is held.
func (s *State) Ask([]byte) []byte {
	var w pack.Writer
	for _, name := range slices.Sorted(maps.Keys(s.resources)) {
		w.Bytes([]byte(name))
		w.Uint(uint64(len(s.resources[name].locks)))
		for _, l := range s.resources[name].locks {
			node := uint32(0)
			if l.open != nil {
				node = l.open.owner.Node
			}
			w.Uint(uint64(node))
			w.Bool(l.mode == Exclusive)
			w.Bool(l.granted)
		}
	}
	return w
}
