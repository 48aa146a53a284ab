package kv

import (
	"context"
	"net"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ctxsync"
)

// Client uses the service on this node. Its methods may be called from any goroutine. After [ErrLost], the next call
// reconnects. No write is ever repeated.
type Client struct {
	life context.Context // has the values of Dial's context, and ends with Close
	end  context.CancelCauseFunc

	mu   ctxsync.Mutex // guards conn
	conn *component.Conn
}

// Dial connects to the service. ctx bounds only this call.
func Dial(ctx context.Context) (*Client, error) {
	c := &Client{}
	c.life, c.end = context.WithCancelCause(context.WithoutCancel(ctx))
	if _, err := c.connection(ctx); err != nil {
		c.end(err)
		return nil, err
	}
	return c, nil
}

// Close ends the client with its sessions and watches. Later calls return [net.ErrClosed].
func (c *Client) Close() error {
	c.end(net.ErrClosed)
	return nil
}

// dial opens a connection that ends with the client.
func (c *Client) dial(ctx context.Context, o component.Options) (*component.Conn, error) {
	dialing, cancel := context.WithCancelCause(c.life)
	defer cancel(nil)
	defer context.AfterFunc(ctx, func() { cancel(ctx.Err()) })()
	conn, err := component.Dial(dialing, Name, o)
	if err != nil {
		cancel(err)
		return nil, context.Cause(dialing)
	}
	go func() {
		_ = conn.Wait(c.life)
		_ = conn.Close()
	}()
	return conn, nil
}

// connection returns the one that requests share.
func (c *Client) connection(ctx context.Context) (_ *component.Conn, err error) {
	if err := c.mu.LockContext(ctx); err != nil {
		return nil, err
	}
	defer c.mu.Unlock()
	if c.conn == nil || c.conn.Err() != nil || c.life.Err() != nil {
		c.conn, err = c.dial(ctx, component.Options{})
	}
	return c.conn, err
}

// method is Change, Read or Ask of a connection.
type method func(*component.Conn, context.Context, []byte) ([]byte, error)

func (c *Client) call(ctx context.Context, send method, r *kvstore.Request) (kvstore.Response, error) {
	conn, err := c.connection(ctx)
	if err != nil {
		return kvstore.Response{}, err
	}
	return call(ctx, conn, send, r)
}

func call(ctx context.Context, conn *component.Conn, send method, r *kvstore.Request) (res kvstore.Response, err error) {
	if err := validate(r); err != nil {
		return res, err
	}
	message, err := send(conn, ctx, r.Encode())
	if err == nil {
		res, err = kvstore.DecodeResponse(message)
	}
	if err == nil {
		err = responseError(r, &res)
	}
	if err != nil {
		return kvstore.Response{}, err
	}
	return res, nil
}
