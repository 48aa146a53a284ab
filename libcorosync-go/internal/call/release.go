package call

import (
	"context"
	"errors"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

const (
	// Grace is how long a call still waits for a release after its context has ended.
	Grace = 250 * time.Millisecond

	// The interval between attempts doubles from minRetry to maxRetry.
	minRetry = 5 * time.Millisecond
	maxRetry = 200 * time.Millisecond
)

// Release frees a resource whether or not ctx has ended. It calls release with a context that never ends, and repeats it while
// it fails with [cserr.TryAgain]. release must fail with another error once its connection has ended.
//
// Release returns the final result. If there is none [Grace] after the end of ctx, it returns the error of ctx, and the attempts
// continue in the background.
func Release(ctx context.Context, release func(ctx context.Context) error) error {
	result := make(chan error, 1)
	go func() { result <- retry(context.WithoutCancel(ctx), release) }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
	}
	grace := time.NewTimer(Grace)
	defer grace.Stop()
	select {
	case err := <-result:
		return err
	case <-grace.C:
		return ctx.Err()
	}
}

func retry(ctx context.Context, attempt func(context.Context) error) error {
	for interval := minRetry; ; interval = min(2*interval, maxRetry) {
		err := attempt(ctx)
		if err == nil || !errors.Is(cserr.From(err), cserr.TryAgain) {
			return err
		}
		time.Sleep(interval)
	}
}

// Acquire obtains a resource without leaking it when ctx ends. It calls acquire with a context that never ends. If ctx ends
// first, Acquire returns its error at once, and a resource that arrives later is freed in the background as by [Release].
func Acquire[T any](ctx context.Context, acquire func(context.Context) (T, error), release func(context.Context, T) error) (T, error) {
	var none T
	if ctx.Done() == nil {
		return acquire(ctx)
	}
	if err := ctx.Err(); err != nil {
		return none, err
	}
	type outcome struct {
		resource T
		err      error
	}
	result := make(chan outcome) // unbuffered: either the caller or the goroutine owns the resource
	go func() {
		detached := context.WithoutCancel(ctx)
		resource, err := acquire(detached)
		select {
		case result <- outcome{resource, err}:
		case <-ctx.Done():
			if err == nil {
				// Nobody is left to report a failure to. The end of the connection frees the resource too.
				_ = retry(detached, func(ctx context.Context) error { return release(ctx, resource) })
			}
		}
	}()
	select {
	case o := <-result:
		return o.resource, o.err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}
