package lck

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

var (
	// ErrNotRunning says that no daemon serves this node.
	ErrNotRunning = conn.ErrNotRunning
	// ErrHeld says that somebody else has the lock.
	ErrHeld = errors.New("somebody else has it")
	// ErrLost says that this node was cut off from the cluster, or that the service has ended. Others may have the lock.
	ErrLost = errors.New("this node was cut off, or the service has ended")
)

// Mode of a lock.
type Mode uint32

const (
	// Shared locks go together.
	Shared Mode = 1
	// Exclusive means alone.
	Exclusive Mode = 2
)

var reasons = ais.Reasons(nil)

// Client takes locks. Methods may be called from any goroutine. It connects when it is needed, also after a loss.
type Client struct {
	mu      sync.Mutex // guards the next ones
	current *session
	closed  bool
}

// New returns a client.
func New() *Client { return &Client{} }

// Lock waits until it has the lock, or ctx ends. Requests are granted in their order. [cserr.TryAgain]: this part of the cluster has
// no quorum; [cserr.NotSupported]: the service does not run.
func (c *Client) Lock(ctx context.Context, name string, mode Mode) (*Lock, error) {
	return c.lock(ctx, name, mode, 0)
}

// TryLock is Lock for callers that do not want to wait: [ErrHeld].
func (c *Client) TryLock(ctx context.Context, name string, mode Mode) (*Lock, error) {
	const noQueue = 1
	return c.lock(ctx, name, mode, noQueue)
}

// releases makes a release happen before the next grant in the Go memory model, as with sync.Mutex. The grant itself comes
// through another process, so without this the race detector reports data that the lock protects.
var releases atomic.Uint64

func (c *Client) lock(ctx context.Context, name string, mode Mode, flags uint32) (*Lock, error) {
	s, err := c.session(ctx)
	if err != nil {
		return nil, err
	}
	l, err := s.lock(ctx, name, mode, flags)
	if err != nil {
		return nil, call.Failed(err, reasons, "lck: lock %q", name)
	}
	releases.Load()
	return l, nil
}

// session returns the connection, or a new one.
func (c *Client) session(ctx context.Context) (*session, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, call.Failed(cserr.BadHandle, reasons, "lck: connect")
	}
	if c.current != nil && !c.current.over() {
		return c.current, nil
	}
	s, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	c.current = s
	return s, nil
}

// Close releases all locks.
func (c *Client) Close() error {
	releases.Add(1)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed = true; c.current != nil {
		c.current.end()
	}
	return nil
}

// Lock is one that the program has.
type Lock struct {
	s       *session
	o       opening
	id      uint64
	decided chan error
	wanted  chan struct{}
}

// Lost is closed when the lock is gone although the program has not released it.
func (l *Lock) Lost() <-chan struct{} { return l.s.lost }

// Wanted has a value when somebody waits for the lock. A program that can do without it for a while may release it then.
func (l *Lock) Wanted() <-chan struct{} { return l.wanted }

// Unlock releases the lock. [ErrLost]: it was not the program's any more.
func (l *Lock) Unlock(ctx context.Context) error {
	releases.Add(1)
	return call.Failed(l.release(ctx), reasons, "lck: unlock %q", l.o.name)
}
