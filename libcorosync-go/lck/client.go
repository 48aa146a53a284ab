package lck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ctxsync"
	"github.com/corosync-go/corosync/libcorosync-go/internal/instance"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

var (
	// ErrNotRunning says that no daemon serves this node.
	ErrNotRunning = conn.ErrNotRunning
	// ErrHeld says that somebody else has the lock.
	ErrHeld = errors.New("held by another client")
	// ErrLost says that this node was cut off from the cluster, that its lease has expired, or that the service has ended.
	// Others may have the lock.
	ErrLost = errors.New("this node was partitioned or the service exited")
)

// Mode of a lock.
type Mode uint32

const (
	// Shared locks go together.
	Shared Mode = 1
	// Exclusive means alone.
	Exclusive Mode = 2
)

var reasons = ais.Reasons(call.Reasons{
	cserr.NoResources: fmt.Sprintf("the limit of %d held and requested locks or %d open resources is reached", ipcmsg.MaxLocks, ipcmsg.MaxOpenLockResources),
})

// Client takes locks. Methods may be called from any goroutine. It connects when it is needed, also after a loss.
type Client struct {
	dialing ctxsync.Mutex      // held while connecting
	daemon  *instance.Instance // the first one that a context has selected; guarded by dialing

	mu      sync.Mutex // guards the next ones
	current *session
	abort   *context.CancelFunc // ends the latest attempt to connect; a pointer keeps Client comparable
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
	if s, err := c.connected(); s != nil || err != nil {
		return s, err
	}
	if err := c.dialing.LockContext(ctx); err != nil {
		return nil, call.Failed(err, reasons, "lck: connect")
	}
	defer c.dialing.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c.mu.Lock()
	c.abort = &cancel
	c.mu.Unlock()
	if s, err := c.connected(); s != nil || err != nil {
		return s, err
	}
	c.daemon = cmp.Or(c.daemon, instance.From(ctx))
	s, err := connect(c.daemon.Select(ctx))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		if s != nil {
			s.end()
		}
		return nil, errClosed
	}
	c.current = s
	return s, err
}

var errClosed = call.Failed(cserr.BadHandle, reasons, "lck: connect")

// connected returns the current session, or nil if a new one is needed.
func (c *Client) connected() (*session, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errClosed
	}
	if c.current != nil && !c.current.over() {
		return c.current, nil
	}
	return nil, nil
}

// Close releases all locks.
func (c *Client) Close() error {
	releases.Add(1)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed = true; c.current != nil {
		c.current.end()
	}
	if c.abort != nil {
		(*c.abort)()
	}
	return nil
}

// Lock is one that the program has.
type Lock struct {
	s        *session
	o        opening
	id       uint64
	decided  chan decision
	wanted   chan struct{}
	token    uint64
	unlocked atomic.Bool
}

// Lost is closed when the lock is gone although the program has not released it. That happens before anybody else is
// granted the lock, even if the daemon or the service hangs.
func (l *Lock) Lost() <-chan struct{} { return l.s.lease.Ended() }

// Token returns the fencing token of the grant. It is greater than that of every earlier conflicting grant in the cluster.
// It is 0 while the service on any node is of a release without leases.
func (l *Lock) Token() uint64 { return l.token }

// Remaining returns how much longer the lease lasts unless it is renewed, or 0 if the lock is lost or released. It does not
// wait for the service. Without leases the result is the largest Duration.
func (l *Lock) Remaining() time.Duration {
	if l.unlocked.Load() {
		return 0
	}
	return l.s.lease.Remaining()
}

// Valid reports whether the lock is still held. Unlike [Lock.Lost], it is up to date right after the process was paused.
func (l *Lock) Valid() bool { return l.Remaining() > 0 }

// Wanted has a value when somebody waits for the lock. A program that can do without it for a while may release it then.
func (l *Lock) Wanted() <-chan struct{} { return l.wanted }

// Unlock releases the lock, even if ctx has ended. If the service has not confirmed that shortly after the end of ctx, Unlock
// returns the error of ctx and the release completes in the background. [ErrLost]: it was not the program's any more.
func (l *Lock) Unlock(ctx context.Context) error {
	releases.Add(1)
	return call.Failed(l.s.why(l.unlock(ctx)), reasons, "lck: unlock %q", l.o.name)
}
