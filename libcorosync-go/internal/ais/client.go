package ais

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"syscall"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/instance"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Service is one of them.
type Service struct {
	Name   string // of its package
	Number int    // by which the daemon knows it
}

// Client is a program's connection to a service, and others for calls that wait long. Methods may be called from any goroutine.
type Client struct {
	service Service
	daemon  *instance.Instance
	main    *conn.Conn

	acquiring call.Sequence

	mu     sync.Mutex          // guards the next ones
	others map[*conn.Conn]bool // true: a call waits there
	closed bool
}

// maxIdle is how many connections wait for the next call that waits.
const maxIdle = 4

// Dial connects to a service of this node.
func Dial(ctx context.Context, s Service) (*Client, error) {
	c := &Client{service: s, daemon: instance.From(ctx), others: make(map[*conn.Conn]bool)}
	main, err := c.dial(ctx)
	if err != nil {
		return nil, call.Failed(err, call.Reasons{
			cserr.NotSupported: "the service is not running on this node: corosync-cfgtool --load openais_" + s.Name + " starts it",
			cserr.Access:       "permission denied: the service needs full access; see uidgid in corosync.conf",
		}, "%s: connect", s.Name)
	}
	c.main = main
	return c, nil
}

func (c *Client) dial(ctx context.Context) (*conn.Conn, error) {
	t, err := coroipc.Dial(c.daemon.Select(ctx), c.service.Number, conn.DefaultMaxMessage)
	if errors.Is(err, syscall.EMFILE) {
		limit := fmt.Sprintf("the service has reached its limit of %d connections on this node", ipcmsg.MaxServiceClients)
		return nil, call.Failed(err, call.Reasons{cserr.NoResources: limit}, "%s: connect", c.service.Name)
	}
	if err != nil {
		return nil, err
	}
	return conn.New(t), nil
}

// Reasons are those that all services have in common, and own ones.
func Reasons(own call.Reasons) call.Reasons {
	all := call.Reasons{
		call.NotRunning:   "the service exited",
		cserr.TryAgain:    "this partition has no quorum, or the service is waiting for a node",
		cserr.Timeout:     "this partition lost quorum; the outcome of the request is unknown",
		cserr.NoResources: "the service is out of resources",
		cserr.NameTooLong: fmt.Sprintf("the name has more than %d bytes", NameMax),
	}
	maps.Copy(all, own)
	return all
}

// Do sends a request and returns the answer.
func (c *Client) Do(ctx context.Context, r *Request) (Answer, error) { return r.send(ctx, c.main) }

// Wait is Do for a request whose answer may take long. Others can go on meanwhile. If ctx ends before, the service forgets the
// request.
func (c *Client) Wait(ctx context.Context, r *Request) (Answer, error) {
	line, err := c.take(ctx)
	if err != nil {
		return nil, err
	}
	a, err := r.send(ctx, line)
	c.giveBack(line, ctx.Err() == nil && line.Connected())
	return a, err
}

func (c *Client) take(ctx context.Context) (*conn.Conn, error) {
	c.mu.Lock()
	for line, busy := range c.others {
		if !busy {
			c.others[line] = true
			c.mu.Unlock()
			return line, nil
		}
	}
	c.mu.Unlock()
	line, err := c.dial(ctx)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		line.Close()
		return nil, cserr.BadHandle
	}
	c.others[line] = true
	return line, nil
}

func (c *Client) giveBack(line *conn.Conn, whole bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return
	}
	if !whole || len(c.others) > maxIdle {
		delete(c.others, line)
		line.Close()
		return
	}
	c.others[line] = false
}

// Run hands events to handle, until ctx ends or the client is closed. They are valid during the call only.
func (c *Client) Run(ctx context.Context, handle func(event Answer) error) error {
	return call.Run(ctx, func(ctx context.Context, mode conn.Mode) error {
		err := c.main.Dispatch(ctx, mode, func(b []byte) error { return handle(Answer(b)) })
		return call.Failed(err, call.Reasons{call.NotRunning: "the service exited"}, "%s: wait for events", c.service.Name)
	})
}

// Connected reports, without waiting, whether the service is still there. It must not run concurrently with Close.
func (c *Client) Connected() bool { return c.main.Connected() }

// Fd is the socket of the main connection. It is valid until Close.
func (c *Client) Fd() int { return c.main.Fd() }

// Close ends the connections. Calls that wait return.
func (c *Client) Close() error {
	c.mu.Lock()
	c.closed = true
	for line := range c.others {
		line.Close()
	}
	clear(c.others)
	c.mu.Unlock()
	return call.Failed(c.main.Close(), nil, "%s: close", c.service.Name)
}
