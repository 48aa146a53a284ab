package call

import (
	"context"
	"errors"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Status sends a request whose response is a header only, and returns its
// error.
func Status(ctx context.Context, c *conn.Conn, request []byte) error {
	h, err := Do(ctx, c, request, ipcmsg.ParseResponseHeader)
	if err != nil {
		return err
	}
	return h.Error.Err()
}

// Sender returns a function that calls [Status] with a request, for [Release] and [Sequence].
func Sender(c *conn.Conn, request []byte) func(context.Context) error {
	return func(ctx context.Context) error { return Status(ctx, c, request) }
}

// Do sends a request and parses the response. The error field of the response
// is left to the caller. A response that cannot be parsed is
// [cserr.Library].
func Do[T any](ctx context.Context, c *conn.Conn, request []byte, parse func([]byte) (T, error)) (T, error) {
	var none T
	reply, err := c.Request(ctx, nil, request)
	if err != nil {
		return none, err
	}
	v, err := parse(reply)
	if err != nil {
		return none, Malformed(err)
	}
	return v, nil
}

// Malformed marks err, from the parser of a response or event, as
// [cserr.Library].
func Malformed(err error) error {
	return fmt.Errorf("%w: malformed message: %w", cserr.Library, err)
}

// UnknownEvent is the error of dispatch for an event that its service does not
// have, as C libraries report it.
func UnknownEvent(service string, id int32) error {
	return fmt.Errorf("%w: unknown %s event %d", cserr.Library, service, id)
}

// Run dispatches until ctx ends, whose error it then returns, or until the connection is closed, when it returns nil.
func Run(ctx context.Context, dispatch func(context.Context, conn.Mode) error) error {
	err := dispatch(ctx, conn.Blocking)
	if errors.Is(err, cserr.BadHandle) {
		return nil
	}
	return err
}

// Dial connects to a service.
func Dial(ctx context.Context, service string, o *conn.Options, reasons Reasons) (*conn.Conn, error) {
	c, err := conn.Dial(ctx, service, o)
	if err != nil {
		return nil, Failed(err, connecting(reasons), "%s: connect", service)
	}
	return c, nil
}
