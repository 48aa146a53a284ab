package msg_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/msg"
	"github.com/corosync-go/corosync/tests/onenode"
)

var want = onenode.Want

func TestAskAndReply(t *testing.T) {
	ctx, c := onenode.Dial(t, msg.Dial)
	q, err := c.Create(ctx, "questions", msg.Attributes{})
	want(t, err, nil)
	var replies sync.WaitGroup
	defer replies.Wait()
	replies.Go(func() {
		m, err := q.Receive(ctx)
		if err != nil || !m.WantsReply() || string(m.Data) != "6*7" || m.Type != 1 || m.Version != 2 || m.Sender != "me" || time.Since(m.Sent) > time.Minute {
			t.Errorf("%+v %v", m, err)
		}
		want(t, c.Reply(ctx, m, msg.Message{Data: []byte("42"), Type: 3}), nil)
		want(t, c.Reply(ctx, m, msg.Message{}), cserr.NotExist)
	})
	m, err := c.Ask(ctx, "questions", msg.Message{Data: []byte("6*7"), Type: 1, Version: 2, Sender: "me"})
	if err != nil || string(m.Data) != "42" || m.Type != 3 {
		t.Errorf("%+v %v", m, err)
	}
	_, err = c.Ask(ctx, "nobody", msg.Message{})
	want(t, err, cserr.NotExist)
}

// A call that is given up takes no message with it.
func TestCancelledReceive(t *testing.T) {
	ctx, c := onenode.Dial(t, msg.Dial)
	// The queue holds all messages, because every deadline may pass before its call begins.
	const sent = "abcdefghijklmnopqrst"
	q, err := c.Create(ctx, "q", msg.Attributes{Bytes: len(sent)})
	want(t, err, nil)
	received := ""
	for i := range len(sent) {
		want(t, c.Send(ctx, "q", msg.Message{Data: []byte{sent[i]}}), nil)
		short, cancel := context.WithTimeout(ctx, time.Duration(i)*100*time.Microsecond)
		for {
			m, err := q.Receive(short)
			if err != nil {
				want(t, err, context.DeadlineExceeded)
				break
			}
			received += string(m.Data)
		}
		cancel()
	}
	for len(received) < len(sent) {
		m, err := q.Receive(ctx)
		if err != nil {
			t.Fatalf("after %q: %v", received, err)
		}
		received += string(m.Data)
	}
	s, err := c.Status(ctx, "q")
	if err != nil || received != sent || s.Messages != 0 || !s.Closed.IsZero() {
		t.Errorf("sent %q, received %q, %+v %v", sent, received, s, err)
	}
	want(t, c.Send(ctx, "q", msg.Message{Data: make([]byte, len(sent)+1)}), cserr.QueueFull)
	_, other := onenode.Dial(t, msg.Dial)
	_, err = other.Open(ctx, "q")
	want(t, err, cserr.Busy)
	want(t, q.Close(ctx), nil)
	_, err = other.Open(ctx, "q")
	want(t, err, cserr.NotExist) // it had no retention
}

func TestGroups(t *testing.T) {
	ctx, c := onenode.Dial(t, msg.Dial)
	a, err := c.Create(ctx, "a", msg.Attributes{})
	want(t, err, nil)
	b, err := c.Create(ctx, "b", msg.Attributes{})
	want(t, err, nil)
	want(t, c.CreateGroup(ctx, "g", msg.Broadcast), nil)
	want(t, c.CreateGroup(ctx, "g", msg.Broadcast), cserr.Exist)
	want(t, c.Send(ctx, "g", msg.Message{}), cserr.QueueNotAvailable)
	for _, q := range []string{"a", "b"} {
		want(t, c.Insert(ctx, "g", q), nil)
	}
	want(t, c.Send(ctx, "g", msg.Message{Data: []byte("all")}), nil)
	for _, q := range []*msg.Queue{a, b} {
		if m, err := q.Receive(ctx); err != nil || string(m.Data) != "all" {
			t.Errorf("%+v %v", m, err)
		}
	}
	want(t, c.Remove(ctx, "g", "a"), nil)
	want(t, c.Remove(ctx, "g", "a"), cserr.NotExist)
	want(t, c.DeleteGroup(ctx, "g"), nil)
	want(t, c.Unlink(ctx, "a"), nil)
	want(t, c.Unlink(ctx, "a"), cserr.NotExist)
}
