package tmr

import (
	"context"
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
	reqStart     = 0
	reqReset     = 1
	reqStop      = 2
	reqSkip      = 3
	reqRemaining = 4

	eventExpired = 8
)

// What the first time of a timer is.
const (
	timeOfDay = 1
	duration  = 2
)

var reasons = ais.Reasons(call.Reasons{
	cserr.NotExist:     "the timer was stopped, or has no period",
	cserr.InvalidParam: "the expiry is in the past, or the timer would switch between periodic and one-shot",
	cserr.NoResources:  fmt.Sprintf("too many timers; the limit is %d", ipcmsg.MaxTimers),
})

// Client is a connection to the service of this node. Methods may be called from any goroutine.
type Client struct {
	c *ais.Client

	mu      sync.Mutex // guards the next ones
	last    uint64
	expired map[uint64]func(count uint64)
}

// Dial connects to the service. [ErrNotRunning]: there is no daemon; [cserr.NotSupported]: the service does not run;
// [cserr.Access]: the daemon does not serve this user.
func Dial(ctx context.Context) (*Client, error) {
	c, err := ais.Dial(ctx, ais.Service{Name: "tmr", Number: 14})
	if err != nil {
		return nil, err
	}
	return &Client{c: c, expired: make(map[uint64]func(uint64))}, nil
}

// Close ends the connection, and all timers.
func (c *Client) Close() error { return c.c.Close() }

// Timer is one that was started.
type Timer struct {
	c            *Client
	id, callback uint64
}

// Start starts a timer. It expires after a time, and then with a period if that is not 0. [Client.Run] calls f with the number of
// expirations. A program that was late is told once of several.
func (c *Client) Start(ctx context.Context, after, period time.Duration, f func(count uint64)) (*Timer, error) {
	return c.start(ctx, duration, int64(after), period, f)
}

// StartAt is Start for a time of day. It follows the clock when that is set.
func (c *Client) StartAt(ctx context.Context, at time.Time, period time.Duration, f func(count uint64)) (*Timer, error) {
	return c.start(ctx, timeOfDay, at.UnixNano(), period, f)
}

func (c *Client) start(ctx context.Context, kind uint32, first int64, period time.Duration, f func(uint64)) (*Timer, error) {
	c.mu.Lock()
	c.last++
	t := &Timer{c: c, callback: c.last}
	c.expired[t.callback] = f
	c.mu.Unlock()
	r := ais.New(reqStart, 48).Uint32(16, kind).Uint64(24, uint64(first)).Uint64(32, uint64(period)).Uint64(40, t.callback)
	a, err := c.c.Acquire(ctx, r, func(a ais.Answer) *ais.Request { return stopping(a.Uint64(24)) })
	if err != nil {
		t.forget()
		return nil, call.Failed(err, reasons, "tmr: start a timer")
	}
	t.id = a.Uint64(24)
	return t, nil
}

func (t *Timer) forget() {
	t.c.mu.Lock()
	defer t.c.mu.Unlock()
	delete(t.c.expired, t.callback)
}

// Reset starts the timer anew. [cserr.InvalidParam]: a timer with a period needs another one, and a timer without stays so.
func (t *Timer) Reset(ctx context.Context, after, period time.Duration) error {
	r := ais.New(reqReset, 48).Uint64(16, t.id).Uint32(24, duration).Uint64(32, uint64(after)).Uint64(40, uint64(period))
	_, err := t.c.c.Do(ctx, r)
	return call.Failed(err, reasons, "tmr: reset a timer")
}

// Stop ends the timer, even if ctx has ended. f is not called any more. [cserr.NotExist]: it was stopped already.
func (t *Timer) Stop(ctx context.Context) error {
	t.forget()
	return call.Failed(t.c.c.Release(ctx, stopping(t.id)), reasons, "tmr: stop a timer")
}

func stopping(id uint64) *ais.Request { return ais.New(reqStop, 24).Uint64(16, id) }

// Skip leaves out the next expiration, which counts all the same. [cserr.NotExist]: the timer has no period.
func (t *Timer) Skip(ctx context.Context) error {
	_, err := t.c.c.Do(ctx, ais.New(reqSkip, 24).Uint64(16, t.id))
	return call.Failed(err, reasons, "tmr: skip an expiration")
}

// Remaining is the time until the timer expires.
func (t *Timer) Remaining(ctx context.Context) (time.Duration, error) {
	a, err := t.c.c.Do(ctx, ais.New(reqRemaining, 24).Uint64(16, t.id))
	return time.Duration(a.Uint64(24)), call.Failed(err, reasons, "tmr: get remaining time")
}

// Run calls back until ctx ends, whose error it then returns, or until Close, when it returns nil. [ErrNotRunning]: the service has
// ended. One goroutine at a time may run.
func (c *Client) Run(ctx context.Context) error {
	return c.c.Run(ctx, func(e ais.Answer) error {
		c.mu.Lock()
		f := c.expired[e.Uint64(40)]
		c.mu.Unlock()
		if e.ID() == eventExpired && f != nil {
			f(e.Uint64(32))
		}
		return nil
	})
}
