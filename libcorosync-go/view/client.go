package view

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node, or one that has no such service.
var ErrNotRunning = conn.ErrNotRunning

// View is what a node has answered.
type View = ipcmsg.View

// Change is a ring that was formed.
type Change = ipcmsg.ViewChange

// Client is a connection to the daemon of this node. One question at a time may be asked.
type Client struct{ conn *conn.Conn }

// Dial connects to the daemon of this node.
func Dial(ctx context.Context, o *conn.Options) (*Client, error) {
	c, err := call.Dial(ctx, ipcmsg.IPCNameView, o, nil)
	if err != nil {
		return nil, err
	}
	return &Client{c}, nil
}

const (
	// silence is how long a daemon of an early release may be silent before the others count as silent too. Present ones say when
	// the last answer has come.
	silence = 400 * time.Millisecond
	visit   = 10 * time.Millisecond // more for each member
	// busyPause is the wait before a question is repeated while the membership is changing.
	busyPause = 10 * time.Millisecond
)

// Ask asks all nodes for keys of both maps. Patterns are those of a shell: "stats.srp.*". It returns when all
// members of the ring have answered, or when the rest is silent. The answers are in the order of the node ids.
//
// While the ring stands still only the node that was asked answers, and says so: see [View].Alone.
func (c *Client) Ask(ctx context.Context, patterns ...string) ([]View, error) {
	request := ipcmsg.ViewAskRequest{Patterns: strings.Join(patterns, "\n") + "\n" + ipcmsg.ViewShort}.Append(nil)
	for {
		// What is left of a question that was given up.
		if err := c.conn.Dispatch(ctx, conn.All, func([]byte) error { return nil }); err != nil {
			return nil, call.Failed(err, call.Dispatching, "view: query")
		}
		r, err := call.Do(ctx, c.conn, request, ipcmsg.ParseViewAskResponse)
		if err == nil {
			err = r.Error.Err()
		}
		var answers []View
		if err == nil {
			answers, err = c.collect(ctx, r.Node)
		}
		if err == nil {
			slices.SortFunc(answers, func(a, b View) int { return cmp.Compare(a.Node, b.Node) })
			return answers, nil
		}
		if !errors.Is(err, cserr.TryAgain) {
			return nil, call.Failed(err, call.Reasons{
				cserr.InvalidParam: "malformed pattern",
				cserr.TooBig:       fmt.Sprintf("the query exceeds the limit of %d patterns for read-only clients", ipcmsg.MaxReadOnlyPatterns),
			}, "view: query")
		}
		if call.Pause(ctx, busyPause) != nil {
			return nil, call.Failed(err, nil, "view: query")
		}
	}
}

// collect takes the answers to a question. They begin with that of this node, unless its daemon is of an early release.
func (c *Client) collect(ctx context.Context, here uint32) (answers []View, err error) {
	wait, cancel := context.WithCancel(ctx)
	defer cancel()
	var quiet *time.Timer // runs once this node has answered, and said how many there are
	defer func() {
		if quiet != nil {
			quiet.Stop()
		}
	}()
	var own *ipcmsg.ViewAnswer
	ended := false
	for !ended && (own == nil || own.Parts != nil || len(answers) < len(own.Members)) {
		err := c.conn.Dispatch(wait, conn.One, func(b []byte) error {
			h, err := ipcmsg.ParseResponseHeader(b)
			if err != nil {
				return call.Malformed(err)
			}
			if h.ID == ipcmsg.ViewEventEnd {
				if ended = own != nil; ended && h.Error == cserr.Timeout {
					answers[0].Alone = true
				} else if ended {
					return h.Error.Err()
				}
				return nil
			}
			v, err := ipcmsg.ParseViewAnswer(b, own)
			if errors.Is(err, ipcmsg.ErrViewOwn) {
				return nil // the rest of a question that was given up
			}
			if err != nil {
				return call.Malformed(err)
			}
			if v.Node == here && own == nil {
				if own = &v; v.Parts != nil {
					answers = nil // they belong to an earlier question
				}
				quiet = time.AfterFunc(patience(own), cancel)
			}
			if !slices.ContainsFunc(answers, func(o View) bool { return o.Node == v.Node }) {
				answers = append(answers, v.View)
			}
			if quiet != nil {
				quiet.Reset(patience(own))
			}
			return nil
		})
		if err != nil && wait.Err() != nil && ctx.Err() == nil {
			break
		}
		if err != nil {
			return nil, err
		}
	}
	return answers, nil
}

func patience(own *ipcmsg.ViewAnswer) time.Duration {
	return silence + time.Duration(len(own.Members))*visit
}

// Close ends the connection.
func (c *Client) Close() error { return call.Failed(c.conn.Close(), nil, "view: close") }
