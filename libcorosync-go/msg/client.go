package msg

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ctxsync"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node, or that the service has ended.
var ErrNotRunning = conn.ErrNotRunning

// Numbers of the requests.
const (
	reqOpen        = 0
	reqClose       = 2
	reqStatus      = 3
	reqUnlink      = 5
	reqGroupCreate = 6
	reqGroupInsert = 7
	reqGroupRemove = 8
	reqGroupDelete = 9
	reqSend        = 13
	reqGet         = 15
	reqCancel      = 17
	reqAsk         = 18
	reqReply       = 19
	reqPeek        = 29
	reqAcknowledge = 30
	reqReturn      = 31
)

// forever is a timeout that never comes. Contexts have timeouts here.
const forever = math.MaxInt64

var reasons = ais.Reasons(call.Reasons{
	cserr.NotExist:          "does not exist",
	cserr.Exist:             "already exists, possibly with different attributes",
	cserr.Busy:              "another client has the queue open",
	cserr.QueueFull:         "the queue is full",
	cserr.QueueNotAvailable: "the group has no queues",
	cserr.NoResources: fmt.Sprintf("a limit is reached: %d queues, %d groups, %d queues per group, or %d pending replies",
		ipcmsg.MaxQueues, ipcmsg.MaxQueueGroups, ipcmsg.MaxQueueGroupMembers, ipcmsg.MaxPendingReplies),
	cserr.TooBig: fmt.Sprintf("too long; the limit is %d bytes for a message, and %d for each priority of a queue",
		ipcmsg.MaxQueueMessageBytes, ipcmsg.MaxQueuePriorityBytes),
})

// Client is a connection to the service of this node. Methods may be called from any goroutine.
type Client struct{ c *ais.Client }

// Dial connects to the service. [ErrNotRunning]: there is no daemon; [cserr.NotSupported]: the service does not run;
// [cserr.Access]: the daemon does not serve this user.
func Dial(ctx context.Context) (*Client, error) {
	c, err := ais.Dial(ctx, ais.Service{Name: "msg", Number: 6})
	if err != nil {
		return nil, err
	}
	return &Client{c}, nil
}

// Close ends the connection. Its queues can be opened by others.
func (c *Client) Close() error { return c.c.Close() }

// priorities is how many there are.
const priorities = 4

// Attributes of a queue.
type Attributes struct {
	// Bytes is the room for messages of each priority: 64 KiB if it is 0, 128000 at most.
	Bytes int
	// Persistent queues stay until they are unlinked. Others stay for their Retention when nobody has them open.
	Persistent bool
	Retention  time.Duration
}

// Queue is one that is open. Nobody else can have it open.
type Queue struct {
	c    *Client
	name string
	id   uint32
	*receiver
}

// receiver is the state of the calls that wait for messages. A pointer to it keeps Queue comparable.
type receiver struct {
	closed     context.Context // ends when Close is called
	markClosed context.CancelFunc

	receiving ctxsync.Mutex // held until a receive and its cleanup have finished; guards unread
	unread    ais.Answer    // the message of a cancelled Receive that the service could not take back
}

// Open opens a queue. [cserr.NotExist]: there is none with this name; [cserr.Busy]: another program has it open.
func (c *Client) Open(ctx context.Context, name string) (*Queue, error) {
	return c.open(ctx, name, ais.New(reqOpen, 360))
}

// Create opens a queue, and creates it if there is none. [cserr.Exist]: there is one with other attributes; [cserr.Busy].
func (c *Client) Create(ctx context.Context, name string, a Attributes) (*Queue, error) {
	const create, persistent = 1, 1
	if a.Bytes == 0 {
		a.Bytes = 64 << 10
	}
	r := ais.New(reqOpen, 360).Uint32(288, 1).Uint64(336, uint64(a.Retention)).Uint32(344, create)
	if a.Persistent {
		r.Uint32(296, persistent)
	}
	for i := range priorities {
		r.Uint64(304+8*i, uint64(a.Bytes))
	}
	return c.open(ctx, name, r)
}

func (c *Client) open(ctx context.Context, name string, r *ais.Request) (*Queue, error) {
	a, err := c.c.Acquire(ctx, r.Name(24, name).Uint64(352, forever), func(a ais.Answer) *ais.Request {
		return (&Queue{name: name, id: a.Uint32(24)}).request(reqClose, 288)
	})
	if err != nil {
		return nil, call.Failed(err, reasons, "msg: open %q", name)
	}
	q := &Queue{c: c, name: name, id: a.Uint32(24), receiver: new(receiver)}
	q.closed, q.markClosed = context.WithCancel(context.Background())
	return q, nil
}

// request returns a request about the queue.
func (q *Queue) request(id uint32, size int) *ais.Request {
	return ais.New(id, size).Name(16, q.name).Uint32(280, q.id)
}

// Unlink removes a queue, with its messages. One that is open stays until it is closed, but gets no more. [cserr.NotExist].
func (c *Client) Unlink(ctx context.Context, name string) error {
	_, err := c.c.Do(ctx, ais.New(reqUnlink, 280).Name(16, name))
	return call.Failed(err, reasons, "msg: unlink %q", name)
}

// Close closes the queue, even if ctx has ended. Calls that wait for a message return.
func (q *Queue) Close(ctx context.Context) error {
	q.markClosed()
	err := call.Release(ctx, func(ctx context.Context) error {
		q.receiving.Lock() // a message in flight goes back to the queue first
		defer q.receiving.Unlock()
		_, err := q.c.c.Do(ctx, q.request(reqClose, 288))
		return err
	})
	return call.Failed(err, reasons, "msg: close %q", q.name)
}

// Status is what a queue has.
type Status struct {
	Messages, Bytes int
	// Closed is since when nobody has it open. It is zero while somebody has.
	Closed time.Time
}

// Status asks about a queue. [cserr.NotExist].
func (c *Client) Status(ctx context.Context, name string) (s Status, err error) {
	a, err := c.c.Do(ctx, ais.New(reqStatus, 280).Name(16, name))
	if at := int64(a.Uint64(40)); at != 0 {
		s.Closed = time.Unix(0, at)
	}
	for i := range priorities {
		s.Bytes += int(a.Uint64(56 + 24*i))
		s.Messages += int(a.Uint32(64 + 24*i))
	}
	return s, call.Failed(err, reasons, "msg: get status of %q", name)
}

// Message is what programs send.
type Message struct {
	Data []byte
	// Priority is 0 for the most important messages, and at most 3. These are received last.
	Priority uint8
	// Type, Version and Sender are what the programs make of them.
	Type, Version uint32
	Sender        string
	// Sent is set by the service.
	Sent time.Time

	from    uint64 // who waits for a reply
	receipt uint64 // identifies a message from Peek
}

// WantsReply says whether the sender waits for [Client.Reply].
func (m *Message) WantsReply() bool { return m.from != 0 }

func (m *Message) write(r *ais.Request, at int) *ais.Request {
	r.Uint32(at, m.Type).Uint32(at+8, m.Version).Uint64(at+16, uint64(len(m.Data))).Name(at+24, m.Sender).Uint32(at+288, uint32(m.Priority))
	return r.Add(m.Data)
}

func read(a ais.Answer, at, data int) Message {
	return Message{Type: a.Uint32(at), Version: a.Uint32(at + 8), Sender: a.Name(at + 24), Priority: uint8(a.Uint32(at + 288)),
		Data: a.Part(uint64(data), a.Uint64(at+16))}
}

// Send sends a message to a queue or a group. [cserr.NotExist]: there is no such name; [cserr.QueueFull]; [cserr.TooBig]: the data have
// more than 65536 bytes.
func (c *Client) Send(ctx context.Context, to string, m Message) error {
	_, err := c.c.Do(ctx, m.write(ais.New(reqSend, 592).Name(16, to).Uint64(280, forever), 288))
	return call.Failed(err, reasons, "msg: send to %q", to)
}

// Ask sends a message and waits for the reply. The errors are those of Send.
func (c *Client) Ask(ctx context.Context, to string, m Message) (Message, error) {
	a, err := c.c.Wait(ctx, m.write(ais.New(reqAsk, 600).Name(16, to).Uint64(280, forever), 296))
	if err != nil {
		return Message{}, call.Failed(err, reasons, "msg: send request to %q", to)
	}
	return read(a, 32, 336), nil
}

// Reply answers a message whose sender waits. [cserr.NotExist]: it does not wait any longer.
func (c *Client) Reply(ctx context.Context, to, m Message) error {
	_, err := c.c.Do(ctx, m.write(ais.New(reqReply, 336).Uint64(320, to.from).Uint64(328, forever), 16))
	return call.Failed(err, reasons, "msg: reply")
}
