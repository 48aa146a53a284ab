package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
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

const lockLost api.Outcome = "lost"

type lockReport struct {
	Name string `json:"name,omitempty"`
	// Token is a string, because it exceeds the integers that a double represents.
	Token      uint64 `json:"token,omitempty,string"`
	ExitStatus int    `json:"exit_status"`
	// Detached: descendants of the command still hold the lock.
	Detached bool `json:"detached,omitempty"`
	// Survivors are the processes that could not be ended.
	Survivors []int `json:"survivors,omitempty"`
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
	if s.json || r.verbose || outcomeOf(err) != api.Busy {
		s.flush(err)
	}
	return result.ExitStatus
}

func (s *session) lockAndRun(ctx context.Context, r lockRequest, signals *lockSignals) (int, error) {
	client, began := lck.New(), time.Now()
	defer func() {
		if !s.report.Lock.Detached {
			_ = client.Close()
		}
	}()
	waiting, interruption := signals.interrupt(ctx)
	lock, err := s.acquire(waiting, client, r)
	switch sig := interruption(); {
	case sig != 0:
		return exitSignalBase + int(sig), fmt.Errorf("stopped waiting for lock %q: %v", r.name, sig)
	case errors.Is(err, lck.ErrHeld):
		return r.conflictCode, fail(api.Busy, "lock %q is held by another client", r.name)
	case err != nil:
		return exitNoLock, err
	}
	defer func() { // Close alone would return before the release, and the next command could find the lock held
		if s.report.Lock.Detached {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, minResponseTimeout)
		defer cancel()
		_ = lock.Unlock(ctx)
	}()
	if lock.Token() == 0 && !r.force {
		return exitNoLock, fail(api.NeedsForce, "a node runs a lock service without leases, so the command could run twice "+
			"during a partition; upgrade that node, or use --force")
	}
	if s.report.Lock.Token = lock.Token(); r.verbose {
		s.note("Acquired lock %q after %.3f s, with token %d.", r.name, time.Since(began).Seconds(), lock.Token())
	}
	return s.runLocked(lock, r, signals)
}

func (s *session) runLocked(lock *lck.Lock, r lockRequest, signals *lockSignals) (int, error) {
	path, err := exec.LookPath(r.argv[0])
	if err != nil && !errors.Is(err, exec.ErrDot) { // the user's PATH applies, as in a shell
		return exitNotExecutable, err
	}
	result := s.report.Lock
	status, err := lockjob.Run(lock, lockjob.Command{
		Name: r.name, Path: path, Args: r.argv, CloseLock: r.closeLock, Signals: signals.forward(),
		Env: append(os.Environ(), "COROSYNC_LOCK_NAME="+r.name, fmt.Sprint("COROSYNC_LOCK_TOKEN=", lock.Token())),
		Detached: func() {
			if result.Detached = true; r.verbose {
				s.note("The command has exited, and its remaining processes hold lock %q.", r.name)
			}
		},
		Survived: func(pid int, description string) {
			result.Survivors = append(result.Survivors, pid)
			s.note("corosyncctl: lock %q: %s", r.name, description)
		},
	})
	switch _, notExecutable := errors.AsType[*exec.Error](err); {
	case notExecutable:
		return exitNotExecutable, err
	case errors.Is(err, lck.ErrLost) && len(result.Survivors) > 0:
		return exitLockLost, fail(lockLost, "lock %q was lost, but processes of the command could not be ended: %v; "+
			"they may overlap with the next holder", r.name, result.Survivors)
	case errors.Is(err, lockjob.ErrStopped):
		return exitLockLost, fail(lockLost, "lock %q was given up, and the command was terminated: the daemon or the lock service is stopping", r.name)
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
