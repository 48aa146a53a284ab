package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

const (
	// minResponseTimeout is how long the service may take to respond, even if --timeout is shorter.
	minResponseTimeout = 2 * time.Second
	// nonblockTimeout lets --nonblock outlast a membership change.
	nonblockTimeout   = time.Minute
	lockRetryInterval = 250 * time.Millisecond

	howToContinue = "To see how to continue, run 'corosyncctl status'"
)

// acquire returns lck.ErrHeld only if the service has reported a conflict, so that an outage is not mistaken for one.
func (s *session) acquire(ctx context.Context, client *lck.Client, r lockRequest) (*lck.Lock, error) {
	limit := max(r.timeout, minResponseTimeout)
	if r.timeout == 0 {
		limit = nonblockTimeout
	}
	responding, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	waiting, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	for first := true; ; first = false {
		lock, err := client.TryLock(responding, r.name, r.mode)
		held := errors.Is(err, lck.ErrHeld)
		if held && waiting.Err() == nil {
			if r.verbose {
				s.note("Waiting for lock %q.", r.name)
			}
			if lock, err = client.Lock(waiting, r.name, r.mode); errors.Is(err, context.DeadlineExceeded) {
				return nil, lck.ErrHeld
			}
		}
		if waiting.Err() != nil || !isOutage(err, first && !held) {
			return lock, explainLockError(err)
		}
		if first {
			s.note("Waiting for the lock service: %v", explainLockError(err))
		}
		select {
		case <-time.After(lockRetryInterval):
		case <-waiting.Done():
			return nil, explainLockError(err)
		}
	}
}

// isOutage reports whether an error is worth waiting for. A daemon or service that was there at first is taken to be restarting.
func isOutage(err error, first bool) bool {
	if errors.Is(err, lck.ErrNotRunning) || errors.Is(err, cserr.NotSupported) || errors.Is(err, cserr.Library) {
		return !first
	}
	return errors.Is(err, cserr.TryAgain) || errors.Is(err, cserr.Timeout) || errors.Is(err, lck.ErrLost)
}

func explainLockError(err error) error {
	switch {
	case errors.Is(err, cserr.NotSupported) && os.Geteuid() != 0: // the daemon gives an unauthorized user the same response
		return fmt.Errorf("%w\nIf it is running, this user needs a uidgid section in corosync.conf", err)
	case errors.Is(err, cserr.NotSupported):
		return fmt.Errorf("%w\nTo start it on all nodes, run 'corosyncctl lock enable'", err)
	case errors.Is(err, cserr.TryAgain):
		return fmt.Errorf("%w\n%s", err, howToContinue)
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("the lock service has not responded in time")
	}
	return err
}
