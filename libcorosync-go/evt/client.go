package evt

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node, or that the service has ended.
var ErrNotRunning = conn.ErrNotRunning

// Numbers of the requests and events.
const (
	reqOpen        = 0
	reqClose       = 2
	reqUnlink      = 3
	reqSubscribe   = 4
	reqUnsubscribe = 5
	reqPublish     = 6
	reqForget      = 7
	reqFetch       = 8

	eventAvailable = 9
)

var reasons = ais.Reasons(call.Reasons{
	cserr.NoResources: fmt.Sprintf("the limit of %d channels or %d MiB of retained events is reached", ipcmsg.MaxEventChannels, ipcmsg.MaxRetainedEventBytes>>20),
	cserr.NotExist:    "does not exist",
	cserr.TooBig:      "the event data exceeds 65536 bytes",
})

// Client is a connection to the service of this node. Methods may be called from any goroutine.
type Client struct {
	c *ais.Client

	mu          sync.Mutex // guards the next ones
	last        uint64
	subscribers map[uint64]func(Event)
	fetching    chan fetched // the fetch whose event has not been delivered, or nil
}

// Dial connects to the service. [ErrNotRunning]: there is no daemon; [cserr.NotSupported]: the service does not run;
// [cserr.Access]: the daemon does not serve this user.
func Dial(ctx context.Context) (*Client, error) {
	c, err := ais.Dial(ctx, ais.Service{Name: "evt", Number: 4})
	if err != nil {
		return nil, err
	}
	return &Client{c: c, subscribers: make(map[uint64]func(Event))}, nil
}

// Close ends the connection, with all channels and subscriptions.
func (c *Client) Close() error { return c.c.Close() }

// Channel is one that is open.
type Channel struct {
	c      *Client
	name   string
	handle uint32
}

// Open opens a channel. It is created if there is none.
func (c *Client) Open(ctx context.Context, name string) (*Channel, error) {
	const publisher, subscriber, create = 1, 2, 4
	a, err := c.c.Acquire(ctx, ais.New(reqOpen, 312).Uint32(16, publisher|subscriber|create).Name(24, name),
		func(a ais.Answer) *ais.Request { return closing(a.Uint32(24)) })
	if err != nil {
		return nil, call.Failed(err, reasons, "evt: open %q", name)
	}
	return &Channel{c, name, a.Uint32(24)}, nil
}

// Unlink removes a name, and the events that are kept. The channel goes once no program has it open. [cserr.NotExist].
func (c *Client) Unlink(ctx context.Context, name string) error {
	_, err := c.c.Do(ctx, ais.New(reqUnlink, 280).Name(16, name))
	return call.Failed(err, reasons, "evt: unlink %q", name)
}

// Close closes the channel, with its subscriptions, even if ctx has ended.
func (h *Channel) Close(ctx context.Context) error {
	return call.Failed(h.c.c.Release(ctx, closing(h.handle)), reasons, "evt: close %q", h.name)
}

func closing(handle uint32) *ais.Request { return ais.New(reqClose, 24).Uint32(16, handle) }

// Publish publishes an event. It returns the number of the event. [cserr.TooBig]: the data are too long.
func (h *Channel) Publish(ctx context.Context, e Event) (id uint64, err error) {
	a, err := h.c.c.Do(ctx, e.request(h.handle))
	return a.Uint64(24), call.Failed(err, reasons, "evt: publish on %q", h.name)
}

// Forget ends the retention of an event. [cserr.NotExist]: it is not kept any longer.
func (h *Channel) Forget(ctx context.Context, id uint64) error {
	_, err := h.c.c.Do(ctx, ais.New(reqForget, 32).Uint64(16, id).Uint32(24, h.handle))
	return call.Failed(err, reasons, "evt: clear retention of event %d of %q", id, h.name)
}

// Subscription is a wish for events.
type Subscription struct {
	h  *Channel
	id uint64
}

// Subscribe has f called for all events that match, also for those that are kept. [Client.Run] calls it. The first filter is for the
// first pattern of an event, and so on. An event that matches several subscriptions of one Channel goes to the oldest of them.
func (h *Channel) Subscribe(ctx context.Context, f func(Event), filters ...Filter) (*Subscription, error) {
	c := h.c
	c.mu.Lock()
	c.last++
	s := &Subscription{h, c.last}
	c.subscribers[s.id] = f
	c.mu.Unlock()
	if _, err := c.c.Acquire(ctx, subscription(h.handle, s.id, filters), func(ais.Answer) *ais.Request { return s.ending() }); err != nil {
		c.forget(s.id)
		return nil, call.Failed(err, reasons, "evt: subscribe to %q", h.name)
	}
	return s, nil
}

func (c *Client) forget(id uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.subscribers, id)
}

// Close ends the subscription, even if ctx has ended. f is not called any more.
func (s *Subscription) Close(ctx context.Context) error {
	s.h.c.forget(s.id)
	return call.Failed(s.h.c.c.Release(ctx, s.ending()), reasons, "evt: unsubscribe from %q", s.h.name)
}

func (s *Subscription) ending() *ais.Request {
	return ais.New(reqUnsubscribe, 32).Uint32(16, s.h.handle).Uint64(24, s.id)
}

// Run calls subscribers until ctx ends, whose error it then returns, or until Close, when it returns nil. [ErrNotRunning]: the
// service has ended, or a subscribed channel ceased to exist while this node was cut off. One goroutine at a time may run. The
// next Run continues with the first event that this one has not delivered.
func (c *Client) Run(ctx context.Context) error {
	if err := c.deliver(ctx); errors.Is(cserr.From(err), cserr.BadHandle) {
		return nil
	} else if err != nil {
		return call.Failed(err, reasons, "evt: wait for events")
	}
	return c.c.Run(ctx, func(e ais.Answer) error {
		if e.ID() != eventAvailable {
			return nil
		}
		c.fetch(context.WithoutCancel(ctx))
		return c.deliver(ctx)
	})
}

type fetched struct {
	event ais.Answer
	err   error
}

// fetch requests the next event. The service hands it out only once, so the request outlives Run.
func (c *Client) fetch(ctx context.Context) {
	result := make(chan fetched, 1)
	c.mu.Lock()
	c.fetching = result
	c.mu.Unlock()
	go func() {
		var f fetched
		f.err = call.Retry(ctx, func(ctx context.Context) (err error) {
			f.event, err = c.c.Do(ctx, ais.New(reqFetch, 16))
			return err
		})
		result <- f
	}()
}

// deliver waits for the outstanding fetch, if there is one, and calls the subscriber.
func (c *Client) deliver(ctx context.Context) error {
	c.mu.Lock()
	result := c.fetching
	c.mu.Unlock()
	if result == nil {
		return nil
	}
	var f fetched
	select {
	case f = <-result:
	case <-ctx.Done():
		return ctx.Err()
	}
	c.mu.Lock()
	c.fetching = nil
	subscriber := c.subscribers[f.event.Uint64(344)]
	c.mu.Unlock()
	switch {
	case errors.Is(f.err, cserr.NotExist): // its subscription has ended meanwhile
		return nil
	case f.err == nil && subscriber != nil:
		subscriber(event(f.event))
	}
	return f.err
}

// Lost is the ID of the event that reports a gap: the subscription may have missed events.
const Lost = 1

// Event is what programs publish.
type Event struct {
	// Patterns are what filters compare, and tell what the event is about.
	Patterns []string
	Data     []byte
	// Publisher is a name that the program chooses.
	Publisher string
	// Priority is 0 for the most important events, and at most 3.
	Priority uint8
	// Retention is how long the event is kept for those who subscribe later.
	Retention time.Duration

	// The service sets these.
	ID        uint64
	Node      uint32
	Published time.Time
}
