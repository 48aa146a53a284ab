package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/confapi"
	"github.com/corosync-go/corosync/lcr/lockjob"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

// The exit codes of lock are those of sysexits.h, as with flock(1).
const (
	exitLockUsage     = 64
	exitNoLock        = 66
	exitNotExecutable = 69
	exitSystem        = 71
	exitLockLost      = 75
	exitSignalBase    = 128
)

const lockLost confapi.Outcome = "lost"

type lockReport struct {
	Name string `json:"name,omitempty"`
	// Token is a string, because it exceeds the integers that a double represents.
	Token      uint64 `json:"token,omitempty,string"`
	ExitStatus int    `json:"exit_status"`
}

// lock carries out the result of parseLock, and returns the exit code.
func (s *session) lock(ctx context.Context, r lockRequest, err error) int {
	result := &lockReport{Name: r.name, ExitStatus: exitLockUsage}
	s.json, s.report.Lock = s.json || r.json, result
	if err == nil {
		signals := catchSignals()
		defer func() { signals.finish(result.ExitStatus) }()
		result.ExitStatus, err = s.lockAndRun(context.WithoutCancel(ctx), r, signals)
	}
	// A conflict is the normal result of a cron job on all nodes but one.
	if s.json || r.verbose || outcomeOf(err) != confapi.Busy {
		s.flush(err)
	}
	return result.ExitStatus
}

func (s *session) lockAndRun(ctx context.Context, r lockRequest, signals *lockSignals) (int, error) {
	client, began := lck.New(), time.Now()
	defer func() { _ = client.Close() }()
	waiting, interruption := signals.interrupt(ctx)
	lock, err := s.acquire(waiting, client, r)
	switch sig := interruption(); {
	case sig != 0:
		return exitSignalBase + int(sig), fmt.Errorf("stopped waiting for lock %q: %v", r.name, sig)
	case errors.Is(err, lck.ErrHeld):
		return r.conflictCode, fail(confapi.Busy, "lock %q is held by another client", r.name)
	case err != nil:
		return exitNoLock, err
	}
	defer func() { // Close alone would return before the release, and the next command could find the lock held
		ctx, cancel := context.WithTimeout(ctx, minResponseTimeout)
		defer cancel()
		_ = lock.Unlock(ctx)
	}()
	if lock.Token() == 0 && !r.force {
		return exitNoLock, fail(confapi.NeedsForce, "a node runs a lock service without leases, so the command could run twice "+
			"during a partition; upgrade that node, or use --force")
	}
	if s.report.Lock.Token = lock.Token(); r.verbose {
		s.note("Acquired lock %q after %.3f s, with token %d.", r.name, time.Since(began).Seconds(), lock.Token())
	}
	return runLocked(lock, r, signals)
}

func runLocked(lock *lck.Lock, r lockRequest, signals *lockSignals) (int, error) {
	path, err := exec.LookPath(r.argv[0])
	if err != nil && !errors.Is(err, exec.ErrDot) { // the user's PATH applies, as in a shell
		return exitNotExecutable, err
	}
	status, err := lockjob.Run(lock, lockjob.Command{
		Name: r.name, Path: path, Args: r.argv, CloseLock: r.closeLock, Signals: signals.forward(),
		Env: append(os.Environ(), "COROSYNC_LOCK_NAME="+r.name, fmt.Sprint("COROSYNC_LOCK_TOKEN=", lock.Token())),
	})
	switch _, notExecutable := errors.AsType[*exec.Error](err); {
	case notExecutable:
		return exitNotExecutable, err
	case errors.Is(err, lck.ErrLost):
		return exitLockLost, fail(lockLost, "lock %q was lost, and the command was killed: "+
			"the lease expired, the node lost quorum, or the lock service exited", r.name)
	case err != nil:
		return exitSystem, err
	case status.Signaled():
		return exitSignalBase + int(status.Signal()), nil
	}
	return status.ExitStatus(), nil
}
