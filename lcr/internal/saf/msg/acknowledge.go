package msg

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// receiptOnly marks a value of [Message.ReplyTo] for which no sender waits.
//
// The snapshot format has no field for a message ID. A message that wants a reply is identified by its sender's ID, which is unique.
// Any other message gets a receipt in the same field when it is first peeked at.
const receiptOnly = 1 << 63

// NewReceipt makes the value for a Peek request from a random number. Unlike a counter, that is not repeated after a history has been
// discarded.
func NewReceipt(random uint64) int64 { return int64(random | receiptOnly) }

// Receipt identifies a message that Peek has returned.
func (m *Message) Receipt() uint64 { return m.ReplyTo }

// Waiter is the ID of the sender that waits for a reply, or 0.
func (m *Message) Waiter() uint64 {
	if m.ReplyTo&receiptOnly != 0 {
		return 0
	}
	return m.ReplyTo
}

// acknowledged applies Peek or Acknowledge. Under protocol 1 a member may not know them, so all reject them as that member does.
func (s *State) acknowledged(q *Queue, r Request) Answer {
	receipt := uint64(r.Time)
	switch {
	case s.Protocol == nil || s.Protocol() < 2:
	case r.Op == Peek && receipt&receiptOnly != 0:
		return Answer{Error: cserr.OK, ID: q.ID, Message: q.peek(receipt)}
	case r.Op == Acknowledge && receipt != 0:
		if !q.acknowledge(receipt) {
			return Answer{Error: cserr.OK}
		}
		return Answer{Error: cserr.OK, ID: q.ID}
	}
	return Answer{Error: cserr.InvalidParam, ID: q.ID}
}

func (q *Queue) peek(receipt uint64) *Message {
	for _, list := range q.Messages {
		if len(list) == 0 {
			continue
		}
		if list[0].ReplyTo == 0 {
			marked := *list[0] // the queues of a broadcast share the message
			marked.ReplyTo = receipt
			list[0] = &marked
		}
		return list[0]
	}
	return nil
}

// acknowledge removes a message. That is normally at the head of its priority, so the cost does not depend on the backlog.
func (q *Queue) acknowledge(receipt uint64) bool {
	matches := func(m *Message) bool { return m.ReplyTo == receipt }
	for priority, list := range q.Messages {
		if len(list) > 0 && matches(list[0]) {
			q.take(priority, 0)
			return true
		}
	}
	for priority, list := range q.Messages {
		if i := slices.IndexFunc(list, matches); i >= 0 {
			q.take(priority, i)
			return true
		}
	}
	return false
}
