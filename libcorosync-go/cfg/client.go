package cfg

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node: none was there to connect
// to, or it ended.
var ErrNotRunning = conn.ErrNotRunning

// ShutdownFlags say how much the daemon asks before it stops.
type ShutdownFlags uint32

const (
	ShutdownRequest    ShutdownFlags = 0 // anybody may refuse
	ShutdownRegardless ShutdownFlags = 1 // ask, but stop anyway
	ShutdownImmediate  ShutdownFlags = 2 // do not ask
)

// Interface is a link in short form.
// Name holds the link number and address. Status is "OK", or one character per node.
type Interface = ipcmsg.CfgInterface

// MaxLinks is how many links a node can have.
const MaxLinks = ipcmsg.CfgLinksMax

// NodeStatus is a node as this daemon sees it.
// [ipcmsg.CfgNodeStatus] lists the fields. Links is indexed by link number. Error and Version describe the
// response and can be ignored. Remote and External are for indirectly connected nodes, which libknet does not support.
type NodeStatus = ipcmsg.CfgNodeStatus

// LinkStatus is a link to a node.
// Its fields are Enabled (configured), Connected, DynConnected (the address was learned, not configured),
// MTU (payload bytes per packet), Src and Dst.
type LinkStatus = ipcmsg.CfgLinkStatus

// Options of Dial. The zero value is good for a client that only asks and commands.
type Options struct {
	// Shutdown is asked, between TrackStart and TrackStop, whether the daemon
	// may stop; the answer is given with ReplyToShutdown. May be nil.
	Shutdown func(flags ShutdownFlags)
	Conn     *conn.Options // nil is right nearly always
}

// Client is a connection to the daemon of this node.
//
// Methods may be called from any goroutine, also from the callback.
type Client struct {
	tracking call.Sequence // guards tracked
	tracked  bool

	conn     *conn.Conn
	shutdown func(ShutdownFlags)
}

// Dial connects to the daemon of this node. [ErrNotRunning]: there is none;
// [cserr.TryAgain]: it is starting; [cserr.Access]: it does not serve this user.
func Dial(ctx context.Context, o Options) (*Client, error) {
	c, err := call.Dial(ctx, ipcmsg.IPCNameCfg, o.Conn, nil)
	if err != nil {
		return nil, err
	}
	return New(c, o), nil
}

// New is Dial for a connection that exists already.
func New(c *conn.Conn, o Options) *Client { return &Client{conn: c, shutdown: o.Shutdown} }

// status sends a request that is answered by a result code.
func (c *Client) status(ctx context.Context, request []byte, reasons call.Reasons, attempt string) error {
	return call.Failed(call.Status(ctx, c.conn, request), reasons, "cfg: %s", attempt)
}

// RingStatus lists the links of this node.
func (c *Client) RingStatus(ctx context.Context) ([]Interface, error) {
	r, err := call.Do(ctx, c.conn, ipcmsg.AppendRequest(nil, ipcmsg.CfgReqRingStatusGet), ipcmsg.ParseCfgRingStatusResponse)
	if err == nil {
		err = r.Error.Err()
	}
	if err != nil {
		return nil, call.Failed(err, nil, "cfg: get link status")
	}
	return r.Interfaces, nil
}

// RingReenable was the repair of a redundant ring; daemons of 3.x answer
// [cserr.NotSupported].
func (c *Client) RingReenable(ctx context.Context) error {
	return c.status(ctx, ipcmsg.AppendRequest(nil, ipcmsg.CfgReqRingReenable), nil, "re-enable rings")
}

// NodeStatus tells how this daemon sees a node and its links; 0 is no node here. An
// unknown node is [cserr.FailedOperation] with knet, and a status that is all
// zero otherwise.
func (c *Client) NodeStatus(ctx context.Context, node uint32) (NodeStatus, error) {
	request := ipcmsg.CfgNodeStatusRequest{NodeID: node, Version: ipcmsg.CfgNodeStatusV1}.Append(nil)
	s, err := call.Do(ctx, c.conn, request, ipcmsg.ParseCfgNodeStatus)
	if err == nil {
		err = s.Error.Err()
	}
	if err != nil {
		return NodeStatus{}, call.Failed(err, call.Reasons{cserr.FailedOperation: "no such node"}, "cfg: get status of node %d", node)
	}
	return s, nil
}

// KillNode ends the daemon of a node; the reason, at most 255 bytes
// ([cserr.NameTooLong]), goes to its log. A node that is no member is
// [cserr.NotExist].
func (c *Client) KillNode(ctx context.Context, node uint32, reason string) error {
	var err error = cserr.NameTooLong
	if len(reason) < ipcmsg.CfgReasonMax {
		err = call.Status(ctx, c.conn, ipcmsg.CfgKillNodeRequest{NodeID: node, Reason: []byte(reason)}.Append(nil))
	}
	return call.Failed(err, call.Reasons{
		cserr.NameTooLong: fmt.Sprintf("the reason is too long; the limit is %d bytes", ipcmsg.CfgReasonMax-1), cserr.NotExist: "not a cluster member",
	}, "cfg: kill node %d", node)
}

// TryShutdown stops the local daemon. [cserr.Busy]: a tracker refused, or did
// not answer in time; [cserr.Exist]: another request is under way.
func (c *Client) TryShutdown(ctx context.Context, flags ShutdownFlags) error {
	return c.status(ctx, ipcmsg.CfgWordRequest{ID: ipcmsg.CfgReqTryShutdown, Value: uint32(flags)}.Append(nil), call.Reasons{
		cserr.Busy: "a client vetoed the shutdown or did not respond in time", cserr.Exist: "another shutdown request is in progress",
	}, "shut down")
}

// ReplyToShutdown answers the question of the callback. Like the C library it
// does not report that nothing was asked ([cserr.Access]).
func (c *Client) ReplyToShutdown(ctx context.Context, yes bool) error {
	value := uint32(0)
	if yes {
		value = 1
	}
	request := ipcmsg.CfgWordRequest{ID: ipcmsg.CfgReqReplyToShutdown, Value: value}.Append(nil)
	_, err := call.Do(ctx, c.conn, request, ipcmsg.ParseResponseHeader)
	return call.Failed(err, nil, "cfg: reply to shutdown request")
}

// NodeAddrs returns the addresses of a node, one per link; 0 is the local node.
// An unknown node is [cserr.NotExist].
func (c *Client) NodeAddrs(ctx context.Context, node uint32) ([]netip.Addr, error) {
	request := ipcmsg.CfgWordRequest{ID: ipcmsg.CfgReqGetNodeAddrs, Value: node}.Append(nil)
	r, err := call.Do(ctx, c.conn, request, ipcmsg.ParseCfgNodeAddrsResponse)
	if err == nil {
		err = r.Error.Err()
	}
	return r.Addrs, call.Failed(err, call.Reasons{cserr.NotExist: "no such node"}, "cfg: get addresses of node %d", node)
}

// LocalNode returns the id of the local node.
func (c *Client) LocalNode(ctx context.Context) (uint32, error) {
	r, err := call.Do(ctx, c.conn, ipcmsg.AppendRequest(nil, ipcmsg.CfgReqLocalGet), ipcmsg.ParseCfgLocalGetResponse)
	if err == nil {
		err = r.Error.Err()
	}
	return r.NodeID, call.Failed(err, nil, "cfg: get local node ID")
}

// Reload makes all nodes read their configuration again and returns the result
// of the local one; [cserr.InvalidParam] is a bad file.
func (c *Client) Reload(ctx context.Context) error {
	return c.status(ctx, ipcmsg.AppendRequest(nil, ipcmsg.CfgReqReloadConfig),
		call.Reasons{cserr.InvalidParam: "corosync.conf has errors, see the daemon's log"}, "reload corosync.conf")
}

// ReopenLogFiles makes the local daemon open its log files again.
func (c *Client) ReopenLogFiles(ctx context.Context) error {
	return c.status(ctx, ipcmsg.AppendRequest(nil, ipcmsg.CfgReqReopenLogFiles), nil, "reopen log files")
}

// TrackStart has the daemon call Shutdown of [Options], through Run or Dispatch,
// before it stops. The flags have no effect. Repeating it is harmless.
func (c *Client) TrackStart(ctx context.Context, flags uint8) error {
	var before bool
	err := c.tracking.Acquire(ctx, func(ctx context.Context) error {
		err := call.Status(ctx, c.conn, ipcmsg.CfgTrackStartRequest{TrackFlags: flags}.Append(nil))
		before, c.tracked = c.tracked, c.tracked || err == nil
		return err
	}, func(ctx context.Context) error {
		if before {
			return nil
		}
		return c.stopTracking(ctx)
	})
	return call.Failed(err, nil, "cfg: track shutdown requests")
}

// TrackStop ends that, even if ctx has ended.
func (c *Client) TrackStop(ctx context.Context) error {
	return call.Failed(c.tracking.Release(ctx, c.stopTracking), nil, "cfg: stop tracking shutdown requests")
}

func (c *Client) stopTracking(ctx context.Context) error {
	c.tracked = false
	return call.Status(ctx, c.conn, ipcmsg.AppendRequest(nil, ipcmsg.CfgReqTrackStop))
}

// Run calls back for events until ctx ends, whose error it then returns, or until
// Close, when it returns nil. [ErrNotRunning]: the daemon ended. One goroutine at
// a time may run or dispatch.
func (c *Client) Run(ctx context.Context) error { return call.Run(ctx, c.Dispatch) }

// Dispatch is Run for programs with a loop of their own: the mode says how many
// events it handles and whether it waits (corosync_cfg_dispatch).
func (c *Client) Dispatch(ctx context.Context, mode conn.Mode) error {
	return call.Failed(c.conn.Dispatch(ctx, mode, c.handle), call.Dispatching, "cfg: wait for events")
}

func (c *Client) handle(b []byte) error {
	h, err := ipcmsg.ParseResponseHeader(b)
	if err != nil {
		return call.Malformed(err)
	}
	if h.ID != ipcmsg.CfgEventTestShutdown {
		return call.UnknownEvent("cfg", h.ID)
	}
	e, err := ipcmsg.ParseCfgTestShutdownEvent(b)
	if err != nil {
		return call.Malformed(err)
	}
	if c.shutdown != nil {
		c.shutdown(ShutdownFlags(e.Flags))
	}
	return nil
}

// Fd returns the descriptor that polls readable when Dispatch has work.
func (c *Client) Fd() int { return c.conn.Fd() }

// Close ends the connection.
func (c *Client) Close() error { return call.Failed(c.conn.Close(), nil, "cfg: close") }
