package keeper

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// ErrKilled is the result of a job that was ended by its deadline, by the end of the lock's connection, or by Kill.
var ErrKilled = errors.New("the job was killed")

// ErrStopped is the result of a job that was ended before an orderly stop of the lock service.
var ErrStopped = errors.New("the job was stopped")

// JobOptions describe a job.
type JobOptions struct {
	// Name identifies the keeper in the process list.
	Name string
	// Path, Args and Env are the arguments of execve(2).
	Path      string
	Args, Env []string
	// Lock is the socket that holds the lock. The command inherits it unless CloseLock is set.
	Lock      int
	CloseLock bool
	// Deadline is the first deadline, a value of hostio.LeaseNow.
	Deadline time.Duration
	// Token is that of the lock.
	Token uint64
	// Signals, Detached and Survived are described in package lockjob.
	Signals  <-chan syscall.Signal
	Detached func()
	Survived func(pid int, description string)
}

// Job is the caller's end of a job. Only Wait blocks.
type Job struct {
	end     Keeper
	options JobOptions
	keeper  *exec.Cmd
	witness witness
	killed  chan struct{}
}

// StartJob starts a command with the descriptors and the process group of the caller. The caller must start no other process,
// and must call Wait.
func StartJob(o JobOptions) (*Job, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, os.NewSyscallError("socketpair", err)
	}
	defer func() { _ = unix.Close(pair[1]) }()
	j := &Job{end: Keeper{socket: os.NewFile(uintptr(pair[0]), "keeper")}, options: o, killed: make(chan struct{}, 1)}
	j.Extend(o.Deadline)
	runtime.LockOSThread() // lists of children are per thread, and then show the keeper first
	defer runtime.UnlockOSThread()
	if err = errors.Join(becomeSubreaper(), wakeOn(pair[0])); err == nil {
		err = j.start(o, pair[1])
	}
	if err != nil {
		_ = j.end.socket.Close()
		return nil, fmt.Errorf("cannot start %s: %w", jobProcessName, err)
	}
	if o.Signals != nil {
		j.witness.start()
	}
	return j, nil
}

// start does not use ExtraFiles, which would replace descriptors that the command is to inherit.
func (j *Job) start(o JobOptions, socket int) (err error) {
	const lowest = 10 // shell scripts redirect those below
	fds := []int{socket, o.Lock}
	for i := range fds {
		if fds[i], err = unix.FcntlInt(uintptr(fds[i]), unix.F_DUPFD, lowest); err != nil {
			return os.NewSyscallError("fcntl", err)
		}
		defer func() { _ = unix.Close(fds[i]) }()
	}
	args := []string{jobProcessName, o.Name, fmt.Sprintf(jobFormat, fds[0], fds[1], o.CloseLock, o.Token), o.Path}
	j.keeper = &exec.Cmd{
		Path: "/proc/self/exe", Args: append(args, o.Args...), Env: []string{}, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
	}
	for _, variable := range o.Env {
		j.keeper.Env = append(j.keeper.Env, envPrefix+variable)
	}
	return j.keeper.Start()
}

// Extend sets a new deadline.
func (j *Job) Extend(deadline time.Duration) { j.end.Extend(deadline) }

// Kill has all processes killed. It may be called repeatedly.
func (j *Job) Kill() {
	j.end.Kill()
	select {
	case j.killed <- struct{}{}:
	default:
	}
}

func (j *Job) signal(s syscall.Signal, group bool) {
	m := message{msgSignal, int64(s), -1}
	if group {
		m.kind = msgGroupSignal
	}
	j.end.control(func(socket int) { _ = m.send(socket) })
}

// Wait returns the command's status when the processes that hold the lock have exited, or earlier as JobOptions describes.
// An [exec.Error] means that it could not be executed.
func (j *Job) Wait() (syscall.WaitStatus, error) {
	messages, started, done, ended := make(chan message), make(chan struct{}), make(chan struct{}), make(chan error, 1)
	var relay sync.WaitGroup
	defer func() {
		close(done)
		_ = j.end.socket.Close()
		relay.Wait()
	}()
	relay.Go(func() { j.witness.relay(j.options.Signals, started, done, j.signal) })
	go func() {
		ended <- j.follow(func(m message) {
			select {
			case messages <- m:
			case <-done:
			}
		})
	}()
	return j.collect(messages, started, ended)
}

func (j *Job) collect(messages <-chan message, started chan<- struct{}, ended <-chan error) (syscall.WaitStatus, error) {
	var last message
	var killed <-chan struct{} // nil until a process has survived
	var giveUp <-chan time.Time
	for {
		select {
		case <-killed:
			giveUp = time.After(maxRound) // further survivors follow at once
		case <-giveUp:
			return j.result(last, nil)
		case failure := <-ended:
			return j.result(last, failure)
		case m := <-messages:
			switch {
			case m.kind == msgStarted:
				close(started)
			case m.kind == msgSurvivor && j.options.Survived != nil:
				j.options.Survived(int(m.value), Describe(int(m.value)))
				killed = j.killed
			case m.kind == msgDetached && j.options.Detached != nil:
				j.options.Detached()
				return j.result(m, nil)
			case m.kind != msgSurvivor:
				last = m
			}
		}
	}
}

func (j *Job) result(last message, failure error) (syscall.WaitStatus, error) {
	switch {
	case last.kind == msgExited || last.kind == msgDetached && failure == nil:
		return syscall.WaitStatus(last.value), nil
	case last.kind == msgNotStarted:
		return 0, &exec.Error{Name: j.options.Path, Err: syscall.Errno(last.value)}
	case failure != nil:
		return 0, fmt.Errorf("the command was killed because %s failed: %w", jobProcessName, failure)
	case last.kind == msgStopped:
		return 0, ErrStopped
	}
	return 0, ErrKilled
}

// follow passes on the keeper's messages until it exits. If it has failed, its children are ours, and are killed.
func (j *Job) follow(pass func(message)) error {
	if err := j.listen(pass); err != nil { // Wait has returned
		return err
	}
	err := j.keeper.Wait()
	if err != nil {
		new(tree).kill(reap(0, nil), func(pid int) { pass(message{msgSurvivor, int64(pid), -1}) })
	}
	return err
}

// listen reads until the keeper exits, or the socket is closed.
func (j *Job) listen(pass func(message)) error {
	raw, err := j.end.socket.SyscallConn()
	if err != nil {
		return err
	}
	return raw.Read(func(socket uintptr) bool {
		for {
			m, err := receive(int(socket))
			if err == unix.ECONNRESET { // the keeper has left a deadline unread; its own messages follow
				continue
			}
			if err != nil {
				return err != unix.EAGAIN
			}
			pass(m)
		}
	})
}
