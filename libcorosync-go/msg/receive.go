package msg

import (
	"context"
	"errors"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ais"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

// cancelPause is the interval between attempts to interrupt a request that has not reached the service yet.
const cancelPause = 5 * time.Millisecond

var acknowledgeReasons = ais.Reasons(call.Reasons{
	cserr.NotSupported: "a node runs a version of the service without acknowledged receive",
	cserr.InvalidParam: "the message does not come from Peek",
})

// Receive removes the next message from the queue and returns it: the oldest one of the highest priority. It waits until there is
// one, or ctx ends. A message that is in flight at that moment is either returned or put back at the head of the queue.
//
// Delivery is at most once: the message is lost if this process or node fails, or the node is cut off, between its removal and its
// processing. Use [Queue.Peek] where that matters.
//
// [cserr.BadHandle]: the queue was closed, or was removed or opened by another client while this node was cut off.
func (q *Queue) Receive(ctx context.Context) (Message, error) {
	a, err := q.receive(ctx)
	if err != nil {
		return Message{}, call.Failed(err, reasons, "msg: receive from %q", q.name)
	}
	return received(a), nil
}

// Peek is [Queue.Receive] with at-least-once delivery: the message stays in the queue until [Queue.Acknowledge] removes it. If this
// process or node fails before that, the next owner of the queue gets the message again. So does the next Peek, unless a message of
// higher priority has arrived.
//
// [cserr.NotSupported]: a node runs a version of the service without acknowledged receive.
func (q *Queue) Peek(ctx context.Context) (Message, error) {
	a, err := q.peek(ctx)
	if err != nil {
		return Message{}, call.Failed(supported(err), acknowledgeReasons, "msg: peek into %q", q.name)
	}
	m := received(a)
	m.receipt = a.Uint64(336)
	return m, nil
}

// Acknowledge removes a message that [Queue.Peek] has returned, and no other. It succeeds if the message is gone already, so it can be
// repeated after any error, also through another Queue of the same name. Like Close, it works even if ctx has ended.
//
// [cserr.InvalidParam]: m does not come from Peek; [cserr.BadHandle] and [cserr.NotSupported]: as for Peek.
func (q *Queue) Acknowledge(ctx context.Context, m Message) error {
	var err error = cserr.InvalidParam
	if m.receipt != 0 {
		err = call.Release(ctx, func(ctx context.Context) error {
			_, err := q.c.c.Do(ctx, q.request(reqAcknowledge, 296).Uint64(288, m.receipt))
			if errors.Is(err, cserr.Timeout) { // a partition has begun or ended, and the outcome is unknown
				return cserr.TryAgain
			}
			return supported(err)
		})
	}
	return call.Failed(err, acknowledgeReasons, "msg: acknowledge a message of %q", q.name)
}

// supported translates the response of a service that does not know the request.
func supported(err error) error {
	if errors.Is(err, cserr.InvalidParam) {
		return cserr.NotSupported
	}
	return err
}

func received(a ais.Answer) Message {
	m := read(a, 40, 344)
	m.Sent, m.from = time.Unix(0, int64(a.Uint64(24))), a.Uint64(32)
	return m
}

// whileOpen returns a context that also ends when the queue is closed.
func (q *Queue) whileOpen(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(q.closed, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// ended tells why a call must not continue, or returns nil.
func (q *Queue) ended(ctx context.Context) error {
	if q.closed.Err() != nil {
		return cserr.BadHandle
	}
	return ctx.Err()
}

// begin locks q.receiving unless it returns an error.
func (q *Queue) begin(ctx context.Context) error {
	if err := q.ended(ctx); err != nil {
		return err
	}
	if q.receiving.LockContext(ctx) != nil {
		return q.ended(ctx)
	}
	return nil
}

func (q *Queue) peek(ctx context.Context) (ais.Answer, error) {
	ctx, cancel := q.whileOpen(ctx)
	defer cancel()
	if err := q.begin(ctx); err != nil {
		return nil, err
	}
	defer q.receiving.Unlock()
	for {
		a, err := q.c.c.Wait(ctx, q.request(reqPeek, 296).Uint64(288, forever))
		if ended := q.ended(ctx); err != nil && ended != nil {
			return nil, ended
		}
		if !errors.Is(err, cserr.Interrupt) { // which was meant for an earlier Receive
			return a, err
		}
	}
}

func (q *Queue) receive(ctx context.Context) (ais.Answer, error) {
	ctx, cancel := q.whileOpen(ctx)
	defer cancel()
	if err := q.begin(ctx); err != nil {
		return nil, err
	}
	type outcome struct {
		message ais.Answer
		err     error
	}
	result := make(chan outcome) // unbuffered: either the caller or the goroutine owns the message
	grace, leave := call.WithGrace(ctx)
	defer leave()
	go func() {
		defer q.receiving.Unlock()
		a, err := q.take(ctx)
		select {
		case result <- outcome{a, err}:
		case <-grace.Done():
			if err == nil {
				q.putBack(context.WithoutCancel(ctx), a)
			}
		}
	}()
	select {
	case o := <-result:
		return o.message, o.err
	case <-grace.Done():
		return nil, q.ended(ctx)
	}
}

// take waits until the service has responded, however long after the end of ctx that is.
func (q *Queue) take(ctx context.Context) (ais.Answer, error) {
	if a := q.unread; a != nil {
		q.unread = nil
		return a, nil
	}
	for {
		if err := q.ended(ctx); err != nil {
			return nil, err
		}
		waiting, responded := context.WithCancel(context.WithoutCancel(ctx))
		stop := context.AfterFunc(ctx, func() { q.interrupt(waiting) })
		a, err := q.c.c.Wait(waiting, q.request(reqGet, 296).Uint64(288, forever))
		stop()
		responded()
		if !errors.Is(err, cserr.Interrupt) { // which may have been meant for an earlier call
			return a, err
		}
	}
}

// interrupt asks the service to end the wait for a message, until it has done so or ctx ends.
func (q *Queue) interrupt(ctx context.Context) {
	for {
		err := call.Retry(ctx, func(ctx context.Context) error {
			_, err := q.c.c.Do(ctx, q.request(reqCancel, 296))
			return err
		})
		if !errors.Is(err, cserr.NotExist) || call.Pause(ctx, cancelPause) != nil {
			return
		}
	}
}

// putBack returns the message that was taken last to the head of the queue.
func (q *Queue) putBack(ctx context.Context, message ais.Answer) {
	err := call.Retry(ctx, func(ctx context.Context) error {
		_, err := q.c.c.Do(ctx, q.request(reqReturn, 288))
		return err
	})
	// An older service does not know the request, and one that was replaced meanwhile does not have the message.
	if errors.Is(err, cserr.InvalidParam) || errors.Is(err, cserr.NotExist) {
		q.unread = message
	}
}
