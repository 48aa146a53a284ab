package msg

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Bounds of the state. The first two are those that the library of openais tells programs.
const (
	MaxArea  = ipcmsg.MaxQueuePriorityBytes // bytes of one priority
	MaxQueue = 512000
	// MaxMessage is the data of one message.
	MaxMessage = ipcmsg.MaxQueueMessageBytes
	MaxQueues  = ipcmsg.MaxQueues
	MaxGroups  = ipcmsg.MaxQueueGroups
	// MaxMembers is the room that the library has for a notification.
	MaxMembers = ipcmsg.MaxQueueGroupMembers
	MaxName    = 256
	// MaxSenders is how many programs wait for a reply.
	MaxSenders = ipcmsg.MaxPendingReplies
)

// Change says what has become of a queue in a group.
type Change uint32

// The values of SaMsgQueueGroupChangesT. Deleted is ours: the group itself is gone.
const (
	Deleted  Change = 0
	NoChange Change = 1
	Added    Change = 2
	Removed  Change = 3
)

// Queue is one of them. Others than the state only read it.
type Queue struct {
	ID         uint64
	Name       string
	Attributes Attributes
	Closed     int64 // since when, 0 while it is open
	Used       [Priorities]uint64
	Messages   [Priorities][]*Message
	Thresholds [2 * Priorities]uint64

	open     bool
	owner    replica.Client
	unlinked bool
	until    int64
}

// Len is the number of messages.
func (q *Queue) Len() (n int) {
	for _, list := range q.Messages {
		n += len(list)
	}
	return n
}

// take removes a message, in time proportional to its position.
func (q *Queue) take(priority, i int) *Message {
	list := q.Messages[priority]
	m := list[i]
	copy(list[1:], list[:i])
	list[0] = nil
	q.Messages[priority] = list[1:]
	q.Used[priority] -= uint64(len(m.Data))
	return m
}

// Group of queues.
type Group struct {
	Name    string
	Policy  Policy
	Members []string

	next int // for the round robin
}

type sender struct {
	by   replica.Client
	most uint64 // bytes of the reply; 0: any
}

// State has all queues and groups. Use New.
type State struct {
	// Tell sends an event to a client: an Answer.
	Tell func(to replica.Client, event []byte)
	// Regrouped, optional, is called on all nodes when a queue has come into a group, or left it.
	Regrouped func(g *Group, queue string, change Change)
	// Protocol, optional, returns the replication protocol of the change being applied. The default is 1.
	Protocol func() int

	names   map[string]*Queue
	ids     map[uint64]*Queue
	groups  map[string]*Group
	senders map[uint64]sender
	last    uint64
	due     int64
}

// New returns a state without queues. The functions may be nil.
func New(tell func(replica.Client, []byte), regrouped func(*Group, string, Change)) *State {
	s := &State{Tell: tell, Regrouped: regrouped}
	s.clear()
	return s
}

func (s *State) clear() {
	s.names, s.ids = make(map[string]*Queue), make(map[uint64]*Queue)
	s.groups, s.senders = make(map[string]*Group), make(map[uint64]sender)
	s.last, s.due = 0, math.MaxInt64
}

// Due is when Tick is needed next, or before.
func (s *State) Due() int64 { return s.due }

// Find returns a queue by its name.
func (s *State) Find(name string) *Queue { return s.names[name] }

// Group returns a group by its name.
func (s *State) Group(name string) *Group { return s.groups[name] }

// Opened returns a queue by its id.
func (s *State) Opened(id uint64) *Queue { return s.ids[id] }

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
		q := s.ids[r.ID]
		if q == nil || q.Name != string(r.Name) {
			return Answer{Error: cserr.NotExist}
		}
		if q.open {
			return Answer{Error: cserr.Busy}
		}
		q.open, q.owner, q.Closed, q.until = true, by, 0, 0
		return Answer{Error: cserr.OK, ID: q.ID}
	case Unlink:
		q := s.named(r.Name, r.Now)
		if q == nil {
			return Answer{Error: cserr.NotExist}
		}
		q.unlinked = true
		s.detach(q)
		s.idle(q, r.Now)
		return Answer{Error: cserr.OK}
	case Create, Delete, Insert, Remove:
		return Answer{Error: s.group(r)}
	case Send:
		return s.send(by, r)
	case Reply:
		return Answer{Error: s.reply(r)}
	case Forget:
		if s.senders[r.ID].by != by {
			return Answer{Error: cserr.NotExist}
		}
		delete(s.senders, r.ID)
		return Answer{Error: cserr.OK}
	case Barrier:
		return Answer{Error: cserr.OK}
	case Tick:
		s.tick(r.Now)
		return Answer{Error: cserr.OK}
	}
	q := s.ids[r.ID]
	if q == nil || !q.open || q.owner != by {
		return Answer{Error: cserr.NotExist}
	}
	return s.own(q, r)
}

// own is for who has the queue open.
func (s *State) own(q *Queue, r Request) Answer {
	result := cserr.OK
	switch r.Op {
	case Close:
		s.close(q, r.Now)
	case Retain:
		if q.unlinked || q.Attributes.Persistent {
			result = cserr.BadOperation
		} else if r.Time < 0 {
			result = cserr.InvalidParam
		} else {
			q.Attributes.Retention = r.Time
		}
	case Thresholds:
		if len(r.Values) != len(q.Thresholds) {
			return Answer{Error: cserr.InvalidParam}
		}
		for i := range Priorities {
			if reached, available := r.Values[i], r.Values[Priorities+i]; available > reached || reached > q.Attributes.Sizes[i] {
				return Answer{Error: cserr.InvalidParam}
			}
		}
		copy(q.Thresholds[:], r.Values)
	case Get:
		for i, list := range q.Messages {
			if len(list) > 0 {
				return Answer{Error: cserr.OK, ID: q.ID, Message: q.take(i, 0)}
			}
		}
	case Peek, Acknowledge:
		return s.acknowledged(q, r)
	case Return:
		if r.Message == nil || r.Message.Priority >= Priorities || len(r.Message.Data) > MaxMessage {
			return Answer{Error: cserr.InvalidParam}
		}
		p := r.Message.Priority
		q.Messages[p] = slices.Insert(q.Messages[p], 0, r.Message)
		q.Used[p] += uint64(len(r.Message.Data))
	default:
		result = cserr.InvalidParam
	}
	return Answer{Error: result, ID: q.ID}
}

// named finds a queue by its name, unless it should be gone already.
func (s *State) named(name []byte, now int64) *Queue {
	q := s.names[string(name)]
	if q != nil && !q.open && q.until != 0 && q.until <= now {
		s.remove(q)
		return nil
	}
	return q
}

func (s *State) open(by replica.Client, r Request) Answer {
	q := s.named(r.Name, r.Now)
	a := r.Attributes
	if a != nil {
		sum := uint64(0)
		for _, n := range a.Sizes {
			if n > MaxArea {
				return Answer{Error: cserr.TooBig}
			}
			sum += n
		}
		if sum > MaxQueue {
			return Answer{Error: cserr.TooBig}
		}
	}
	switch {
	case len(r.Name) > MaxName || a != nil && a.Retention < 0:
		return Answer{Error: cserr.InvalidParam}
	case q == nil && a == nil:
		return Answer{Error: cserr.NotExist}
	case q != nil && a != nil && (a.Persistent != q.Attributes.Persistent || a.Sizes != q.Attributes.Sizes):
		return Answer{Error: cserr.Exist}
	case q != nil && q.open:
		return Answer{Error: cserr.Busy}
	case q == nil && len(s.ids) >= MaxQueues:
		return Answer{Error: cserr.NoResources}
	case q == nil:
		s.last++
		q = &Queue{ID: s.last, Name: string(r.Name), Attributes: *a}
		copy(q.Thresholds[:], a.Sizes[:])
		copy(q.Thresholds[Priorities:], a.Sizes[:])
		s.names[q.Name], s.ids[q.ID] = q, q
	}
	if r.Empty {
		q.Messages, q.Used = [Priorities][]*Message{}, [Priorities]uint64{}
	}
	q.open, q.owner, q.Closed, q.until = true, by, 0, 0
	return Answer{Error: cserr.OK, ID: q.ID}
}

func (s *State) close(q *Queue, now int64) {
	q.open, q.owner = false, replica.Client{}
	s.idle(q, now)
}

// idle is called when nobody may have the queue open. Without a time the next Tick brings one.
func (s *State) idle(q *Queue, now int64) {
	if q.open {
		return
	}
	if q.unlinked || !q.Attributes.Persistent && q.Attributes.Retention == 0 {
		s.remove(q)
		return
	}
	if q.Closed == 0 {
		if q.Closed = max(now, 0); q.Closed == 0 {
			s.due = 0
			return
		}
		q.until = q.Closed + min(q.Attributes.Retention, math.MaxInt64-q.Closed)
		if q.Attributes.Persistent {
			q.until = math.MaxInt64
		}
	}
	s.due = min(s.due, q.until)
}

// detach takes the name from a queue.
func (s *State) detach(q *Queue) {
	if s.names[q.Name] != q {
		return
	}
	delete(s.names, q.Name)
	for _, name := range sortedKeys(s.groups, func(g *Group) bool { return slices.Contains(g.Members, q.Name) }) {
		s.leave(s.groups[name], q.Name)
	}
}

// sortedKeys returns the keys of the values that match, in order.
func sortedKeys[K cmp.Ordered, V any](m map[K]V, match func(V) bool) (keys []K) {
	for k, v := range m {
		if match(v) {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	return keys
}

func (s *State) remove(q *Queue) {
	s.detach(q)
	delete(s.ids, q.ID)
}

func (s *State) tick(now int64) {
	if now <= 0 {
		return
	}
	due := int64(math.MaxInt64)
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		q := s.ids[id]
		if s.idle(q, now); q.open {
			continue
		}
		if q.until <= now {
			s.remove(q)
		} else {
			due = min(due, q.until)
		}
	}
	s.due = due
}

// group changes a group.
func (s *State) group(r Request) cserr.Error {
	g := s.groups[string(r.Name)]
	if r.Op == Create {
		switch {
		case r.Policy < RoundRobin || r.Policy > Broadcast || len(r.Name) > MaxName:
			return cserr.InvalidParam
		case g != nil:
			return cserr.Exist
		case len(s.groups) >= MaxGroups:
			return cserr.NoResources
		}
		s.groups[string(r.Name)] = &Group{Name: string(r.Name), Policy: r.Policy}
		return cserr.OK
	}
	if g == nil {
		return cserr.NotExist
	}
	queue := string(r.Queue)
	member := slices.Contains(g.Members, queue)
	switch r.Op {
	case Delete:
		g.Members = nil
		delete(s.groups, g.Name)
		s.regrouped(g, "", Deleted)
	case Insert:
		switch {
		case s.names[queue] == nil:
			return cserr.NotExist
		case member:
			return cserr.Exist
		case len(g.Members) >= MaxMembers:
			return cserr.NoResources
		}
		g.Members = append(g.Members, queue)
		s.regrouped(g, queue, Added)
	case Remove:
		if !member {
			return cserr.NotExist
		}
		s.leave(g, queue)
	}
	return cserr.OK
}

func (s *State) leave(g *Group, queue string) {
	i := slices.Index(g.Members, queue)
	g.Members = slices.Delete(g.Members, i, i+1)
	if i < g.next {
		g.next--
	}
	s.regrouped(g, queue, Removed)
}

func (s *State) regrouped(g *Group, queue string, change Change) {
	if s.Regrouped != nil {
		s.Regrouped(g, queue, change)
	}
}

func (s *State) send(by replica.Client, r Request) Answer {
	m := r.Message
	switch {
	case m == nil || m.Priority >= Priorities || len(m.Sender) > MaxName:
		return Answer{Error: cserr.InvalidParam}
	case len(m.Data) > MaxMessage:
		return Answer{Error: cserr.TooBig}
	case r.WantsReply && len(s.senders) >= MaxSenders:
		return Answer{Error: cserr.NoResources}
	}
	m.ReplyTo = 0
	if r.WantsReply {
		s.last++
		m.ReplyTo = s.last
	}
	result := cserr.NotExist
	if q := s.named(r.Name, r.Now); q != nil {
		result = s.put(q, m)
	} else if g := s.groups[string(r.Name)]; g != nil {
		if g.Policy == Broadcast && r.WantsReply {
			return Answer{Error: cserr.InvalidParam} // whose reply?
		}
		result = s.choose(by, g, m)
	}
	if result == cserr.OK && r.WantsReply {
		s.senders[m.ReplyTo] = sender{by, uint64(r.Time)}
	}
	return Answer{Error: result, ID: m.ReplyTo}
}

// put adds a message to a queue, and tells who has it open.
func (s *State) put(q *Queue, m *Message) cserr.Error {
	p, size := m.Priority, uint64(len(m.Data))
	if q.Used[p]+size > q.Attributes.Sizes[p] {
		return cserr.QueueFull
	}
	q.Messages[p] = append(q.Messages[p], m)
	q.Used[p] += size
	if q.open && s.Tell != nil {
		s.Tell(q.owner, Answer{Error: cserr.OK, ID: q.ID}.append())
	}
	return cserr.OK
}

// choose sends a message to a group.
func (s *State) choose(by replica.Client, g *Group, m *Message) cserr.Error {
	n := len(g.Members)
	if n == 0 {
		return cserr.QueueNotAvailable
	}
	result := cserr.QueueFull
	if g.Policy == Broadcast {
		for _, name := range g.Members {
			if s.put(s.names[name], m) == cserr.OK {
				result = cserr.OK
			}
		}
		return result
	}
	order := make([]int, n)
	for i := range order {
		order[i] = (g.next + i) % n
	}
	if g.Policy != RoundRobin {
		local := func(i int) bool { q := s.names[g.Members[i]]; return q.open && q.owner.Node == by.Node }
		if slices.ContainsFunc(order, local) {
			order = slices.DeleteFunc(order, func(i int) bool { return !local(i) })
		}
	}
	if g.Policy == LocalBestQueue {
		room := func(i int) uint64 {
			q := s.names[g.Members[i]]
			return q.Attributes.Sizes[m.Priority] - q.Used[m.Priority]
		}
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(room(b), room(a)) })
	}
	for _, i := range order {
		if s.put(s.names[g.Members[i]], m) == cserr.OK {
			g.next = (i + 1) % n
			return cserr.OK
		}
	}
	return result
}

func (s *State) reply(r Request) cserr.Error {
	to, ok := s.senders[r.ID]
	answer := Answer{Error: cserr.OK, ID: r.ID, Message: r.Message}
	switch {
	case r.ID == 0 || r.Message == nil || len(r.Message.Sender) > MaxName:
		return cserr.InvalidParam
	case !ok:
		return cserr.NotExist
	case len(r.Message.Data) > MaxMessage:
		return cserr.TooBig
	case to.most != 0 && uint64(len(r.Message.Data)) > to.most:
		answer = Answer{Error: cserr.NoSpace, ID: r.ID} // both hear of it
	}
	delete(s.senders, r.ID)
	if s.Tell != nil {
		s.Tell(to.by, answer.append())
	}
	return answer.Error
}

// Gone closes the queues of a client, and forgets that it waits for replies. It implements replica.State.
func (s *State) Gone(by replica.Client) {
	for _, id := range sortedKeys(s.ids, func(q *Queue) bool { return q.open && q.owner == by }) {
		s.close(s.ids[id], 0)
	}
	maps.DeleteFunc(s.senders, func(_ uint64, x sender) bool { return x.by == by })
}

// Ask lists the queues: name, the node that has it open, messages, and bytes.
func (s *State) Ask([]byte) []byte {
	var w pack.Writer
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		q := s.ids[id]
		count, bytes := 0, uint64(0)
		for i := range Priorities {
			count, bytes = count+len(q.Messages[i]), bytes+q.Used[i]
		}
		w.Bytes([]byte(q.Name))
		w.Uint(uint64(q.owner.Node), uint64(count), bytes)
	}
	return w
}
