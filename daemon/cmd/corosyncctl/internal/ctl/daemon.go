package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// queryTimeout bounds a request that involves only the local daemon. The daemon itself bounds transactions.
	queryTimeout = time.Minute
	manualChange = "or edit corosync.conf on every node and run 'corosync-cfgtool -R'"
)

var (
	errNotRoot    = fail(api.Refused, "permission denied: only root may use this command")
	errNotRunning = errors.New("corosync is not running on this node; start it with 'systemctl start corosync', " +
		"or set the node up with 'corosyncctl init' or 'corosyncctl join'")
	errUpstream = fail(api.Refused, "the running daemon is the upstream C corosync or an early release, which has no "+
		"configuration transactions; restart it with this release, "+manualChange)
	errOldRelease = fail(api.Refused, "the running daemon is an older release, which has no configuration transactions; "+
		"upgrade it with 'corosync-cfgtool --replace', "+manualChange)
)

// callDaemon sends one request on a connection of its own, because the daemon may restart between two.
func callDaemon(ctx context.Context, r api.Request) (res api.Response, err error) {
	if r.Op != api.OpChange && r.Op != api.OpRotate && r.Op != api.OpRetire && r.Op != api.OpWitness {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, queryTimeout)
		defer cancel()
	}
	host.Await(ctx, busyTimeout, func() bool {
		res, err = exchange(ctx, r)
		return err == nil || conn.Code(err) != cserr.TryAgain
	})
	if outcomeOf(err) == failed {
		err = explain(ctx, err)
	}
	return res, err
}

func dial(ctx context.Context, service string) (*conn.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return conn.Dial(ctx, service, &conn.Options{Protocol: conn.QB})
}

func exchange(ctx context.Context, r api.Request) (res api.Response, err error) {
	body, err := json.Marshal(r)
	if err != nil {
		return res, err
	}
	c, err := dial(ctx, ipcmsg.IPCNameView)
	if err != nil {
		return res, err
	}
	defer func() { _ = c.Close() }()
	header := ipcmsg.RequestHeader{ID: ipcmsg.ViewReqConfig, Size: int32(ipcmsg.RequestHeaderSize + len(body))}
	reply, err := c.Request(ctx, nil, header.Append(nil), body)
	if err != nil {
		if (r.Op == api.OpChange || r.Op == api.OpRotate) && !r.DryRun && (ctx.Err() != nil || conn.NotRunning(err)) {
			err = fail(api.Uncertain, "the command, or the daemon that coordinated the change, was stopped; "+uncertainAdvice)
		}
		return res, err
	}
	h, err := ipcmsg.ParseResponseHeader(reply)
	if err == nil {
		err = h.Error.Err()
	}
	if err == nil {
		err = json.Unmarshal(reply[ipcmsg.ResponseHeaderSize:], &res)
	}
	return res, err
}

func explain(ctx context.Context, err error) error {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("the local daemon has not responded for %v", queryTimeout)
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case conn.Code(err) == cserr.Access:
		return errNotRoot
	case conn.Code(err) == cserr.TryAgain:
		return fail(api.Busy, "the local daemon is starting, or the membership keeps changing; see 'corosyncctl status'")
	case errors.Is(err, cserr.InvalidParam):
		return errOldRelease
	case !conn.NotRunning(err):
		return fmt.Errorf("query the local daemon: %w", err)
	}
	c, err := dial(ctx, "cfg")
	if err != nil {
		return errNotRunning
	}
	_ = c.Close()
	return errUpstream
}

// query is a request that must succeed.
func (s *session) query(ctx context.Context, r api.Request) (res api.Response, err error) {
	err = s.whileBusy(ctx, func() error {
		if res, err = s.call(ctx, r); err != nil {
			return err
		}
		return responseError(res)
	})
	return res, err
}

func (s *session) state(ctx context.Context) (*api.State, error) {
	res, err := s.query(ctx, api.Request{Op: api.OpState})
	return res.State, err
}

// awaitState waits for a condition on the local daemon's state. late is the error after the timeout.
func (s *session) awaitState(ctx context.Context, timeout time.Duration, late error, holds func(*api.State) bool) (err error) {
	done := host.Await(ctx, timeout, func() bool {
		var state *api.State
		state, err = s.state(ctx)
		return err != nil || holds(state)
	})
	switch {
	case done:
		return err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	}
	return late
}

func isMember(state *api.State, id uint32) bool {
	return slices.ContainsFunc(state.Nodes, func(n api.Node) bool { return n.ID == id && n.Member })
}

// absentNodes names the listed nodes that are not members.
func absentNodes(state *api.State) (names []string) {
	for _, n := range state.Nodes {
		if !n.Member {
			names = append(names, cmp.Or(n.Name, fmt.Sprint("node ", n.ID)))
		}
	}
	return names
}

func hasPeers(state *api.State) bool {
	return slices.ContainsFunc(state.Nodes, func(n api.Node) bool { return n.ID != state.NodeID && n.Member })
}
