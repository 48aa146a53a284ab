package quorum

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node: none was there to connect
// to, or it ended.
var ErrNotRunning = conn.ErrNotRunning

// Flags of TrackStart.
const (
	TrackCurrent     = 1 // the present state, once
	TrackChanges     = 2 // the present state and every change
	TrackChangesOnly = 4 // every change from now on
)

// Type tells who decides about quorum.
type Type uint32

const (
	Free Type = 0 // nobody: always quorate
	Set  Type = 1 // a provider such as votequorum
)

// RingID names a configuration of the cluster.
// Its fields are NodeID, the representative, and Seq. Packages cpg, quorum and votequorum share this type.
type RingID = ipcmsg.RingID

// Callbacks of Run and Dispatch; those that are nil are skipped. Slices belong to
// the callback. A client gets either Notify, or Quorum and NodeList.
type Callbacks struct {
	// Notify gets quorum and members in one call.
	Notify func(quorate bool, ringSeq uint64, members []uint32)
	// Quorum gets quorum, and NodeList the members with those who came and went.
	// At a change of membership NodeList comes first.
	Quorum   func(quorate bool, ring RingID, members []uint32)
	NodeList func(ring RingID, members, joined, left []uint32)
}

// Options of Dial. The zero value is good for a client that only asks.
type Options struct {
	Callbacks Callbacks
	// Model chooses when callbacks of both kinds are there: 0 is Notify, 1 is
	// Quorum and NodeList.
	Model uint32
	Conn  *conn.Options // nil is right nearly always
}

// model is what the callbacks need.
func (o Options) model() uint32 {
	if o.Callbacks.Notify == nil && (o.Callbacks.Quorum != nil || o.Callbacks.NodeList != nil) {
		return ipcmsg.QuorumModelV1
	}
	return o.Model
}

// Client is a connection to the daemon of this node.
//
// Methods may be called from any goroutine, also from a callback.
type Client struct {
	tracking call.Sequence

	conn  *conn.Conn
	model uint32
	typ   Type
	calls Callbacks
}

// Dial connects to the daemon of this node. [ErrNotRunning]: there is none;
// [cserr.TryAgain]: it is starting; [cserr.Access]: it does not serve this user;
// [cserr.InvalidParam]: unknown model.
func Dial(ctx context.Context, o Options) (*Client, error) {
	if o.Model > ipcmsg.QuorumModelV1 {
		return nil, call.Failed(cserr.InvalidParam, call.Reasons{cserr.InvalidParam: "unknown model"}, "quorum: connect")
	}
	c, err := call.Dial(ctx, ipcmsg.IPCNameQuorum, o.Conn, nil)
	if err != nil {
		return nil, err
	}
	return New(ctx, c, o)
}

// New is Dial for a connection that exists already, which it closes on error.
func New(ctx context.Context, c *conn.Conn, o Options) (*Client, error) {
	request := ipcmsg.AppendRequest(nil, ipcmsg.QuorumReqGetType)
	model := o.model()
	if model != ipcmsg.QuorumModelV0 {
		request = ipcmsg.QuorumModelGetTypeRequest{Model: model}.Append(nil)
	}
	q := &Client{conn: c, model: model, calls: o.Callbacks}
	typ, err := q.value(ctx, request)
	if err != nil {
		c.Close()
		return nil, call.Failed(err, nil, "quorum: connect")
	}
	q.typ = Type(typ)
	return q, nil
}

func (q *Client) value(ctx context.Context, request []byte) (uint32, error) {
	r, err := call.Do(ctx, q.conn, request, ipcmsg.ParseQuorumValueResponse)
	if err != nil {
		return 0, err
	}
	return r.Value, r.Error.Err()
}

// Type tells who decides about quorum.
func (q *Client) Type() Type { return q.typ }

// Quorate tells whether this partition is quorate (quorum_getquorate).
func (q *Client) Quorate(ctx context.Context) (bool, error) {
	v, err := q.value(ctx, ipcmsg.AppendRequest(nil, ipcmsg.QuorumReqGetQuorate))
	return v != 0, call.Failed(err, nil, "quorum: get quorum state")
}

// TrackStart asks for events, which Run and Dispatch hand to the callbacks. The
// flags say which: [TrackChanges] is the usual one. [cserr.Exist]: it was called
// before; the present state comes all the same.
func (q *Client) TrackStart(ctx context.Context, flags uint32) error {
	err := q.tracking.Acquire(ctx, call.Sender(q.conn, ipcmsg.QuorumTrackStartRequest{TrackFlags: flags}.Append(nil)), q.stopTracking)
	return call.Failed(err, call.Reasons{cserr.Exist: "already tracking"}, "quorum: start tracking")
}

// TrackStop ends the events, even if ctx has ended; events under way still arrive.
func (q *Client) TrackStop(ctx context.Context) error {
	return call.Failed(q.tracking.Release(ctx, q.stopTracking), nil, "quorum: stop tracking")
}

func (q *Client) stopTracking(ctx context.Context) error {
	return call.Status(ctx, q.conn, ipcmsg.AppendRequest(nil, ipcmsg.QuorumReqTrackStop))
}

// Run calls back for events until ctx ends, whose error it then returns, or until
// Close, when it returns nil. [ErrNotRunning]: the daemon ended. One goroutine at
// a time may run or dispatch.
func (q *Client) Run(ctx context.Context) error { return call.Run(ctx, q.Dispatch) }

// Dispatch is Run for programs with a loop of their own: the mode says how many
// events it handles and whether it waits (quorum_dispatch).
func (q *Client) Dispatch(ctx context.Context, mode conn.Mode) error {
	return call.Failed(q.conn.Dispatch(ctx, mode, q.handle), call.Dispatching, "quorum: wait for events")
}

func (q *Client) handle(b []byte) error {
	h, err := ipcmsg.ParseResponseHeader(b)
	if err != nil {
		return call.Malformed(err)
	}
	switch {
	case q.model == ipcmsg.QuorumModelV0 && h.ID == ipcmsg.QuorumEventNotification:
		e, err := ipcmsg.ParseQuorumNotification(b)
		if err != nil {
			return call.Malformed(err)
		}
		if q.calls.Notify != nil {
			q.calls.Notify(e.Quorate, e.RingSeq, e.View)
		}
	case q.model == ipcmsg.QuorumModelV1 && h.ID == ipcmsg.QuorumEventV1Quorum:
		e, err := ipcmsg.ParseQuorumV1QuorumEvent(b)
		if err != nil {
			return call.Malformed(err)
		}
		if q.calls.Quorum != nil {
			q.calls.Quorum(e.Quorate, e.RingID, e.View)
		}
	case q.model == ipcmsg.QuorumModelV1 && h.ID == ipcmsg.QuorumEventV1NodeList:
		e, err := ipcmsg.ParseQuorumV1NodeListEvent(b)
		if err != nil {
			return call.Malformed(err)
		}
		if q.calls.NodeList != nil {
			q.calls.NodeList(e.RingID, e.Members, e.Joined, e.Left)
		}
	default:
		return call.UnknownEvent("quorum", h.ID)
	}
	return nil
}

// Fd returns the descriptor that polls readable when Dispatch has work.
func (q *Client) Fd() int { return q.conn.Fd() }

// Close ends the connection; waiting calls return.
func (q *Client) Close() error { return call.Failed(q.conn.Close(), nil, "quorum: close") }
