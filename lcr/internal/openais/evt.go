package openais

import (
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/lcr/internal/saf/evt"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Requests of libSaEvt.
const (
	evtOpen = iota
	evtOpenAsync
	evtClose
	evtUnlink
	evtSubscribe
	evtUnsubscribe
	evtPublish
	evtClear
	evtFetch
)

// evtAnswers are the numbers of the answers.
var evtAnswers = [...]uint32{evtOpen: 0, evtOpenAsync: 0, evtClose: 1, evtUnlink: 2, evtSubscribe: 3, evtUnsubscribe: 4, evtPublish: 5, evtClear: 6, evtFetch: 8}

// Events.
const (
	evtOpened    = 7
	evtAvailable = 9
)

const (
	// evtHead is an event in a message, without what follows it: patterns, their texts, and the data.
	evtHead    = 672
	evtPattern = 24
	evtSpare   = 24
	// evtSubHead is a subscription without its filters.
	evtSubHead = 48
	evtFilter  = 32
	maxFilters = 1024
)

// events is the event service.
type events struct {
	host     *Host
	channels *evt.State
	replays  evt.Replays
	missing  bool // the events that are applied were published while this node was absent
	clock
}

// evtClient is what a connection has.
type evtClient struct {
	box   *evt.Mailbox           `handover:"box"`
	opens map[uint64]*evtOpening `handover:"opens"`
	last  uint64                 `handover:"last"`
}

type evtOpening struct {
	channel uint64 `handover:"channel"`
	name    []byte `handover:"name"`
	library uint64 `handover:"library"` // the library's handle
}

func newEvents(h *Host) *events {
	s := &events{host: h}
	s.channels = evt.New(s.published)
	s.clock = clock{host: h, due: s.channels.Due, tick: func(now int64) []byte { return evt.Request{Op: evt.Tick, Now: now}.Append() }}
	return s
}

func (s *events) state() component.Service { return s.channels }

func (s *events) failure(r message, result cserr.Error) response {
	id, size := uint32(0), responseHead
	if r.id() < uint32(len(evtAnswers)) {
		id = evtAnswers[r.id()]
	}
	switch r.id() {
	case evtOpen, evtOpenAsync, evtPublish:
		size = 32
	case evtFetch:
		size = evtHead
	}
	return reply(id, result, size)
}

func (s *events) of(c *client) *evtClient {
	if c.own == nil {
		c.own = &evtClient{box: evt.NewMailbox(s.channels.Kept), opens: make(map[uint64]*evtOpening)}
	}
	return c.own.(*evtClient)
}

func parseEvt(b []byte) evt.Answer {
	a, err := evt.ParseAnswer(b)
	if err != nil {
		return evt.Answer{Error: cserr.Library}
	}
	return a
}

func (s *events) simple(c *client, r message, change evt.Request) {
	c.change(r, change.Append(), func(b []byte) { c.fail(r, parseEvt(b).Error) }, nil)
}

// needsNoQuorum includes fetches: the library is notified of an event only once, so a refusal would block the mailbox for good.
func (s *events) needsNoQuorum(r message) bool { return r.id() == evtFetch || r.id() == evtUnsubscribe }

func (s *events) request(c *client, r message) {
	own := s.of(c)
	switch r.id() {
	case evtOpen:
		s.open(c, r, func(result cserr.Error, handle uint64) { c.reply(s.failure(r, result).u32(24, uint32(handle))) })
	case evtOpenAsync:
		s.open(c, r, func(result cserr.Error, handle uint64) {
			c.reply(s.failure(r, cserr.OK).u32(24, uint32(handle)))
			c.tell(reply(evtOpened, result, 48).u64(24, r.u64(288)).u32(32, uint32(handle)).u64(40, r.u64(304)))
		})
	case evtClose:
		handle := uint64(r.u32(16))
		o := own.opens[handle]
		if o == nil {
			c.fail(r, cserr.BadHandle)
			return
		}
		delete(own.opens, handle)
		own.box.Close(handle)
		s.simple(c, r, evt.Request{Op: evt.Close, ID: o.channel})
	case evtUnlink:
		if len(r.name(16)) == 0 {
			c.fail(r, cserr.InvalidParam)
			return
		}
		s.simple(c, r, evt.Request{Op: evt.Unlink, Name: r.name(16)})
	case evtSubscribe:
		filters, ok := filters(r)
		if !ok {
			c.fail(r, cserr.InvalidParam)
			return
		}
		c.whenCurrent(r, func() {
			s.mail(c, own, func() { c.fail(r, own.box.Subscribe(uint64(r.u32(16)), r.u64(24), filters)) })
		})
	case evtUnsubscribe:
		c.fail(r, own.box.Unsubscribe(uint64(r.u32(16)), r.u64(24)))
	case evtPublish:
		s.publish(c, r)
	case evtClear:
		s.simple(c, r, evt.Request{Op: evt.Clear, ID: r.u64(16)})
	case evtFetch:
		s.fetch(c, own, r)
	default:
		c.fail(r, cserr.InvalidParam)
	}
}

func (s *events) open(c *client, r message, done func(result cserr.Error, handle uint64)) {
	const create = 4
	change := evt.Request{Op: evt.Open, Name: r.name(24), Create: r.u32(16)&create != 0}
	c.change(r, change.Append(), func(b []byte) {
		a, own := parseEvt(b), s.of(c)
		if a.Error != cserr.OK {
			done(a.Error, 0)
			return
		}
		own.last++
		own.opens[own.last] = &evtOpening{a.ID, change.Name, r.u64(288)}
		own.box.Open(own.last, a.ID)
		done(cserr.OK, own.last)
	}, func(b []byte) {
		c.send(evt.Request{Op: evt.Close, ID: parseEvt(b).ID}.Append())
	})
}

// filters reads those of a subscription.
func filters(r message) (list []evt.Filter, ok bool) {
	area, ok := r.tail(evtSubHead, uint64(r.u32(32)))
	m := message(area)
	n, at := m.u64(0), m.u64(8)
	if !ok || n > maxFilters || at > uint64(len(area)) {
		return nil, false
	}
	for i := range int(n) {
		f := int(at) + i*evtFilter
		text, ok := m.part(m.u64(f+24), m.u64(f+16))
		if !ok {
			return nil, false
		}
		list = append(list, evt.Filter{Kind: evt.Kind(m.u32(f)), Text: text})
	}
	return list, true
}

// part is tail for an offset that nobody has checked.
func (m message) part(at, n uint64) ([]byte, bool) {
	if at > uint64(len(m)) {
		return nil, false
	}
	return m.tail(int(at), n)
}

func (s *events) publish(c *client, r message) {
	o := s.of(c).opens[uint64(r.u32(40))]
	body := r[min(len(r), evtHead):]
	data, ok := body.part(uint64(r.u32(648)), uint64(r.u32(656)))
	e := &evt.Event{Publisher: r.name(360), Retention: int64(r.u64(624)), Published: int64(r.u64(632)), Priority: uint8(r.u32(640) & 0xff), Data: data}
	n := r.u32(664)
	switch {
	case o == nil:
		c.fail(r, cserr.BadHandle)
		return
	case !ok || n > evt.MaxPatterns || e.Priority > 3:
		c.fail(r, cserr.InvalidParam)
		return
	}
	for i := range int(n) {
		text, ok := body.part(body.u64(i*evtPattern+16), body.u64(i*evtPattern+8))
		if !ok {
			c.fail(r, cserr.InvalidParam)
			return
		}
		e.Patterns = append(e.Patterns, text)
	}
	change := evt.Request{Op: evt.Publish, ID: o.channel, Event: e, Now: time.Now().UnixNano()}
	// Nobody needs more of the request than its header after this.
	end := len(r) - len(body) + int(r.u32(648)) + len(data)
	c.change(r[:requestHead], change.AppendAround(r[requestHead:end]), func(b []byte) {
		a := parseEvt(b)
		c.reply(s.failure(r, a.Error).u64(24, a.ID))
	}, nil)
}

// published is called with each event on each node.
func (s *events) published(channel uint64, e *evt.Event) {
	if s.missing {
		return
	}
	deliver := (*evt.Mailbox).Deliver
	if s.replays.Repeated(e) {
		deliver = (*evt.Mailbox).Replay
	}
	for _, c := range s.host.clients {
		if own, ok := c.own.(*evtClient); ok {
			s.mail(c, own, func() { deliver(own.box, channel, e) })
		}
	}
}

// mail does something that may bring events to a client. The library is told of the first one, and fetches it.
func (s *events) mail(c *client, own *evtClient, do func()) {
	before := own.box.Len()
	if do(); before == 0 && own.box.Len() > 0 {
		c.tell(reply(evtAvailable, cserr.OK, responseHead))
	}
}

// fetch answers with the next event.
func (s *events) fetch(c *client, own *evtClient, r message) {
	d, ok := own.box.Take()
	if !ok {
		c.fail(r, cserr.NotExist) // it was dropped meanwhile
		return
	}
	o, e := own.opens[d.Open], d.Event
	texts := 0
	for _, p := range e.Patterns {
		texts += len(p)
	}
	offset := len(e.Patterns)*evtPattern + texts + evtSpare
	b := reply(evtAnswers[evtFetch], cserr.OK, evtHead+offset+len(e.Data))
	b.u32(24, e.Node).u64(32, uint64(time.Now().UnixNano())).u32(40, uint32(d.Open)).u64(48, o.library).u64(328, e.ID).u64(344, d.Subscription)
	b.u32(352, e.Node).u64(624, uint64(e.Retention)).u64(632, uint64(e.Published)).u32(640, uint32(e.Priority))
	b.u32(648, uint32(offset)).u32(656, uint32(len(e.Data))).u32(664, uint32(len(e.Patterns)))
	b.name(56, o.name).name(360, e.Publisher)
	body := b[evtHead:]
	at := len(e.Patterns) * evtPattern
	for i, p := range e.Patterns {
		body.u64(i*evtPattern, uint64(len(p))).u64(i*evtPattern+8, uint64(len(p))).u64(i*evtPattern+16, uint64(at))
		at += copy(body[at:], p)
	}
	copy(body[offset:], e.Data)
	if own.box.Len() > 0 { // before the answer, so that a program which takes all events finds it
		c.tell(reply(evtAvailable, cserr.OK, responseHead))
	}
	c.reply(b)
}

// name writes a name as message.name reads it.
func (r response) name(at int, text []byte) response {
	text = text[:min(len(text), 256)]
	r.u32(at, uint32(len(text)))
	copy(r[at+8:], text)
	return r
}

func (s *events) hand(c *client, st *handover.State) { st.Value("own", s.of(c)) }
func (s *events) resume(*client)                     {}

func (s *events) event(*client, []byte) {}
func (s *events) gone(*client)          {}

// lost opens again what the client had open.
func (s *events) lost(c *client) {
	s.missing = true
	own := s.of(c)
	for handle, o := range own.opens {
		c.reattach(evt.Request{Op: evt.Attach, ID: o.channel, Name: o.name}.Append(), func(b []byte) {
			if parseEvt(b).Error != cserr.OK {
				s.revoke(c, own, handle)
			}
		})
	}
}

// revoke invalidates the handle of a channel that has ceased to exist. A subscriber makes no call that could fail, so it is
// disconnected.
func (s *events) revoke(c *client, own *evtClient, handle uint64) {
	if own.box.Subscribed(handle) {
		s.host.out.Drop(c.id)
	}
	delete(own.opens, handle)
	own.box.Close(handle)
}

// loaded reports the gap to all subscribers, and then delivers the missed events that are still kept.
func (s *events) loaded() {
	s.missing = false
	s.replays.Loaded()
	for _, c := range s.host.clients {
		if own, ok := c.own.(*evtClient); ok {
			s.mail(c, own, func() {
				own.box.Gap()
				own.box.Renew()
			})
		}
	}
}
