package openais

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/lcr/internal/saf/msg"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Requests of libSaMsg. The answer has the same number.
const (
	msgOpen = iota
	msgOpenAsync
	msgClose
	msgStatus
	msgRetention
	msgUnlink
	msgGroupCreate
	msgGroupInsert
	msgGroupRemove
	msgGroupDelete
	msgTrack
	msgTrackStop
	msgNotificationFree
	msgSend
	msgSendAsync
	msgGet
	msgDataFree
	msgCancel
	msgSendReceive
	msgReply
	msgReplyAsync
	msgThresholdsSet
	msgThresholdsGet
	msgMetadataSize
	msgLimit
)

// Events.
const (
	msgOpened = 25 + iota
	msgTracked
	msgDelivered
	msgReceived
)

// Requests that openais does not have. Release 06049e7 responds to them with InvalidParam.
const (
	msgPeek = 29 + iota
	msgAcknowledge
	msgReturn // undoes the last msgGet of a queue
)

const (
	// msgMessage is a message without its data.
	msgMessage = 304
	msgItem    = 272
	msgTrackBy = 312
	ack        = 1 // a flag: the program wants to know that a message has arrived
)

// queues is the message service.
//
// A library that waits for a message or a reply opens a connection for that, as for a lock.
type queues struct {
	host  *Host
	table *msg.State
	clock
	opens map[uint64]*msgOpening // by the id in the state
}

// msgClient is what a connection has.
type msgClient struct {
	tracks  map[string]uint32 `handover:"tracks"`  // flags by the name of a group
	getter  *getter           `handover:"-"`       // waits
	replies map[uint64]*asker `handover:"replies"` // by the id in the state
	revoked map[uint64]bool   `handover:"-"`       // the queues that could not be re-attached
}

// msgOpening is a queue that a client has open.
type msgOpening struct {
	client   *client   `handover:"-"`
	id       uint64    `handover:"id"`
	library  uint64    `handover:"library"`
	name     []byte    `handover:"name"`
	callback bool      `handover:"callback"`
	waiting  []*getter `handover:"-"`
	// asking says that a message is being taken, again that one has come since.
	asking bool `handover:"asking"`
	again  bool `handover:"again"`
	// announced counts the receive callbacks whose messages have not been taken.
	announced int `handover:"-"`
	// last is the message for msgReturn.
	last *msg.Message `handover:"-"`
}

// getter is a thread that waits for a message.
type getter struct {
	queue   *msgOpening
	client  *client
	request message
	until   int64
	over    cserr.Error // why it waits no longer, once the message that is being taken has come or not
	stop    func()
}

// asker is a thread that waits for a reply.
type asker struct {
	request message `handover:"request"`
	until   int64   `handover:"until"` // ns since 1970
	stop    func()
}

// deadline is when a time is over that begins now.
func deadline(d int64) int64 {
	now := time.Now().UnixNano()
	return now + min(d, math.MaxInt64-now)
}

func newQueues(h *Host) *queues {
	s := &queues{host: h, opens: make(map[uint64]*msgOpening)}
	s.table = msg.New(h.server.Tell, s.regrouped)
	s.table.Protocol = h.server.Protocol
	s.clock = clock{host: h, due: s.table.Due, tick: func(now int64) []byte { return msg.Request{Op: msg.Tick, Now: now}.Append() }}
	return s
}

func (s *queues) state() component.Service { return s.table }

func (s *queues) failure(r message, result cserr.Error) response {
	size := responseHead
	switch r.id() {
	case msgOpen, msgLimit:
		size = 32
	case msgStatus:
		size = 144
	case msgTrack:
		size = msgTrackBy
	case msgGet, msgPeek:
		size = 344
	case msgSendReceive:
		size = 336
	case msgThresholdsGet:
		size = 88
	}
	return reply(r.id(), result, size)
}

func (s *queues) of(c *client) *msgClient {
	if c.own == nil {
		c.own = &msgClient{tracks: make(map[string]uint32), replies: make(map[uint64]*asker), revoked: make(map[uint64]bool)}
	}
	return c.own.(*msgClient)
}

func parseMsg(b []byte) msg.Answer {
	a, err := msg.ParseAnswer(b)
	if err != nil {
		return msg.Answer{Error: cserr.Library}
	}
	return a
}

func (s *queues) simple(c *client, r message, change msg.Request) {
	change.Now = time.Now().UnixNano()
	c.change(r, change.Append(), func(b []byte) { c.fail(r, parseMsg(b).Error) }, nil)
}

// opened is a queue that this client has open.
func (s *queues) opened(c *client, id uint32) *msgOpening {
	if o := s.opens[uint64(id)]; o != nil && o.client == c {
		return o
	}
	return nil
}

func (s *queues) needsNoQuorum(r message) bool { return r.id() == msgCancel || r.id() == msgTrackStop }

func (s *queues) request(c *client, r message) {
	own := s.of(c)
	switch r.id() {
	case msgOpen:
		s.open(c, r, func(result cserr.Error, id uint64) {
			c.reply(s.failure(r, result).u32(24, uint32(id)))
			s.waiting(id)
		})
	case msgOpenAsync:
		s.open(c, r, func(result cserr.Error, id uint64) {
			c.fail(r, cserr.OK)
			c.tell(reply(msgOpened, result, 48).u64(24, r.u64(16)).u64(32, r.u64(352)).u32(40, uint32(id)))
			s.waiting(id)
		})
	case msgClose:
		o := s.opened(c, r.u32(280))
		if o == nil {
			c.fail(r, cserr.NotExist)
			return
		}
		delete(s.opens, o.id)
		for _, g := range slices.Clone(o.waiting) {
			s.expire(g, cserr.BadHandle) // one may still get the message that is in flight
		}
		s.simple(c, r, msg.Request{Op: msg.Close, ID: o.id})
	case msgStatus, msgTrack:
		c.change(r, msg.Request{Op: msg.Barrier}.Append(), func([]byte) {
			if r.id() == msgStatus {
				s.status(c, r)
			} else {
				s.track(c, own, r)
			}
		}, nil)
	case msgTrackStop:
		result := cserr.OK
		if _, ok := own.tracks[string(r.name(16))]; !ok {
			result = cserr.NotExist
		}
		delete(own.tracks, string(r.name(16)))
		c.fail(r, result)
	case msgRetention:
		s.simple(c, r, msg.Request{Op: msg.Retain, ID: uint64(r.u32(280)), Time: int64(r.u64(288))})
	case msgUnlink:
		s.simple(c, r, msg.Request{Op: msg.Unlink, Name: r.name(16)})
	case msgGroupCreate:
		s.simple(c, r, msg.Request{Op: msg.Create, Name: r.name(16), Policy: msg.Policy(r.u32(280))})
	case msgGroupInsert:
		s.simple(c, r, msg.Request{Op: msg.Insert, Name: r.name(16), Queue: r.name(280)})
	case msgGroupRemove:
		s.simple(c, r, msg.Request{Op: msg.Remove, Name: r.name(16), Queue: r.name(280)})
	case msgGroupDelete:
		s.simple(c, r, msg.Request{Op: msg.Delete, Name: r.name(16)})
	case msgGet, msgPeek:
		s.get(c, own, r)
	case msgAcknowledge:
		s.acknowledge(c, r)
	case msgReturn:
		s.putBack(c, r)
	case msgCancel:
		s.cancel(c, r)
	case msgNotificationFree, msgDataFree:
		c.fail(r, cserr.OK)
	case msgThresholdsSet:
		values := make([]uint64, 2*msg.Priorities)
		for i := range values {
			values[i] = r.u64(288 + 8*i)
		}
		s.simple(c, r, msg.Request{Op: msg.Thresholds, ID: uint64(r.u32(280)), Values: values})
	case msgThresholdsGet:
		c.whenCurrent(r, func() { s.thresholds(c, r) })
	case msgMetadataSize:
		c.fail(r, cserr.OK)
	case msgLimit:
		c.reply(s.failure(r, cserr.OK))
	default:
		s.sends(c, own, r)
	}
}

func (s *queues) thresholds(c *client, r message) {
	q := s.table.Opened(uint64(r.u32(280)))
	if q == nil || s.opened(c, r.u32(280)) == nil {
		c.fail(r, cserr.NotExist)
		return
	}
	b := s.failure(r, cserr.OK)
	for i, v := range q.Thresholds {
		b.u64(24+8*i, v)
	}
	c.reply(b)
}

// sends serves the requests that have a message.
func (s *queues) sends(c *client, own *msgClient, r message) {
	if r.id() == msgSendAsync && r.u32(592)&^ack != 0 || r.id() == msgReplyAsync && r.u32(336)&^ack != 0 {
		c.fail(r, cserr.BadFlags)
		return
	}
	switch r.id() {
	case msgSend:
		s.send(c, r, 288, 592, func(result cserr.Error) { c.fail(r, result) })
	case msgSendAsync:
		s.send(c, r, 288, 600, func(result cserr.Error) { s.delivered(c, r, result, r.u32(592), r.u64(280)) })
	case msgSendReceive:
		s.sendReceive(c, own, r)
	case msgReply, msgReplyAsync:
		at, done := 336, func(result cserr.Error) { c.fail(r, result) }
		if r.id() == msgReplyAsync {
			at, done = 344, func(result cserr.Error) { s.delivered(c, r, result, r.u32(336), r.u64(328)) }
		}
		m, ok := read(r, 16, at)
		if !ok {
			c.fail(r, cserr.InvalidParam)
			return
		}
		change := msg.Request{Op: msg.Reply, ID: r.u64(320), Message: m}
		c.change(r, change.Append(), func(b []byte) { done(parseMsg(b).Error) }, nil)
	default:
		c.fail(r, cserr.InvalidParam)
	}
}

// delivered ends an asynchronous call. What is wrong with the call is its result. Whether there was room is told later, if
// the program wants to know.
func (s *queues) delivered(c *client, r message, result cserr.Error, flags uint32, invocation uint64) {
	later := result == cserr.QueueFull || result == cserr.NoSpace || result == cserr.TooBig && flags&ack != 0
	if result != cserr.OK && !later {
		c.fail(r, result)
		return
	}
	c.fail(r, cserr.OK)
	if flags&ack != 0 {
		c.tell(reply(msgDelivered, result, 32).u64(24, invocation))
	}
}

func (s *queues) open(c *client, r message, done func(result cserr.Error, id uint64)) {
	const create, callback, empty, persistent = 1, 2, 4, 1
	flags := r.u32(344)
	change := msg.Request{Op: msg.Open, Name: r.name(24), Empty: flags&empty != 0, Now: time.Now().UnixNano()}
	if r.u32(288)&0xff != 0 && flags&create != 0 {
		a := &msg.Attributes{Persistent: r.u32(296)&persistent != 0, Retention: int64(r.u64(336))}
		for i := range a.Sizes {
			a.Sizes[i] = r.u64(304 + 8*i)
		}
		change.Attributes = a
	}
	c.change(r, change.Append(), func(b []byte) {
		a := parseMsg(b)
		if a.Error == cserr.OK {
			s.opens[a.ID] = &msgOpening{client: c, id: a.ID, library: r.u64(16), name: change.Name, callback: flags&callback != 0}
			delete(s.of(c).revoked, a.ID)
		}
		done(a.Error, a.ID)
	}, func(b []byte) {
		c.send(msg.Request{Op: msg.Close, ID: parseMsg(b).ID, Now: time.Now().UnixNano()}.Append())
	})
}

// waiting tells a program of the messages that it has not been told of.
func (s *queues) waiting(id uint64) {
	o, q := s.opens[id], s.table.Opened(id)
	if o == nil || q == nil {
		return
	}
	for range q.Len() - o.announced {
		o.announce()
	}
}

// announce calls the receive callback, if there is one.
func (o *msgOpening) announce() {
	if o.callback {
		o.announced++
		o.client.tell(reply(msgReceived, cserr.OK, 32).u64(24, o.library))
	}
}

// forget ends the waits for a queue.
func (s *queues) forget(o *msgOpening, why cserr.Error) {
	if s.opens[o.id] == o {
		delete(s.opens, o.id)
	}
	for _, g := range slices.Clone(o.waiting) {
		g.end(why)
	}
}

// read takes a message out of a request. Its data are behind it.
func read(r message, at, data int) (*msg.Message, bool) {
	text, ok := r.tail(data, r.u64(at+16))
	return &msg.Message{
		Type: r.u32(at), Version: r.u32(at + 8), Sender: r.name(at + 24), Priority: uint8(min(r.u32(at+288)&0xff, msg.Priorities)),
		Data: text, Sent: time.Now().UnixNano(),
	}, ok
}

// write puts a message into an answer, with its data behind it.
func write(head response, at int, m *msg.Message) response {
	b := append(head, m.Data...)
	b.u32(0, uint32(len(b))).u32(at, m.Type).u32(at+8, m.Version).u64(at+16, uint64(len(m.Data)))
	return b.name(at+24, m.Sender).u32(at+288, uint32(m.Priority))
}

func (s *queues) send(c *client, r message, at, data int, done func(cserr.Error)) {
	m, ok := read(r, at, data)
	switch {
	case r.u64(at+16) > msg.MaxMessage: // our library does not send the data then
		done(cserr.TooBig)
		return
	case !ok:
		c.fail(r, cserr.InvalidParam)
		return
	}
	change := msg.Request{Op: msg.Send, Name: r.name(16), Message: m, Now: m.Sent}
	c.change(r, change.Append(), func(b []byte) { done(parseMsg(b).Error) }, nil)
}

func (s *queues) sendReceive(c *client, own *msgClient, r message) {
	m, ok := read(r, 296, 600)
	timeout := int64(r.u64(280))
	if !ok {
		c.fail(r, cserr.InvalidParam)
		return
	}
	change := msg.Request{Op: msg.Send, Name: r.name(16), Message: m, Now: m.Sent, WantsReply: true, Time: int64(r.u64(288))}
	c.change(r, change.Append(), func(b []byte) {
		a := parseMsg(b)
		if a.Error != cserr.OK {
			c.fail(r, a.Error)
			return
		}
		s.expect(c, own, a.ID, &asker{request: r, until: deadline(timeout)})
	}, func(b []byte) {
		c.send(msg.Request{Op: msg.Forget, ID: parseMsg(b).ID}.Append())
	})
}

// expect has a thread wait for a reply.
func (s *queues) expect(c *client, own *msgClient, id uint64, w *asker) {
	own.replies[id], w.stop = w, func() {}
	if w.until != math.MaxInt64 {
		w.stop = s.host.after(time.Until(time.Unix(0, w.until)), func() {
			delete(own.replies, id)
			c.send(msg.Request{Op: msg.Forget, ID: id}.Append())
			c.fail(w.request, cserr.Timeout)
		})
	}
}

func (s *queues) clearIndex() { clear(s.opens) }

func (s *queues) hand(c *client, st *handover.State) {
	own := s.of(c)
	st.Value("own", own)
	var opens []*msgOpening
	for _, o := range s.opens {
		if o.client == c {
			opens = append(opens, o)
		}
	}
	if st.Value("queues", &opens); !st.Saving() && st.Err() == nil {
		for _, o := range opens {
			o.client, s.opens[o.id] = c, o
			if q := s.table.Opened(o.id); q != nil && o.callback {
				o.announced = q.Len()
			}
		}
	}
	var wait struct {
		request message `handover:"request"`
		until   int64   `handover:"until"`
	}
	if own.getter != nil {
		wait.request, wait.until = own.getter.request, own.getter.until
		if own.getter.peeks() && s.host.server.Protocol() < 2 {
			// The next process may be one that would serve it as msgGet. Without a queue it fails there.
			wait.request = message(response(slices.Clone(wait.request)).u32(280, 0))
		}
	}
	if st.Value("get", &wait); !st.Saving() && wait.request != nil {
		own.getter = &getter{request: wait.request, until: wait.until}
	}
}

// resume goes on with the waits of a client.
func (s *queues) resume(c *client) {
	own := s.of(c)
	for id, w := range own.replies {
		s.expect(c, own, id, w)
	}
	if g := own.getter; g != nil {
		own.getter = nil
		s.await(c, own, g.request, g.until)
	}
}

// get serves a thread that waits for a message.
func (s *queues) get(c *client, own *msgClient, r message) {
	s.await(c, own, r, deadline(int64(r.u64(288))))
}

func (s *queues) await(c *client, own *msgClient, r message, until int64) {
	o := s.opens[uint64(r.u32(280))]
	if r.id() == msgPeek && s.host.server.Protocol() < 2 {
		c.fail(r, cserr.NotSupported)
		return
	}
	if o == nil || o.client.uid != c.uid || s.stale(c, o) {
		c.fail(r, cserr.BadHandle)
		return
	}
	c.release()
	g := &getter{queue: o, client: c, request: r, until: until, stop: func() {}}
	own.getter = g
	o.waiting = append(o.waiting, g)
	if until != math.MaxInt64 {
		g.stop = s.host.after(time.Until(time.Unix(0, until)), func() { s.expire(g, cserr.Timeout) })
	}
	s.next(o)
}

// stale reports whether c belongs to a process that has lost the queue which another process of this node has now.
func (s *queues) stale(c *client, o *msgOpening) bool {
	if c.pid == o.client.pid {
		return false
	}
	for _, other := range s.host.clients {
		if own, ok := other.own.(*msgClient); ok && other.pid == c.pid && own.revoked[o.id] {
			return true
		}
	}
	return false
}

// watch ends the waits that were extended for a message in flight, once the quorum for that is gone.
func (s *queues) watch() {
	s.clock.watch()
	if s.host.server.Current() || s.host.server.LiveCluster().Quorum {
		return
	}
	for _, c := range s.host.clients {
		if own, ok := c.own.(*msgClient); ok && own.getter != nil && own.getter.over != 0 {
			own.getter.end(own.getter.over)
		}
	}
}

// expire ends a wait. A message that is being taken for this thread still counts.
func (s *queues) expire(g *getter, why cserr.Error) {
	if g.over == 0 {
		g.over = why
	}
	if !g.queue.asking || g.queue.waiting[0] != g || !s.host.server.LiveCluster().Quorum {
		g.end(why)
	}
}

func (g *getter) peeks() bool { return g.request.id() == msgPeek }

// end answers a thread without a message.
func (g *getter) end(why cserr.Error) {
	g.leave()
	g.client.fail(g.request, why)
}

func (g *getter) leave() {
	g.stop()
	g.queue.waiting = slices.DeleteFunc(g.queue.waiting, func(x *getter) bool { return x == g })
	if own, ok := g.client.own.(*msgClient); ok {
		own.getter = nil
	}
}

// next takes a message for the thread that has waited longest.
func (s *queues) next(o *msgOpening) {
	if o.asking {
		o.again = true
		return
	}
	if len(o.waiting) == 0 {
		return
	}
	if m := s.host.moving; m != nil {
		m.onAbort(func() { s.next(o) })
		return
	}
	o.asking, o.again = true, false
	change := msg.Request{Op: msg.Get, ID: o.id}
	if o.waiting[0].peeks() {
		change.Op, change.Time = msg.Peek, msg.NewReceipt(rand.Uint64())
	}
	if o.client.then(change.Append(), func(b []byte) { s.taken(o, change.Op == msg.Peek, parseMsg(b)) }) != nil {
		o.asking = false
		for _, g := range slices.Clone(o.waiting) {
			g.end(cserr.TryAgain)
		}
	}
}

// taken is called with the next message, or without one. The thread that it was for may have gone.
func (s *queues) taken(o *msgOpening, peeked bool, a msg.Answer) {
	o.asking = false
	wanted := len(o.waiting) > 0 && o.waiting[0].peeks() == peeked
	switch {
	case peeked && a.Error == cserr.InvalidParam: // the group has fallen back to protocol 1
		if wanted {
			o.waiting[0].end(cserr.NotSupported)
		}
	case a.Error != cserr.OK: // somebody else has the queue now
		s.forget(o, cserr.BadHandle)
		return
	case a.Message != nil && wanted:
		s.deliver(o, a.Message)
	case a.Message != nil && !peeked:
		o.client.send(msg.Request{Op: msg.Return, ID: o.id, Message: a.Message}.Append())
	}
	if len(o.waiting) > 0 && o.waiting[0].over != 0 {
		o.waiting[0].end(o.waiting[0].over)
	}
	if o.again || a.Message != nil || a.Error != cserr.OK {
		s.next(o)
	}
}

// deliver responds to the first thread that waits.
func (s *queues) deliver(o *msgOpening, m *msg.Message) {
	g := o.waiting[0]
	b := write(s.failure(g.request, cserr.OK), 40, m).u64(24, uint64(m.Sent)).u64(32, m.Waiter())
	if g.peeks() {
		b.u64(336, m.Receipt())
	} else {
		o.last, o.announced = m, max(o.announced-1, 0)
	}
	g.leave()
	g.client.reply(b)
}

func (s *queues) acknowledge(c *client, r message) {
	o := s.opened(c, r.u32(280))
	switch {
	case o == nil:
		c.fail(r, cserr.BadHandle)
		return
	case r.u64(288) == 0:
		c.fail(r, cserr.InvalidParam)
		return
	}
	applied := func(b []byte) cserr.Error {
		a := parseMsg(b)
		switch {
		case a.Error == cserr.InvalidParam: // protocol 1
			return cserr.NotSupported
		case a.Error == cserr.NotExist:
			return cserr.BadHandle
		case a.ID != 0:
			o.announced = max(o.announced-1, 0)
		}
		return a.Error
	}
	change := msg.Request{Op: msg.Acknowledge, ID: o.id, Time: int64(r.u64(288))}
	c.change(r, change.Append(), func(b []byte) { c.fail(r, applied(b)) }, func(b []byte) { applied(b) })
}

// putBack returns the message of a cancelled receive to the head of its queue.
func (s *queues) putBack(c *client, r message) {
	o := s.opened(c, r.u32(280))
	if o == nil || o.last == nil {
		c.fail(r, cserr.NotExist)
		return
	}
	if !s.host.server.Current() { // the primary may have dropped this client, and would reject the change
		c.fail(r, cserr.TryAgain)
		return
	}
	s.simple(c, r, msg.Request{Op: msg.Return, ID: o.id, Message: o.last})
	o.last = nil
}

// cancel ends the waits of a program.
func (s *queues) cancel(c *client, r message) {
	o := s.opened(c, r.u32(280))
	if o == nil || len(o.waiting) == 0 {
		c.fail(r, cserr.NotExist)
		return
	}
	for _, g := range slices.Clone(o.waiting) {
		s.expire(g, cserr.Interrupt)
	}
	c.fail(r, cserr.OK)
}

func (s *queues) status(c *client, r message) {
	q := s.table.Find(string(r.name(16)))
	if q == nil {
		c.fail(r, cserr.NotExist)
		return
	}
	b := s.failure(r, cserr.OK).u64(32, uint64(q.Attributes.Retention)).u64(40, uint64(q.Closed))
	if q.Attributes.Persistent {
		b.u32(24, 1)
	}
	for i := range msg.Priorities {
		b.u64(48+24*i, q.Attributes.Sizes[i]).u64(56+24*i, q.Used[i]).u32(64+24*i, uint32(len(q.Messages[i])))
	}
	c.reply(b)
}

func (s *queues) track(c *client, own *msgClient, r message) {
	name, flags := r.name(16), r.u32(280)&0xff
	g := s.table.Group(string(name))
	switch {
	case flags&(trackCurrent|trackChanges|trackChangesOnly) == 0:
		c.fail(r, cserr.BadFlags)
		return
	case g == nil:
		c.fail(r, cserr.NotExist)
		return
	}
	if more := flags & (trackChanges | trackChangesOnly); more != 0 {
		own.tracks[string(name)] = more
	}
	current := items(g)
	if r.u32(288)&0xff == 0 || flags&trackCurrent == 0 { // the program has no buffer for them
		current = nil
	}
	c.reply(grouped(msgTrack, g, current))
	if flags&trackCurrent != 0 && r.u32(288)&0xff == 0 {
		c.tell(grouped(msgTracked, g, items(g)))
	}
}

// groupItem is a queue in a notification.
type groupItem struct {
	name   string
	change msg.Change
}

func items(g *msg.Group) (list []groupItem) {
	for _, m := range g.Members {
		list = append(list, groupItem{m, msg.NoChange})
	}
	return list
}

// grouped tells of a group. The library has room for a few items only.
func grouped(id uint32, g *msg.Group, items []groupItem) response {
	items = items[:min(len(items), msg.MaxMembers)]
	b := reply(id, cserr.OK, msgTrackBy+msgItem*len(items)).name(24, []byte(g.Name))
	b.u32(288, uint32(len(g.Members))).u32(296, uint32(len(items))).u32(304, uint32(g.Policy))
	for i, m := range items {
		at := msgTrackBy + msgItem*i
		b.name(at, []byte(m.name)).u32(at+264, uint32(m.change))
	}
	return b
}

// regrouped tells all clients that track a group.
func (s *queues) regrouped(g *msg.Group, queue string, change msg.Change) {
	changed := []groupItem{{queue, change}}
	all := slices.DeleteFunc(items(g), func(m groupItem) bool { return m.name == queue })
	all = append(changed, all...)
	for _, c := range s.host.clients {
		own, ok := c.own.(*msgClient)
		if !ok {
			continue
		}
		flags := own.tracks[g.Name]
		if change == msg.Deleted {
			delete(own.tracks, g.Name)
			if flags != 0 {
				c.tell(grouped(msgTracked, g, nil).u32(16, uint32(cserr.NotExist)))
			}
			continue
		}
		switch {
		case flags&trackChangesOnly != 0:
			c.tell(grouped(msgTracked, g, changed))
		case flags&trackChanges != 0:
			c.tell(grouped(msgTracked, g, all))
		}
	}
}

// event tells of a message in a queue of the client, or of a reply.
func (s *queues) event(c *client, b []byte) {
	e := parseMsg(b)
	own := s.of(c)
	if w := own.replies[e.ID]; w != nil && e.Error != cserr.OK {
		delete(own.replies, e.ID)
		w.stop()
		c.fail(w.request, e.Error)
		return
	}
	if e.Message == nil {
		if o := s.opens[e.ID]; o != nil {
			o.announce()
			s.next(o)
		}
		return
	}
	if w := own.replies[e.ID]; w != nil {
		delete(own.replies, e.ID)
		w.stop()
		c.reply(write(s.failure(w.request, cserr.OK), 32, e.Message).u64(24, uint64(e.Message.Sent)))
	}
}

func (s *queues) gone(c *client) {
	own := s.of(c)
	for _, w := range own.replies {
		w.stop()
	}
	if own.getter != nil {
		own.getter.leave()
	}
	for _, o := range s.opens {
		if o.client == c {
			s.forget(o, cserr.BadHandle)
		}
	}
}

// lost opens again what the client had open.
func (s *queues) lost(c *client) {
	own := s.of(c)
	for id, w := range own.replies {
		w.stop()
		delete(own.replies, id)
		c.fail(w.request, cserr.Timeout)
	}
	for _, o := range s.opens {
		if o.client == c {
			o.asking, o.last = false, nil
			c.reattach(msg.Request{Op: msg.Attach, ID: o.id, Name: o.name}.Append(), func(b []byte) { s.reattached(o, parseMsg(b).Error) })
		}
	}
	if g := own.getter; g != nil && g.over != 0 {
		g.end(g.over)
	}
}

// reattached catches up with the messages that came during the partition. If the queue has been removed or taken meanwhile, the
// receive callback is called once more, so that a client that only waits for callbacks gets the error too.
func (s *queues) reattached(o *msgOpening, result cserr.Error) {
	if s.opens[o.id] != o { // closed meanwhile, or opened by another client of this node
		s.forget(o, cserr.BadHandle)
		return
	}
	if result != cserr.OK {
		s.of(o.client).revoked[o.id] = true
		s.forget(o, cserr.BadHandle)
		o.announce()
		return
	}
	s.waiting(o.id)
	s.next(o)
}
