package evt

import (
	"maps"
	"math"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Bounds of the state.
const (
	// MaxKept is the memory of the events that are kept.
	MaxKept = ipcmsg.MaxRetainedEventBytes
	// MaxChannels is how many there are.
	MaxChannels = ipcmsg.MaxEventChannels
	// MaxName is how many bytes a name has, MaxData an event.
	MaxName = 256
	MaxData = 65536

	// reserved ids belong to the service.
	reserved = 1000
)

// Op says what a request asks for.
type Op uint64

// What can be asked.
const (
	Open    Op = 1 + iota // Name, Create. Answer: ID
	Attach                // ID and Name: open what was open before this node was cut off
	Close                 // ID
	Unlink                // Name
	Publish               // ID of a channel, Event, Now. Answer: ID of the event
	Clear                 // ID of an event that is not to be kept
	Tick                  // Now
)

// Request is a change of the state.
type Request struct {
	Op     Op
	ID     uint64
	Now    int64 // ns since 1970
	Create bool
	Name   []byte
	Event  *Event
}

// Append encodes the request.
func (r Request) Append() []byte {
	var w pack.Writer // the data come last, so it grows once for them
	w.Uint(uint64(r.Op), r.ID, uint64(r.Now))
	w.Bool(r.Create)
	w.Bytes(r.Name)
	if w.Bool(r.Event != nil); r.Event != nil {
		r.Event.append(&w)
	}
	return w
}

// AppendAround is Append without a copy of the event's data. They are the end of b, and what stands before them is overwritten. If
// there is too little room before them, they are copied all the same.
func (r Request) AppendAround(b []byte) []byte {
	e := *r.Event
	e.Data = nil
	short := Request{r.Op, r.ID, r.Now, r.Create, r.Name, &e}.Append()
	head := pack.Writer(short[:len(short)-1]) // without the length, which is 0
	head.Uint(uint64(len(r.Event.Data)))
	at := len(b) - len(r.Event.Data)
	if len(head) > at {
		return append(head, r.Event.Data...)
	}
	copy(b[at-len(head):], head)
	return b[at-len(head):]
}

// ParseRequest decodes a request. The result refers to b.
func ParseRequest(b []byte) (r Request, err error) {
	in := pack.Read(b)
	r = Request{Op: Op(in.Uint()), ID: in.Uint(), Now: int64(in.Uint()), Create: in.Bool(), Name: in.Bytes()}
	if in.Bool() {
		r.Event = parseEvent(in)
	}
	return r, in.Err()
}

// Answer is what a request has led to.
type Answer struct {
	Error cserr.Error
	ID    uint64
}

func (a Answer) append() []byte {
	var w pack.Writer
	w.Uint(uint64(a.Error), a.ID)
	return w
}

// ParseAnswer decodes an answer.
func ParseAnswer(b []byte) (a Answer, err error) {
	in := pack.Read(b)
	a = Answer{cserr.Error(in.Uint()), in.Uint()}
	return a, in.Err()
}

// State has all channels. Use New.
type State struct {
	// Published, optional, is called with each event on each node that has the state.
	Published func(channel uint64, e *Event)

	names map[string]*channel
	ids   map[uint64]*channel
	last  uint64
	bytes int // of the events that are kept
	due   int64

	// Indexes, which Load rebuilds.
	opened   map[replica.Client]map[uint64]bool // the channels of each client
	retained map[uint64][]*kept                 // by event ID, which repeats after 2^32 events
	expiry   expiryHeap
	count    int // of the events that are kept
}

type channel struct {
	id       uint64
	name     string
	unlinked bool
	by       map[replica.Client]int
	kept     keptList
}

// New returns a state without channels.
func New(published func(channel uint64, e *Event)) *State {
	s := &State{Published: published}
	s.clear()
	return s
}

func (s *State) clear() {
	s.names, s.ids = make(map[string]*channel), make(map[uint64]*channel)
	s.last, s.bytes, s.due = reserved, 0, math.MaxInt64
	s.opened, s.retained = make(map[replica.Client]map[uint64]bool), make(map[uint64][]*kept)
	s.expiry, s.count = nil, 0
}

// Due is when Tick is needed next, or before.
func (s *State) Due() int64 { return s.due }

// Kept are the events of a channel that are kept, the oldest first.
func (s *State) Kept(id uint64) (list []*Event) {
	if c := s.ids[id]; c != nil {
		for k := range c.kept.all() {
			list = append(list, k.Event)
		}
	}
	return list
}

// Change implements replica.State.
func (s *State) Change(by replica.Client, change []byte) []byte {
	r, err := ParseRequest(change)
	if err != nil {
		return Answer{Error: cserr.InvalidParam}.append()
	}
	return s.apply(by, r).append()
}

func (s *State) apply(by replica.Client, r Request) Answer {
	switch r.Op {
	case Open:
		return s.open(by, r)
	case Attach:
		c := s.ids[r.ID]
		if c == nil || c.name != string(r.Name) {
			return Answer{Error: cserr.NotExist}
		}
		s.setOpens(c, by, c.by[by]+1)
		return Answer{cserr.OK, c.id}
	case Unlink:
		c := s.names[string(r.Name)]
		if c == nil {
			return Answer{Error: cserr.NotExist}
		}
		c.unlinked = true
		delete(s.names, c.name)
		s.dropAll(c)
		s.leave(c)
		return Answer{Error: cserr.OK}
	case Clear:
		if s.dropID(r.ID) {
			return Answer{Error: cserr.OK}
		}
		return Answer{Error: cserr.NotExist}
	case Tick:
		s.tick(r.Now)
		return Answer{Error: cserr.OK}
	}
	c := s.ids[r.ID]
	switch {
	case c == nil || c.by[by] == 0:
		return Answer{Error: cserr.NotExist}
	case r.Op == Close:
		s.setOpens(c, by, c.by[by]-1)
		s.leave(c)
		return Answer{Error: cserr.OK}
	case r.Op == Publish && r.Event != nil:
		return s.publish(by, c, r)
	}
	return Answer{Error: cserr.InvalidParam}
}

func (s *State) open(by replica.Client, r Request) Answer {
	c := s.names[string(r.Name)]
	switch {
	case len(r.Name) > MaxName:
		return Answer{Error: cserr.InvalidParam}
	case c == nil && !r.Create:
		return Answer{Error: cserr.NotExist}
	case c == nil && len(s.ids) >= MaxChannels:
		return Answer{Error: cserr.NoResources}
	case c == nil:
		s.last++
		c = &channel{id: s.last, name: string(r.Name), by: make(map[replica.Client]int)}
		s.names[c.name], s.ids[c.id] = c, c
	}
	s.setOpens(c, by, c.by[by]+1)
	return Answer{cserr.OK, c.id}
}

// setOpens sets how many times a client has a channel open.
func (s *State) setOpens(c *channel, by replica.Client, n int) {
	if n == 0 {
		delete(c.by, by)
		if delete(s.opened[by], c.id); len(s.opened[by]) == 0 {
			delete(s.opened, by)
		}
		return
	}
	if s.opened[by] == nil {
		s.opened[by] = make(map[uint64]bool)
	}
	c.by[by], s.opened[by][c.id] = n, true
}

// leave forgets an unlinked channel that nobody has open.
func (s *State) leave(c *channel) {
	if c.unlinked && len(c.by) == 0 {
		s.dropAll(c)
		delete(s.ids, c.id)
	}
}

func (s *State) publish(by replica.Client, c *channel, r Request) Answer {
	e := r.Event // most of the message, which nobody else uses
	if len(e.Data) > MaxData {
		return Answer{Error: cserr.TooBig}
	}
	if e.Retention > 0 && s.bytes+e.cost() > MaxKept {
		return Answer{Error: cserr.NoResources}
	}
	s.last++
	e.Node, e.ID = by.Node, uint64(by.Node)<<32|s.last&math.MaxUint32
	if e.Retention > 0 && !c.unlinked {
		until := r.Now + min(e.Retention, math.MaxInt64-max(r.Now, 0))
		s.keep(c, e, until)
		s.due = min(s.due, until)
	}
	if s.Published != nil {
		s.Published(c.id, e)
	}
	return Answer{cserr.OK, e.ID}
}

// Gone closes what a client has open. It implements replica.State.
func (s *State) Gone(by replica.Client) {
	for id := range s.opened[by] { // the order has no effect
		c := s.ids[id]
		s.setOpens(c, by, 0)
		s.leave(c)
	}
}

// Ask lists the channels: name, clients, and events that are kept.
func (s *State) Ask([]byte) []byte {
	var w pack.Writer
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		c := s.ids[id]
		w.Bytes([]byte(c.name))
		w.Uint(uint64(len(c.by)), uint64(c.kept.count))
	}
	return w
}
