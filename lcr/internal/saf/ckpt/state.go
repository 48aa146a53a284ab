package ckpt

import (
	"bytes"
	"maps"
	"math/bits"
	"slices"
	"strconv"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Bounds of the state.
const (
	// MaxBytes is the memory of all checkpoints: data, names, and some for each section.
	MaxBytes = ipcmsg.MaxCheckpointBytes
	// MaxCheckpoints is how many there are.
	MaxCheckpoints = ipcmsg.MaxCheckpoints
	// MaxName is how many bytes a name has.
	MaxName = 256

	sectionCost = 128
)

// Section is a part of a checkpoint.
type Section struct {
	Data    []byte
	Expires int64
	Updated int64

	shared bool // a snapshot may still read Data
}

// Checkpoint is one of them. Others than the state only read it.
type Checkpoint struct {
	ID         uint32
	Name       string
	Attributes Attributes
	Sections   map[string]*Section
	Active     bool // there is an active replica; programs choose that of a collocated checkpoint
	Opens      int

	unlinked bool
	by       map[replica.Client]int
	// until is when it goes if nobody opens it. 0: nobody knows since when it is closed.
	until int64
	last  uint64 // generated id
}

// Bytes is the size of all data.
func (c *Checkpoint) Bytes() (n int) {
	for _, s := range c.Sections {
		n += len(s.Data)
	}
	return n
}

// State has all checkpoints. Use New.
type State struct {
	names map[string]*Checkpoint
	ids   map[uint32]*Checkpoint
	last  uint32
	bytes int
	due   int64
}

// New returns a state without checkpoints.
func New() *State {
	s := &State{}
	s.clear()
	return s
}

func (s *State) clear() {
	*s = State{names: make(map[string]*Checkpoint), ids: make(map[uint32]*Checkpoint), due: Forever}
}

// Due is when Tick is needed next, or before.
func (s *State) Due() int64 { return s.due }

// Find returns a checkpoint by its id.
func (s *State) Find(id uint32) *Checkpoint { return s.ids[id] }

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
		if c == nil || c.Name != string(r.Name) {
			return Answer{Error: cserr.NotExist}
		}
		c.enter(by)
		return Answer{Error: cserr.OK, ID: c.ID}
	case Unlink:
		c := s.named(r)
		if c == nil {
			return Answer{Error: cserr.NotExist}
		}
		c.unlinked = true
		delete(s.names, c.Name)
		s.idle(c, r.Now)
		return Answer{Error: cserr.OK}
	case Tick:
		s.tick(r.Now)
		return Answer{Error: cserr.OK}
	}
	c := s.ids[r.ID]
	if c == nil || c.by[by] == 0 {
		return Answer{Error: cserr.NotExist}
	}
	result := cserr.OK
	switch r.Op {
	case Close:
		c.leave(by)
		s.idle(c, r.Now)
	case Retain:
		if c.unlinked {
			result = cserr.BadOperation
		} else if r.Time < 0 {
			result = cserr.InvalidParam
		} else {
			c.Attributes.Retention = r.Time
		}
	case Activate:
		if f := c.Attributes.Flags; f&Collocated == 0 || f&(ActiveReplica|ActiveReplicaWeak) == 0 {
			result = cserr.BadOperation
		} else {
			c.Active = true
		}
	case Barrier:
	default:
		return s.section(c, r)
	}
	return Answer{Error: result}
}

// named finds a checkpoint by its name, unless it should be gone already.
func (s *State) named(r Request) *Checkpoint {
	c := s.names[string(r.Name)]
	if c != nil && c.Opens == 0 && c.until != 0 && c.until <= r.Now {
		s.remove(c)
		return nil
	}
	return c
}

func (s *State) open(by replica.Client, r Request) Answer {
	c := s.named(r)
	switch a := r.Attributes; {
	case len(r.Name) > MaxName:
		return Answer{Error: cserr.InvalidParam}
	case a != nil && (!a.valid() || a.Retention < 0):
		return Answer{Error: cserr.InvalidParam}
	case c != nil:
		if a != nil && !a.like(c.Attributes) {
			return Answer{Error: cserr.Exist}
		}
	case a == nil:
		return Answer{Error: cserr.NotExist}
	case len(s.ids) >= MaxCheckpoints || s.bytes+sectionCost+len(r.Name) > MaxBytes:
		return Answer{Error: cserr.NoResources}
	default:
		for s.last++; s.last == 0 || s.ids[s.last] != nil; s.last++ {
		}
		c = &Checkpoint{ID: s.last, Name: string(r.Name), Attributes: *a, Sections: make(map[string]*Section), by: make(map[replica.Client]int)}
		c.Active = a.Flags&Collocated == 0
		if s.names[c.Name], s.ids[c.ID] = c, c; a.MaxSections == 1 {
			c.Sections[""] = &Section{Expires: Forever}
		}
		s.bytes += c.cost()
	}
	c.enter(by)
	return Answer{Error: cserr.OK, ID: c.ID}
}

// valid says whether the flags go together.
func (a *Attributes) valid() bool {
	how := a.Flags & (AllReplicas | ActiveReplica | ActiveReplicaWeak)
	return a.Flags&^(how|Collocated) == 0 && bits.OnesCount64(uint64(how)) <= 1
}

// like says whether a checkpoint could have been created with these attributes. The retention may be another one.
func (a *Attributes) like(b Attributes) bool {
	b.Retention = a.Retention
	return *a == b
}

func (c *Checkpoint) enter(by replica.Client) {
	c.by[by]++
	c.Opens++
	c.until = 0
}

func (c *Checkpoint) leave(by replica.Client) {
	c.Opens--
	if c.by[by]--; c.by[by] == 0 {
		delete(c.by, by)
	}
}

// cost is what a checkpoint takes of MaxBytes.
func (c *Checkpoint) cost() int {
	n := sectionCost + len(c.Name)
	for id, x := range c.Sections {
		n += sectionCost + len(id) + len(x.Data)
	}
	return n
}

func (s *State) remove(c *Checkpoint) {
	s.bytes -= c.cost()
	delete(s.ids, c.ID)
	if s.names[c.Name] == c {
		delete(s.names, c.Name)
	}
}

// idle is called when somebody has closed a checkpoint. Without a time the next Tick brings one.
func (s *State) idle(c *Checkpoint, now int64) {
	if c.Opens > 0 {
		return
	}
	if c.unlinked || c.Attributes.Retention == 0 {
		s.remove(c)
		return
	}
	if c.until == 0 && now > 0 {
		c.until = now + min(c.Attributes.Retention, Forever-now)
	}
	s.due = min(s.due, c.until)
}

// tick removes what has expired.
func (s *State) tick(now int64) {
	if now <= 0 {
		return
	}
	s.due = Forever
	due := int64(Forever)
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		c := s.ids[id]
		if c.Opens == 0 {
			if s.idle(c, now); c.until <= now {
				s.remove(c)
				continue
			}
			due = min(due, c.until)
		}
		for name, x := range c.Sections {
			if x.Expires <= now {
				s.cut(c, name)
			} else {
				due = min(due, x.Expires)
			}
		}
	}
	s.due = due
}

func (s *State) cut(c *Checkpoint, name string) {
	s.bytes -= sectionCost + len(name) + len(c.Sections[name].Data)
	delete(c.Sections, name)
}

// section changes a section.
func (s *State) section(c *Checkpoint, r Request) Answer {
	name := string(r.Section)
	x := c.Sections[name]
	if r.Op == Create {
		return s.create(c, r)
	}
	if r.Op == Swap {
		return s.swap(c, r)
	}
	if r.Op == Delete || r.Op == ExpireAt {
		if name == "" {
			return Answer{Error: cserr.InvalidParam}
		}
	}
	if x == nil {
		return Answer{Error: cserr.NotExist}
	}
	switch r.Op {
	case Delete:
		s.cut(c, name)
	case ExpireAt:
		x.Expires = r.Time
		s.due = min(s.due, r.Time)
	case Write:
		end := r.Offset + uint64(len(r.Data))
		if uint64(len(r.Data)) > c.Attributes.MaxSectionSize {
			return Answer{Error: cserr.InvalidParam}
		}
		if end < r.Offset || end > min(c.Attributes.MaxSectionSize, MaxBytes) {
			return Answer{Error: cserr.NoResources}
		}
		more := int(end) - len(x.Data)
		if more > 0 && s.bytes+more > MaxBytes {
			return Answer{Error: cserr.NoResources}
		}
		if x.own(true); more > 0 {
			x.Data = append(x.Data, make([]byte, more)...)
			s.bytes += more
		}
		copy(x.Data[r.Offset:], r.Data)
		x.Updated = r.Now
	case Overwrite:
		if uint64(len(r.Data)) > c.Attributes.MaxSectionSize {
			return Answer{Error: cserr.InvalidParam}
		}
		more := len(r.Data) - len(x.Data)
		if more > 0 && s.bytes+more > MaxBytes {
			return Answer{Error: cserr.NoResources}
		}
		s.bytes += more
		x.own(false)
		x.Data = append(x.Data[:0], r.Data...)
		x.Updated = r.Now
	default:
		return Answer{Error: cserr.InvalidParam}
	}
	return Answer{Error: cserr.OK}
}

// swap writes a section that nobody has changed. One that does not exist counts as empty.
func (s *State) swap(c *Checkpoint, r Request) Answer {
	x := c.Sections[string(r.Section)]
	if x == nil && len(r.Section) == 0 {
		return Answer{Error: cserr.NotExist}
	}
	if x == nil && len(r.Old) > 0 || x != nil && !bytes.Equal(x.Data, r.Old) {
		return Answer{Error: cserr.FailedOperation}
	}
	if r.Op = Overwrite; x == nil {
		r.Op, r.Time = Create, Forever
	}
	return s.section(c, r)
}

func (s *State) create(c *Checkpoint, r Request) Answer {
	name := string(r.Section)
	switch {
	case uint64(len(r.Data)) > c.Attributes.MaxSectionSize || uint64(len(name)) > c.Attributes.MaxSectionID:
		return Answer{Error: cserr.InvalidParam}
	case c.Attributes.MaxSections == 1 || c.Sections[name] != nil:
		return Answer{Error: cserr.Exist}
	case uint64(len(c.Sections)) >= c.Attributes.MaxSections:
		return Answer{Error: cserr.NoSpace}
	case s.bytes+sectionCost+len(name)+len(r.Data) > MaxBytes:
		return Answer{Error: cserr.NoResources}
	}
	for name == "" || len(r.Section) == 0 && c.Sections[name] != nil {
		c.last++
		if name = strconv.FormatUint(c.last, 36); uint64(len(name)) > c.Attributes.MaxSectionID {
			return Answer{Error: cserr.NoSpace}
		}
	}
	c.Sections[name] = &Section{Data: slices.Clone(r.Data), Expires: r.Time, Updated: r.Now}
	s.bytes += sectionCost + len(name) + len(r.Data)
	s.due = min(s.due, r.Time)
	return Answer{Error: cserr.OK, Section: []byte(name)}
}

// Gone closes all that a client has open. It implements replica.State.
func (s *State) Gone(by replica.Client) {
	for _, c := range s.ids { // the order has no effect
		if c.by[by] > 0 {
			c.Opens -= c.by[by]
			delete(c.by, by)
			s.idle(c, 0)
		}
	}
}

// Ask lists the checkpoints: name, how often each is open, sections, and bytes.
func (s *State) Ask([]byte) []byte {
	var w pack.Writer
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		c := s.ids[id]
		w.Bytes([]byte(c.Name))
		w.Uint(uint64(c.Opens), uint64(len(c.Sections)), uint64(c.Bytes()))
	}
	return w
}
