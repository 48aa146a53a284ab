package cpg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ctxsync"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// NameMax is the longest group name in bytes. Names are binary: any bytes, and
// the length counts.
const NameMax = ipcmsg.CPGNameMax

// MaxAtomic is the longest message in bytes that travels in one piece
// (cpg_max_atomic_msgsize_get).
const MaxAtomic = ipcmsg.CPGMaxAtomicMessage

// ErrNotRunning says that no daemon serves this node: none was there to connect
// to, or it ended.
var ErrNotRunning = conn.ErrNotRunning

// Guarantee of a multicast. All give agreed order, and [Safe] adds safe delivery: see [Client.SendSafe].
type Guarantee uint32

const (
	Unordered Guarantee = iota
	FIFO
	Agreed
	Safe
)

// Reasons in an [Address].
const (
	ReasonUndefined = iota // in lists of members
	ReasonJoin             // the process joined the group
	ReasonLeave            // it left the group
	ReasonNodeDown         // its node left the cluster
	ReasonNodeUp           // its node came, with the process in the group already
	ReasonProcDown         // it ended, or closed its connection
)

// DeliverInitialTotemConf in [Options] asks for one TotemConfchg after the join.
const DeliverInitialTotemConf = 1

// DeliverEarly in [Options] is for a client with Callbacks.Safe that has work to do before a message is safe. Without it, the
// daemon saves a wake-up, and Deliver may be called only just before Safe.
const DeliverEarly = ipcmsg.CPGFlagDeliverEarly

// Address is a member: a process on a node. Reason says why it joined or left.
// Its fields are NodeID, PID and Reason, such as [ReasonJoin].
type Address = ipcmsg.CPGAddress

// RingID names a configuration of the ring.
// Its fields are NodeID, the representative, and Seq. Packages cpg, quorum and votequorum share this type.
type RingID = ipcmsg.RingID

// Callbacks of Dispatch; those that are nil are skipped. Group names and
// payloads are valid during the call only; address lists belong to the callback.
type Callbacks struct {
	// Deliver gets the messages of the group, the own ones too.
	Deliver func(group []byte, node, pid uint32, payload []byte)
	// Confchg gets every change of the group.
	Confchg func(group []byte, members, left, joined []Address)
	// TotemConfchg gets every configuration of the ring.
	TotemConfchg func(ring RingID, members []uint32)
	// Safe says that all nodes have the messages up to a place, see [Client.Place]. A node that is cut off after that has no
	// message that the others lack. Only our daemon tells it.
	Safe func(place uint64)
	// Transitional reports that the ring has ended, and which nodes continue together into the next one. Safe messages that
	// are delivered between this call and the next TotemConfchg are on these nodes, but others may lack them. The C daemon
	// never reports it.
	Transitional func(next RingID, members []uint32)
}

// Options of Dial. The zero value is good for a client that only asks.
type Options struct {
	Callbacks Callbacks
	Flags     uint32 // DeliverInitialTotemConf, DeliverEarly
	// PID names this member among those of its node; 0 is the id of the process.
	// Two members in one process need one each.
	PID  uint32
	Conn *conn.Options // nil is right nearly always
}

// Client is a connection to the daemon of this node. It can be in one group at
// a time. After Leave it should be closed, since the C daemon never lets it
// join again.
//
// Methods may be called from any goroutine, also from a callback.
type Client struct {
	membership call.Sequence // Join and Leave

	conn  *conn.Conn
	calls Callbacks
	flags uint32
	pid   uint32

	joined atomic.Bool

	tells bool   // the daemon tells what is safe; owned by the dispatcher, like place
	place uint64 // of the last message

	mu    ctxsync.Mutex // one multicast at a time; guards the next two
	head  [ipcmsg.CPGPartialMcastRequestSize]byte
	parts [8][]byte

	assemblies map[sender][]byte // owned by the dispatcher
}

// sender names the origin of a long message under reassembly.
type sender struct{ node, pid uint32 }

// reasons are what result codes mean for groups.
var reasons = call.Reasons{
	cserr.TryAgain:    "blocked by flow control or a membership change; try again",
	cserr.Exist:       "already joined, here or by another member with the same process id",
	cserr.NotExist:    "not joined",
	cserr.NameTooLong: fmt.Sprintf("the name has more than %d bytes", NameMax),
	cserr.Interrupt:   "the membership changed before all fragments were sent",
	cserr.NoResources: fmt.Sprintf("the group has reached its limit of %d members", ipcmsg.CPGMembersMax),
	cserr.TooBig:      fmt.Sprintf("too long; the limit is %d MiB with headers for a zero-copy buffer, and otherwise 4 GiB", ipcmsg.MaxMessageSize>>20),
}

// Dial connects to the daemon of this node. [ErrNotRunning]: there is none;
// [cserr.TryAgain]: it is starting; [cserr.Access]: it does not serve this user.
func Dial(ctx context.Context, o Options) (*Client, error) {
	if o.Flags&^(DeliverInitialTotemConf|DeliverEarly) != 0 {
		return nil, call.Failed(cserr.InvalidParam, call.Reasons{cserr.InvalidParam: "unknown flag"}, "cpg: connect")
	}
	c, err := call.Dial(ctx, ipcmsg.IPCNameCpg, o.Conn, nil)
	if err != nil {
		return nil, err
	}
	return New(c, o), nil
}

// New is Dial for a connection that exists already.
func New(c *conn.Conn, o Options) *Client {
	pid := o.PID
	if pid == 0 {
		pid = uint32(os.Getpid())
	}
	if o.Callbacks.Safe != nil {
		o.Flags |= ipcmsg.CPGFlagTellSafe
	}
	if o.Callbacks.Transitional != nil {
		o.Flags |= ipcmsg.CPGFlagTellTransitional
	}
	return &Client{conn: c, calls: o.Callbacks, flags: o.Flags, pid: pid, assemblies: make(map[sender][]byte)}
}

// busyPause is the wait before a request is repeated that the daemon could not
// take at that moment. The C library repeats at once, for ever.
const busyPause = time.Millisecond

// whileBusy repeats a request as long as the daemon answers Busy.
func (c *Client) whileBusy(ctx context.Context, request []byte) error {
	for {
		err := call.Status(ctx, c.conn, request)
		if !errors.Is(err, cserr.Busy) {
			return err
		}
		if err := call.Pause(ctx, busyPause); err != nil {
			return err
		}
	}
}

// Join joins a group, whose name has at most [NameMax] bytes
// ([cserr.NameTooLong]). It returns when the daemon has told the cluster; the
// Confchg that lists this member follows. [cserr.Exist]: already joined here, or
// by another connection under the same pid; [cserr.TryAgain]: a leave is under
// way, or the membership is changing. A join that completes after ctx has ended
// is undone.
func (c *Client) Join(ctx context.Context, group []byte) error {
	var err error = cserr.NameTooLong
	if len(group) <= NameMax {
		request := ipcmsg.CPGJoinRequest{Group: group, PID: c.pid, Flags: c.flags}.Append(nil)
		err = c.membership.Acquire(ctx, func(ctx context.Context) error {
			err := c.whileBusy(ctx, request)
			if err == nil {
				c.joined.Store(true)
			}
			return err
		}, c.leaving(group))
	}
	return call.Failed(err, reasons, "cpg: join %q", group)
}

// Leave leaves the group, even if ctx has ended. It waits while the membership is
// changing. [cserr.NotExist]: not joined.
func (c *Client) Leave(ctx context.Context, group []byte) error {
	var err error = cserr.NameTooLong
	if len(group) <= NameMax {
		err = c.membership.Release(ctx, c.leaving(group))
	}
	return call.Failed(err, reasons, "cpg: leave %q", group)
}

// leaving returns the function that leaves a group. It does not refer to group.
func (c *Client) leaving(group []byte) func(context.Context) error {
	request := ipcmsg.CPGLeaveRequest{Group: group, PID: c.pid}.Append(nil)
	return func(ctx context.Context) error {
		err := c.whileBusy(ctx, request)
		if err == nil {
			c.joined.Store(false)
		}
		return err
	}
}

// Send sends a message, given in parts, to the group that was joined. Every
// member gets it, the sender too, and all members get all messages in the same
// order. Send waits while flow control or a change of the membership holds the
// message back, and returns when the daemon has it. [cserr.NotExist]: not joined.
func (c *Client) Send(ctx context.Context, payload ...[]byte) error {
	return c.send(ctx, Agreed, payload)
}

// SendSafe is Send with safe delivery: a member delivers the message only when all nodes of the ring have it, or else after
// [Callbacks.Transitional]. Messages that follow it in the total order wait for it. Like Send, it returns when the local
// daemon has the message. The C daemon gives agreed order only.
func (c *Client) SendSafe(ctx context.Context, payload ...[]byte) error {
	return c.send(ctx, Safe, payload)
}

func (c *Client) send(ctx context.Context, g Guarantee, payload [][]byte) error {
	if !c.joined.Load() {
		return call.Failed(cserr.NotExist, reasons, "cpg: send")
	}
	for {
		err := c.mcast(ctx, g, payload)
		if errors.Is(err, syscall.EAGAIN) || errors.Is(err, cserr.TryAgain) || errors.Is(err, cserr.Interrupt) {
			// Interrupt: the membership changed between the pieces of a long message. Receivers drop those that they have.
			if err = call.Pause(ctx, busyPause); err == nil {
				continue
			}
		}
		return call.Failed(err, reasons, "cpg: send")
	}
}

// Mcast is Send for callers that do not want to wait (cpg_mcast_joined).
// [cserr.TryAgain]: flow control or a change of the membership forbids it now,
// and nothing was sent. Without a group the message is lost without an error.
//
// A message longer than [MaxAtomic] is sent in pieces, each of them confirmed.
// So it waits, and can fail with [cserr.Interrupt] when the membership changed
// in between, or [cserr.NotExist] without a group.
func (c *Client) Mcast(ctx context.Context, g Guarantee, payload ...[]byte) error {
	if err := c.mcast(ctx, g, payload); err != nil {
		return call.Failed(err, reasons, "cpg: send")
	}
	return nil
}

func (c *Client) mcast(ctx context.Context, g Guarantee, payload [][]byte) error {
	total := 0
	for _, p := range payload {
		total += len(p)
	}
	if err := c.mu.LockContext(ctx); err != nil {
		return err
	}
	defer c.mu.Unlock()
	if total > MaxAtomic {
		return c.mcastPieces(ctx, g, total, payload)
	}
	head := ipcmsg.AppendCPGMcastHead(c.head[:0], uint32(g), total)
	iov := append(append(c.parts[:0], head), payload...)
	err := c.conn.SendContext(ctx, conn.Multicast, iov...)
	clear(iov)
	return err
}

// A piece that is refused is repeated so often, with this wait in between.
const (
	pieceRetries = 100
	piecePause   = 10 * time.Millisecond
)

// mcastPieces sends a long message. Pieces never span two parts of the payload.
// Called with mu held.
func (c *Client) mcastPieces(ctx context.Context, g Guarantee, total int, payload [][]byte) error {
	if uint64(total) > 1<<32-1 {
		return cserr.TooBig
	}
	sent := 0
	for _, part := range payload {
		for len(part) > 0 {
			piece := part[:min(len(part), MaxAtomic)]
			part = part[len(piece):]
			kind := uint32(ipcmsg.CPGPartialContinued)
			switch {
			case sent == 0:
				kind = ipcmsg.CPGPartialFirst
			case sent+len(piece) == total:
				kind = ipcmsg.CPGPartialLast
			}
			r := ipcmsg.CPGPartialMcastRequest{Guarantee: uint32(g), TotalLen: uint32(total), Type: kind, Payload: piece}
			if err := c.sendPiece(ctx, r); err != nil {
				return err
			}
			sent += len(piece)
		}
	}
	return nil
}

func (c *Client) sendPiece(ctx context.Context, r ipcmsg.CPGPartialMcastRequest) error {
	head := r.AppendHead(c.head[:0])
	for try := 0; ; try++ {
		reply, err := c.conn.RequestBulk(ctx, nil, head, r.Payload)
		if err == nil {
			h, err := ipcmsg.ParseResponseHeader(reply)
			if err != nil {
				return call.Malformed(err)
			}
			return h.Error.Err()
		}
		if cserr.From(err) != cserr.TryAgain || try == pieceRetries {
			return err
		}
		if err := call.Pause(ctx, piecePause); err != nil {
			return err
		}
	}
}

// Buffer is memory for messages (cpg_zcb_alloc). It is ordinary memory, and has
// no advantage over any other: it exists for programs that come from C.
type Buffer []byte

// Alloc returns a buffer of n bytes.
func (c *Client) Alloc(n int) Buffer { return make(Buffer, n) }

// McastBuffer sends the first n bytes of a buffer. More than 1 MiB is
// [cserr.TooBig].
func (c *Client) McastBuffer(ctx context.Context, g Guarantee, b Buffer, n int) error {
	switch {
	case n > ipcmsg.MaxMessageSize:
		return call.Failed(cserr.TooBig, reasons, "cpg: send")
	case n < 0 || n > len(b):
		return call.Failed(cserr.InvalidParam, reasons, "cpg: send")
	}
	return c.Mcast(ctx, g, b[:n])
}

// Members returns the members of any group; none if it does not exist.
func (c *Client) Members(ctx context.Context, group []byte) ([]Address, error) {
	if len(group) > NameMax {
		return nil, call.Failed(cserr.NameTooLong, reasons, "cpg: get members of %q", group)
	}
	r, err := call.Do(ctx, c.conn, ipcmsg.CPGMembershipRequest{Group: group}.Append(nil), ipcmsg.ParseCPGMembershipResponse)
	if err == nil {
		err = r.Error.Err()
	}
	if err != nil {
		return nil, call.Failed(err, reasons, "cpg: get members of %q", group)
	}
	return r.Members, nil
}

// LocalNode returns the id of the local node.
func (c *Client) LocalNode(ctx context.Context) (uint32, error) {
	r, err := call.Do(ctx, c.conn, ipcmsg.AppendRequest(nil, ipcmsg.CPGReqLocalGet), ipcmsg.ParseCPGLocalGetResponse)
	if err == nil {
		err = r.Error.Err()
	}
	return r.NodeID, call.Failed(err, reasons, "cpg: get local node ID")
}

// FlowControlled tells whether the daemon asks to send less
// (cpg_flow_control_state_get). In 3.x it never does in this way.
func (c *Client) FlowControlled() bool { return false }

// Place is that of the message that Deliver is called with, among all messages. It is 0 if the daemon does not tell what is safe. Only
// callbacks may ask for it.
func (c *Client) Place() uint64 { return c.place }

// Run calls back for events until ctx ends, whose error it then returns, or until
// Close, when it returns nil. [ErrNotRunning]: the daemon ended. One goroutine at
// a time may run or dispatch.
func (c *Client) Run(ctx context.Context) error { return call.Run(ctx, c.Dispatch) }

// Dispatch is Run for programs with a loop of their own: the mode says how many
// events it handles and whether it waits (cpg_dispatch).
func (c *Client) Dispatch(ctx context.Context, mode conn.Mode) error {
	return call.Failed(c.conn.Dispatch(ctx, mode, c.handle), call.Dispatching, "cpg: wait for events")
}

// Fd returns the descriptor that polls readable when Dispatch has work.
func (c *Client) Fd() int { return c.conn.Fd() }

// Close tells the daemon to send no more events and ends the connection. Others
// see a member that did not leave as ReasonProcDown. An error of the first step
// does not prevent the second.
func (c *Client) Close(ctx context.Context) error {
	grace, cancel := call.WithGrace(ctx)
	defer cancel()
	err := call.Status(grace, c.conn, ipcmsg.AppendRequest(nil, ipcmsg.CPGReqFinalize))
	if err != nil && grace.Err() != nil {
		err = ctx.Err()
	}
	if closeErr := c.conn.Close(); closeErr != nil {
		err = closeErr
	}
	return call.Failed(err, reasons, "cpg: close")
}
