package kv

import (
	"context"
	"errors"
	"iter"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
)

const (
	// pollInterval is how often an idle watch or session asks the local service, to notice a loss of quorum. That also
	// keeps the revision recent from which a watch resumes.
	pollInterval = time.Second
	// retryInterval is the pause between the connection attempts of a watch.
	retryInterval = 250 * time.Millisecond
)

var errStopped = errors.New("the caller has stopped the iteration")

// Watch yields each change to the selected keys after a revision, once and in order. Take the revision from
// [Client.List], from [Client.Status], or from the last change that was processed.
//
// It waits while the node has no quorum or the service is down, and then resumes. It ends with one error: [ErrGap] if
// changes can no longer be delivered, that of ctx, or a refusal. Each watch has its own connection.
func (c *Client) Watch(ctx context.Context, sel Selector, after uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		history := kvstore.Request{Op: kvstore.History, Selector: sel, Revision: after}
		each := func(e Entry) bool { return yield(e, nil) }
		err := c.follow(ctx, &history, each)
		for isOutage(err) {
			select {
			case <-time.After(retryInterval):
				err = c.follow(ctx, &history, each)
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		if !errors.Is(err, errStopped) {
			yield(Entry{}, err)
		}
	}
}

func isOutage(err error) bool {
	return errors.Is(err, ErrLost) || errors.Is(err, ErrNotRunning) || errors.Is(err, ErrNoQuorum) ||
		errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.ECONNRESET) // in the handshake
}

// follow watches through one connection, until there is an error.
func (c *Client) follow(ctx context.Context, history *kvstore.Request, each func(Entry) bool) error {
	changed := make(chan []byte, 1)
	conn, err := c.dial(ctx, component.Options{Event: func(notification []byte) {
		select {
		case <-changed: // two merge into an empty one
			notification = nil
		default:
		}
		changed <- notification
	}})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if _, err := call(ctx, conn, (*component.Conn).Change, &kvstore.Request{Op: kvstore.Watch, Selector: history.Selector}); err != nil {
		return err
	}
	var notification []byte
	for poll := time.Tick(pollInterval); ; {
		if pushed, malformed := kvstore.DecodeResponse(notification); malformed == nil {
			err = deliver(history, pushed.Entries, each)
		} else {
			err = readHistory(ctx, conn, history, each)
		}
		if notification = nil; err != nil {
			return err
		}
		select {
		case notification = <-changed:
		case <-poll:
		case <-conn.Done():
		case <-ctx.Done():
		}
	}
}

// readHistory visits the changes after r.Revision, and advances that to the present.
func readHistory(ctx context.Context, conn *component.Conn, r *kvstore.Request, each func(Entry) bool) error {
	for {
		page, err := call(ctx, conn, (*component.Conn).Ask, r)
		if err == nil {
			err = deliver(r, page.Entries, each)
		}
		if err != nil {
			return err
		}
		if !page.More {
			r.Revision, r.Digest = page.Revision, page.Digest
			return nil
		}
	}
}

// deliver visits those of the changes that follow r.Revision, and advances that.
func deliver(r *kvstore.Request, changes []kvstore.Entry, each func(Entry) bool) error {
	for _, e := range changes {
		if e.Revision <= r.Revision {
			continue
		}
		if r.Revision, r.Digest = e.Revision, e.Digest; !each(newEntry(&e)) {
			return errStopped
		}
	}
	return nil
}
