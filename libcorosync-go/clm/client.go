package clm

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

// ErrNotRunning says that no daemon serves this node, or that the service has ended.
var ErrNotRunning = conn.ErrNotRunning

// Numbers of the requests and events.
const (
	reqTrack     = 0
	reqTrackStop = 1
	reqNode      = 2

	eventView = 0
)

const (
	current, changes = 1, 2 // what to track

	listAt   = 40
	listItem = 384
)

var reasons = ais.Reasons(call.Reasons{cserr.NotExist: "not a cluster member"})

// Node is a member.
type Node struct {
	ID   uint32
	Name string
	Addr netip.Addr
	// Boot is when the node was started.
	Boot time.Time
	// Since is the number of the view in which it came.
	Since uint64
}

// View is the membership between two changes.
type View struct {
	// Number grows with each view.
	Number uint64
	// Members are in the order of their IDs. Those that have Joined are among them.
	Members, Joined, Left []Node
}

// Client is a connection to the service of this node. Methods may be called from any goroutine.
type Client struct {
	c        *ais.Client
	tracking call.Sequence

	mu      sync.Mutex
	changed func(View) // guarded by mu
}

// Dial connects to the service. [ErrNotRunning]: there is no daemon; [cserr.NotSupported]: the service does not run;
// [cserr.Access]: the daemon does not serve this user.
func Dial(ctx context.Context) (*Client, error) {
	c, err := ais.Dial(ctx, ais.Service{Name: "clm", Number: 1})
	if err != nil {
		return nil, err
	}
	return &Client{c: c}, nil
}

// Close ends the connection.
func (c *Client) Close() error { return c.c.Close() }

// View returns the present one.
func (c *Client) View(ctx context.Context) (View, error) {
	a, err := c.c.Do(ctx, ais.New(reqTrack, 32).Uint32(16, current))
	return view(a), call.Failed(err, reasons, "clm: get members")
}

// Node returns a member by its id. [cserr.NotExist]: it is none.
func (c *Client) Node(ctx context.Context, id uint32) (Node, error) {
	a, err := c.c.Do(ctx, ais.New(reqNode, 32).Uint32(24, id))
	if err != nil {
		return Node{}, call.Failed(err, reasons, "clm: get node %d", id)
	}
	return node(a, 32), nil
}

// Track has f called with the present view and with each later one. [Client.Run] calls it. A second call puts another function in the
// place of the first. After an error the previous function stays.
//
// A node that is cut off misses views. Once it is back, f gets one view with the net change, and this node is among those that have Left.
func (c *Client) Track(ctx context.Context, f func(View)) error {
	var previous func(View)
	err := c.tracking.Acquire(ctx, func(ctx context.Context) error {
		previous = c.setCallback(f)                                                            // the first view may overtake the response
		_, err := c.c.Do(ctx, ais.New(reqTrack, 32).Uint32(16, current|changes).Uint32(24, 1)) // 1: as an event
		if err != nil {
			c.setCallback(previous)
		}
		return err
	}, func(ctx context.Context) error {
		if c.setCallback(previous); previous != nil {
			return nil
		}
		_, err := c.c.Do(ctx, ais.New(reqTrackStop, 24))
		return err
	})
	return call.Failed(err, reasons, "clm: track membership")
}

func (c *Client) setCallback(f func(View)) (previous func(View)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous, c.changed = c.changed, f
	return previous
}

// Run calls back until ctx ends, whose error it then returns, or until Close, when it returns nil. [ErrNotRunning]: the service has
// ended. One goroutine at a time may run.
func (c *Client) Run(ctx context.Context) error {
	return c.c.Run(ctx, func(e ais.Answer) error {
		c.mu.Lock()
		f := c.changed
		c.mu.Unlock()
		if e.ID() == eventView && f != nil {
			f(view(e))
		}
		return nil
	})
}

func view(a ais.Answer) (v View) {
	const joined, left = 2, 3
	v.Number = a.Uint64(24)
	for i := range min(int(a.Uint32(32)), max(len(a)-listAt, 0)/listItem) {
		at := listAt + i*listItem
		n := node(a, at)
		change := a.Uint32(at + 376)
		if change == left {
			v.Left = append(v.Left, n)
			continue
		}
		if v.Members = append(v.Members, n); change == joined {
			v.Joined = append(v.Joined, n)
		}
	}
	return v
}

func node(a ais.Answer, at int) Node {
	addr, _ := netip.AddrFromSlice(a.Part(uint64(at)+24, uint64(a.Uint32(at+8)&0xff)))
	return Node{ID: a.Uint32(at), Name: a.Name(at + 88), Addr: addr, Boot: time.Unix(0, int64(a.Uint64(at+360))), Since: a.Uint64(at + 368)}
}
