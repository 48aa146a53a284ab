package msg_test

import (
	"context"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/msg"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestAcknowledgeThroughAnotherQueue(t *testing.T) {
	ctx, c := onenode.Dial(t, msg.Dial)
	first, err := c.Create(ctx, t.Name(), msg.Attributes{Persistent: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { want(t, c.Unlink(ctx, t.Name()), nil) }()
	want(t, c.Send(ctx, t.Name(), msg.Message{Data: []byte("job")}), nil)
	job, err := first.Peek(ctx)
	if err != nil || string(job.Data) != "job" || job.WantsReply() {
		t.Fatalf("got %+v, %v", job, err)
	}
	want(t, first.Close(ctx), nil)
	_, err = first.Peek(ctx)
	want(t, err, cserr.BadHandle)
	want(t, first.Acknowledge(ctx, job), cserr.BadHandle)

	second, err := c.Open(ctx, t.Name())
	if err != nil {
		t.Fatal(err)
	}
	want(t, second.Acknowledge(ctx, job), nil)
	if s, err := c.Status(ctx, t.Name()); err != nil || s.Messages != 0 {
		t.Errorf("got %+v, %v", s, err)
	}

	ended := make(chan error)
	for _, wait := range []func(context.Context) (msg.Message, error){second.Peek, second.Receive} {
		go func() {
			_, err := wait(ctx)
			ended <- err
		}()
	}
	want(t, second.Close(ctx), nil)
	want(t, <-ended, cserr.BadHandle)
	want(t, <-ended, cserr.BadHandle)
}
