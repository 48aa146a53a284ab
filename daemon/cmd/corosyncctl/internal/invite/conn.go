package invite

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net"
	"time"
)

const (
	// handshakeTimeout bounds the connection setup, and each write.
	handshakeTimeout = 20 * time.Second
	maxMessageBytes  = 4 << 20
)

// keepAlive detects a peer that has lost power or its network in 25 s.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: 5 * time.Second, Count: 4}

// Conn is an authenticated connection that carries one JSON message per line.
type Conn struct {
	conn  net.Conn
	lines chan []byte
	alive context.Context
	end   context.CancelCauseFunc
}

func newConn(conn net.Conn) *Conn {
	_ = conn.SetDeadline(time.Time{})
	c := &Conn{conn: conn, lines: make(chan []byte)}
	c.alive, c.end = context.WithCancelCause(context.Background())
	go c.read()
	return c
}

// read runs until either side closes the connection.
func (c *Conn) read() {
	in := bufio.NewScanner(c.conn)
	in.Buffer(nil, maxMessageBytes)
	for in.Scan() {
		select {
		case c.lines <- []byte(in.Text()):
		case <-c.alive.Done():
		}
	}
	c.end(cmp.Or(in.Err(), io.EOF))
}

// Send writes a message.
func (c *Conn) Send(message any) error {
	_ = c.conn.SetWriteDeadline(time.Now().Add(handshakeTimeout))
	return json.NewEncoder(c.conn).Encode(message)
}

// Receive reads the next message. The connection remains usable if ctx ends first.
func (c *Conn) Receive(ctx context.Context, message any) error {
	select {
	case line := <-c.lines:
		return json.Unmarshal(line, message)
	case <-c.alive.Done():
		return c.Err()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Err returns why the connection has ended, or nil.
func (c *Conn) Err() error { return context.Cause(c.alive) }

// Close ends the connection.
func (c *Conn) Close() {
	c.end(net.ErrClosed)
	_ = c.conn.Close()
}
