package lck

import (
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Bounds of the state.
const (
	// MaxLocks is how many locks are held and waited for. The client library of openais tells programs this number.
	MaxLocks = ipcmsg.MaxLocks
	// MaxOpens is how often resources are open.
	MaxOpens = ipcmsg.MaxOpenLockResources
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

	owned map[replica.Client]map[uint64]*open // an index of opens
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
	locks    int // held or waited for through it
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
	s.owned = make(map[replica.Client]map[uint64]*open)
}

func (s *State) addOpen(o *open) {
	if s.owned[o.owner] == nil {
		s.owned[o.owner] = make(map[uint64]*open)
	}
	s.opens[o.id], s.owned[o.owner][o.id] = o, o
	o.resource.opens++
}

func (s *State) addLock(l *lock) {
	s.locks[l.id] = l
	l.resource.locks = append(l.resource.locks, l)
	if l.open != nil {
		l.open.locks++
	}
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
		s.removeIf(o.resource, func(l *lock) bool { return l.open == nil })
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
	s.addOpen(&open{id: s.last, owner: by, resource: res})
	return Answer{Error: cserr.OK, ID: s.last}
}

// close ends what a client has opened, with its locks.
func (s *State) close(o *open) {
	r := o.resource
	delete(s.opens, o.id)
	if delete(s.owned[o.owner], o.id); len(s.owned[o.owner]) == 0 {
		delete(s.owned, o.owner)
	}
	r.opens--
	if o.locks == 0 {
		s.discard(r)
		return
	}
	s.removeIf(r, func(l *lock) bool {
		switch {
		case l.open != o:
			return false
		case !l.granted:
			s.tell(l, Event{Lock: l.id, Error: cserr.NotExist})
		case l.flags&Orphan != 0:
			l.open = nil
			return false
		}
		return true
	})
	s.settle(r)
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
	s.addLock(l)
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

// discard forgets a resource that nobody needs.
func (s *State) discard(r *resource) {
	if r.opens == 0 && len(r.locks) == 0 {
		delete(s.resources, r.name)
	}
}

// end removes a lock. Who waits for it is told.
func (s *State) end(l *lock, err cserr.Error, status Status) {
	if !l.granted {
		s.tell(l, Event{Lock: l.id, Error: err, Status: status})
	}
	s.removeIf(l.resource, func(x *lock) bool { return x == l })
}

// removeIf calls remove once for each lock of r, in order, and removes those for which it returns true.
func (s *State) removeIf(r *resource, remove func(*lock) bool) {
	kept := r.locks[:0]
	for _, l := range r.locks {
		if !remove(l) {
			kept = append(kept, l)
			continue
		}
		if delete(s.locks, l.id); l.open != nil {
			l.open.locks--
		}
	}
	clear(r.locks[len(kept):])
	r.locks = kept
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

// Gone ends all that a client has opened. It implements replica.State.
func (s *State) Gone(c replica.Client) {
	for _, id := range slices.Sorted(maps.Keys(s.owned[c])) {
		s.close(s.owned[c][id])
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
			s.addOpen(&open{id: in.Uint(), owner: replica.Client{Node: uint32(in.Uint()), Number: in.Uint()}, resource: r})
		}
		for range in.Count() {
			l := &lock{id: in.Uint(), open: s.opens[in.Uint()], resource: r, mode: Mode(in.Uint()), flags: Flags(in.Uint()), signal: in.Uint()}
			l.granted = in.Bool()
			s.addLock(l)
		}
	}
	return in.Verify(saved, s.invariants, s.Save)
}

// Ask lists the resources, each with its locks: the node, whether it is exclusive, and whether it is held.
// The question "prefix TEXT" selects the names that start with TEXT. Earlier releases ignore it.
func (s *State) Ask(question []byte) []byte {
	prefix, filtered := strings.CutPrefix(string(question), "prefix ")
	var names []string
	for name := range s.resources {
		if !filtered || strings.HasPrefix(name, prefix) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	var w pack.Writer
	for _, name := range names {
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
