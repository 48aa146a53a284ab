package msg

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Op says what a request asks for.
type Op uint64

// What can be asked. ID is that of a queue which the client has open, Name that of a queue or group.
const (
	Open       Op = 1 + iota // Name, Attributes if it may be created, Empty to drop its messages. Answer: ID
	Attach                   // ID and Name: open what was open before this node was cut off
	Close                    // ID, Now
	Unlink                   // Name, Now
	Retain                   // ID, Time
	Thresholds               // ID, Values: what is reached and what is available again, for each priority
	Create                   // Name of a group, Policy
	Delete                   // Name of a group
	Insert                   // Name of a group, Queue
	Remove                   // Name of a group, Queue
	Send                     // Name of a queue or group, Message, WantsReply with Time as its largest size. Answer: ID of the sender
	Get                      // ID. Answer: Message, or Empty
	Return                   // ID, Message: nobody has got it after all
	Reply                    // ID of a sender, Message
	Forget                   // ID of a sender that does not wait any longer
	Barrier                  // nothing: the state with the answer has all that was answered before, on any node
	Tick                     // Now

	// These need replication protocol 2.

	Peek        // ID, Time: a new receipt (see NewReceipt). Answer: Message, which stays in the queue, or none
	Acknowledge // ID, Time: the receipt of a message. Answer: ID if it was removed, 0 if it was gone already
)

// Priorities is how many there are. 0 is the highest.
const Priorities = 4

// Policy of a group.
type Policy uint64

// The values of SaMsgQueueGroupPolicyT.
const (
	RoundRobin      Policy = 1
	LocalRoundRobin Policy = 2
	LocalBestQueue  Policy = 3
	Broadcast       Policy = 4
)

// Attributes of a queue.
type Attributes struct {
	Persistent bool
	Sizes      [Priorities]uint64 // bytes of messages
	Retention  int64              // ns
}

// Message is what programs send.
type Message struct {
	Type, Version uint32
	Priority      uint8
	Sender        []byte // a name that the sender chooses
	Data          []byte
	Sent          int64  // ns since 1970
	ReplyTo       uint64 // see Waiter and Receipt
}

func (m *Message) append(w *pack.Writer) {
	w.Uint(uint64(m.Type), uint64(m.Version), uint64(m.Priority), uint64(m.Sent), m.ReplyTo)
	w.Bytes(m.Sender)
	w.Bytes(m.Data)
}

func parseMessage(in *pack.Reader) *Message {
	m := &Message{Type: uint32(in.Uint()), Version: uint32(in.Uint()), Priority: uint8(in.Uint()), Sent: int64(in.Uint()), ReplyTo: in.Uint()}
	m.Sender, m.Data = slices.Clone(in.Bytes()), slices.Clone(in.Bytes())
	return m
}

// Request is a change of the state. Times are in ns since 1970.
type Request struct {
	Op          Op
	ID          uint64
	Now, Time   int64
	Name, Queue []byte
	Policy      Policy
	Empty       bool
	WantsReply  bool
	Attributes  *Attributes
	Values      []uint64
	Message     *Message
}

// Append encodes the request.
func (r Request) Append() []byte {
	var w pack.Writer
	w.Uint(uint64(r.Op), r.ID, uint64(r.Now), uint64(r.Time), uint64(r.Policy))
	w.Bytes(r.Name)
	w.Bytes(r.Queue)
	w.Bool(r.Empty)
	w.Bool(r.WantsReply)
	w.Uint(uint64(len(r.Values)))
	w.Uint(r.Values...)
	if w.Bool(r.Attributes != nil); r.Attributes != nil {
		r.Attributes.append(&w)
	}
	if w.Bool(r.Message != nil); r.Message != nil {
		r.Message.append(&w)
	}
	return w
}

func (a *Attributes) append(w *pack.Writer) {
	w.Bool(a.Persistent)
	w.Uint(a.Sizes[:]...)
	w.Uint(uint64(a.Retention))
}

func parseAttributes(in interface {
	Bool() bool
	Uint() uint64
}) (a Attributes) {
	a.Persistent = in.Bool()
	for i := range a.Sizes {
		a.Sizes[i] = in.Uint()
	}
	a.Retention = int64(in.Uint())
	return a
}

// ParseRequest decodes a request.
func ParseRequest(b []byte) (r Request, err error) {
	in := pack.Read(b)
	r = Request{Op: Op(in.Uint()), ID: in.Uint(), Now: int64(in.Uint()), Time: int64(in.Uint()), Policy: Policy(in.Uint())}
	r.Name, r.Queue, r.Empty, r.WantsReply = in.Bytes(), in.Bytes(), in.Bool(), in.Bool()
	for range in.CountUpTo(2 * Priorities) {
		r.Values = append(r.Values, in.Uint())
	}
	if in.Bool() {
		a := parseAttributes(in)
		r.Attributes = &a
	}
	if in.Bool() {
		r.Message = parseMessage(in)
	}
	return r, in.Err()
}

// Answer is what a request has led to.
type Answer struct {
	Error   cserr.Error
	ID      uint64
	Message *Message // nil: the queue is empty
}

func (a Answer) append() []byte {
	var w pack.Writer
	w.Uint(uint64(a.Error), a.ID)
	if w.Bool(a.Message != nil); a.Message != nil {
		a.Message.append(&w)
	}
	return w
}

// ParseAnswer decodes an answer, or an event: the ID is that of a queue which has got a message, or that of a sender with the
// reply to it, or with an error.
func ParseAnswer(b []byte) (a Answer, err error) {
	in := pack.Read(b)
	a = Answer{Error: cserr.Error(in.Uint()), ID: in.Uint()}
	if in.Bool() {
		a.Message = parseMessage(in)
	}
	return a, in.Err()
}
