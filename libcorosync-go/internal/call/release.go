package call

import (
	"context"
	"errors"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/ctxsync"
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
// continue in the background. If ctx has no deadline, it likewise returns TryAgain once that has lasted for Grace.
func Release(ctx context.Context, release func(ctx context.Context) error) error {
	return new(Sequence).Release(ctx, release)
}

// Acquire obtains a resource without leaking it when ctx ends. It calls acquire with a context that never ends. If ctx ends
// first, Acquire returns its error at once, and a resource that arrives later is freed in the background as by [Release].
func Acquire[T any](ctx context.Context, acquire func(context.Context) (T, error), release func(context.Context, T) error) (T, error) {
	var resource T
	err := new(Sequence).Acquire(ctx, func(ctx context.Context) (err error) {
		resource, err = acquire(ctx)
		return err
	}, func(ctx context.Context) error { return release(ctx, resource) })
	if err != nil {
		var none T
		return none, err
	}
	return resource, nil
}

// Sequence runs acquisitions and releases one at a time, including their background work. So the cleanup after a cancelled call
// cannot undo or obstruct a later call. The zero value is ready for use.
type Sequence struct{ mu ctxsync.Mutex }

// Release is [Release] after the earlier calls of the sequence.
func (s *Sequence) Release(ctx context.Context, release func(context.Context) error) error {
	result := make(chan error, 2)
	_, patient := ctx.Deadline()
	go func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		begin := time.Now()
		result <- Retry(context.WithoutCancel(ctx), func(ctx context.Context) error {
			err := release(ctx)
			if !patient && errors.Is(cserr.From(err), cserr.TryAgain) && time.Since(begin) > Grace {
				patient = true
				result <- err
			}
			return err
		})
	}()
	grace, cancel := WithGrace(ctx)
	defer cancel()
	select {
	case err := <-result:
		return err
	case <-grace.Done():
		return ctx.Err()
	}
}

// Acquire is [Acquire] after the earlier calls of the sequence. The caller may read what acquire has stored only after success.
func (s *Sequence) Acquire(ctx context.Context, acquire, release func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := s.mu.LockContext(ctx); err != nil {
		return err
	}
	result := make(chan error) // unbuffered: either the caller or the goroutine owns the resource
	go func() {
		defer s.mu.Unlock()
		detached := context.WithoutCancel(ctx)
		err := acquire(detached)
		select {
		case result <- err:
		case <-ctx.Done():
			if err == nil {
				// Nobody is left to report a failure to. The end of the connection frees the resource too.
				_ = Retry(detached, release)
			}
		}
	}()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// WithGrace returns a context that ends [Grace] after ctx.
func WithGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	grace, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		_ = Pause(grace, Grace) // an error means that the caller has finished
		cancel()
	})
	return grace, func() {
		stop()
		cancel()
	}
}

// Retry repeats attempt while it fails with [cserr.TryAgain], until ctx ends. It returns the last error.
func Retry(ctx context.Context, attempt func(context.Context) error) error {
	for interval := minRetry; ; interval = min(2*interval, maxRetry) {
		err := attempt(ctx)
		if !errors.Is(cserr.From(err), cserr.TryAgain) || Pause(ctx, interval) != nil {
			return err
		}
	}
}
