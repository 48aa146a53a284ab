package call

import (
	"context"
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestRelease(t *testing.T) {
	for _, test := range []struct {
		name     string
		timeout  time.Duration // of the caller's context
		refusal  error         // the result until
		until    time.Duration
		final    error
		want     error
		duration time.Duration // at most
	}{
		{"expired context", 0, nil, 0, nil, nil, 0},
		{"failure", time.Second, nil, 0, cserr.BadHandle, cserr.BadHandle, 0},
		{"retried for the caller", time.Minute, cserr.TryAgain, time.Second, nil, nil, time.Second + maxRetry},
		{"flow control", time.Minute, syscall.EAGAIN, time.Second, nil, nil, time.Second + maxRetry},
		{"retried in the background", time.Second, cserr.TryAgain, time.Minute, nil, context.DeadlineExceeded, time.Second + Grace},
		{"connection ends", 0, cserr.TryAgain, time.Minute, syscall.ENOTCONN, context.DeadlineExceeded, Grace},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
				defer cancel()
				start := time.Now()
				var finals atomic.Int32
				err := Release(ctx, func(ctx context.Context) error {
					if ctx.Err() != nil {
						t.Error("the release has an expired context")
					}
					if time.Since(start) < test.until {
						return test.refusal
					}
					finals.Add(1)
					return test.final
				})
				if took := time.Since(start); !errors.Is(err, test.want) || took > test.duration {
					t.Errorf("got %v after %v, want %v within %v", err, took, test.want, test.duration)
				}
				time.Sleep(time.Hour)
				if n := finals.Load(); n != 1 {
					t.Errorf("%d final attempts, want 1", n)
				}
			})
		})
	}
}

func TestAcquire(t *testing.T) {
	for _, test := range []struct {
		name    string
		timeout time.Duration // the acquisition takes a minute
		result  error
		want    error
		held    int32
	}{
		{"in time", time.Hour, nil, nil, 1},
		{"refused", time.Hour, cserr.Busy, cserr.Busy, 0},
		{"expired context", 0, nil, context.DeadlineExceeded, 0},
		{"granted too late", time.Second, nil, context.DeadlineExceeded, 0},
		{"refused too late", time.Second, cserr.Busy, context.DeadlineExceeded, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
				defer cancel()
				start := time.Now()
				var held atomic.Int32
				_, err := Acquire(ctx, func(context.Context) (int32, error) {
					time.Sleep(time.Minute)
					if test.result == nil {
						held.Add(1)
					}
					return 1, test.result
				}, func(_ context.Context, n int32) error {
					if time.Since(start) < 2*time.Minute {
						return cserr.TryAgain
					}
					held.Add(-n)
					return nil
				})
				if took := time.Since(start); !errors.Is(err, test.want) || took > test.timeout {
					t.Errorf("got %v after %v, want %v", err, took, test.want)
				}
				time.Sleep(time.Hour)
				if n := held.Load(); n != test.held {
					t.Errorf("%d resources held, want %d", n, test.held)
				}
			})
		})
	}
}

// A deferred Close with a context that never ends must not hang without quorum.
func TestReleaseWithoutDeadline(t *testing.T) {
	quorum, released := make(chan struct{}), make(chan struct{})
	err := Release(context.Background(), func(context.Context) error {
		select {
		case <-quorum:
			close(released)
			return nil
		default:
			return cserr.TryAgain
		}
	})
	if !errors.Is(err, cserr.TryAgain) {
		t.Errorf("got %v, want TryAgain", err)
	}
	close(quorum)
	<-released
}
