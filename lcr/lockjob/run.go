package lockjob

import (
	"errors"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/lcr/internal/keeper"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

const (
	// killLead is how long before the end of the lease the processes are killed.
	killLead = 100 * time.Millisecond
	// The keeper gets a new deadline after a quarter of the remaining time, within these bounds.
	minInterval = 20 * time.Millisecond
	maxInterval = 250 * time.Millisecond
)

// Command is what Run executes.
type Command struct {
	// Name identifies the keeper in the process list.
	Name string
	// Path, Args and Env are the arguments of execve(2).
	Path      string
	Args, Env []string
	// CloseLock keeps the command from inheriting the lock's connection.
	CloseLock bool
	// Signals are forwarded to the command.
	Signals <-chan syscall.Signal
}

// Run executes a command while the lock is held, and returns when it and all its descendants have exited. It does not unlock.
// The error is [lck.ErrLost] if the command was killed with the lock, and an [os/exec.Error] if it could not be executed.
//
// The caller should have no other child processes: if the keeper is killed, Run kills all of them.
func Run(lock *lck.Lock, c Command) (status syscall.WaitStatus, err error) {
	fd, unpin, err := lock.Pin()
	if err != nil {
		return 0, err
	}
	defer unpin()
	job, err := keeper.StartJob(keeper.JobOptions{
		Name: c.Name, Path: c.Path, Args: c.Args, Env: c.Env, Lock: fd, CloseLock: c.CloseLock, Deadline: deadline(lock),
	})
	if err != nil {
		return 0, err
	}
	done := make(chan struct{})
	defer close(done)
	go follow(lock, job, c.Signals, done)
	if status, err = job.Wait(); errors.Is(err, keeper.ErrKilled) {
		err = lck.ErrLost
	}
	return status, err
}

// follow passes the lease and the signals to the keeper.
func follow(lock *lck.Lock, job *keeper.Job, signals <-chan syscall.Signal, done <-chan struct{}) {
	var forwarded <-chan syscall.Signal
	for started := job.Started(); ; job.Extend(deadline(lock)) {
		select {
		case <-time.After(min(max(lock.Remaining()/4, minInterval), maxInterval)):
		case <-started:
			started, forwarded = nil, signals
		case s := <-forwarded:
			job.Signal(s)
		case <-lock.Lost():
			job.Kill()
			return
		case <-done:
			return
		}
	}
}

// deadline reads the clock first, so that a pause can only make the result earlier.
func deadline(lock *lck.Lock) time.Duration {
	now := hostio.LeaseNow()
	return now + min(lock.Remaining(), time.Hour) - killLead // without leases the sum would overflow
}
