package keeper

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// ErrKilled is the result of a job that was ended by its deadline, by the end of the lock's connection, or by Kill.
var ErrKilled = errors.New("the job was killed")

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
}

// Job is the caller's end of a job. Only Wait blocks.
type Job struct {
	end     Keeper
	path    string
	keeper  *exec.Cmd
	started chan struct{}
}

// StartJob starts a command with the descriptors and the process group of the caller. The caller must start no other process,
// and must call Wait.
func StartJob(o JobOptions) (*Job, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, os.NewSyscallError("socketpair", err)
	}
	defer func() { _ = unix.Close(pair[1]) }()
	j := &Job{end: Keeper{socket: os.NewFile(uintptr(pair[0]), "keeper")}, path: o.Path, started: make(chan struct{})}
	j.Extend(o.Deadline)
	if err = errors.Join(becomeSubreaper(), wakeOn(pair[0])); err == nil {
		err = j.start(o, pair[1])
	}
	if err != nil {
		_ = j.end.socket.Close()
		return nil, fmt.Errorf("cannot start %s: %w", jobProcessName, err)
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
	args := []string{jobProcessName, o.Name, fmt.Sprintf(jobFormat, fds[0], fds[1], o.CloseLock), o.Path}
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
func (j *Job) Kill() { j.end.Kill() }

// Started is closed, during Wait, once the command runs.
func (j *Job) Started() <-chan struct{} { return j.started }

// Signal sends a signal to the command, if that has started.
func (j *Job) Signal(s syscall.Signal) {
	j.end.control(func(socket int) { _ = message{msgSignal, int64(s), -1}.send(socket) })
}

// Wait returns the command's status when all processes have exited. An [exec.Error] means that it could not be executed.
func (j *Job) Wait() (syscall.WaitStatus, error) {
	defer func() { _ = j.end.socket.Close() }()
	last := j.listen()
	err := j.keeper.Wait()
	if err != nil { // its children are ours now
		new(tree).kill(reap(0, nil))
	}
	switch {
	case last.kind == msgExited:
		return syscall.WaitStatus(last.value), nil
	case last.kind == msgNotStarted:
		return 0, &exec.Error{Name: j.path, Err: syscall.Errno(last.value)}
	case err != nil:
		return 0, fmt.Errorf("the command was killed because %s failed: %w", jobProcessName, err)
	}
	return 0, ErrKilled
}

// listen reads until the keeper exits, and returns its last message.
func (j *Job) listen() (last message) {
	raw, err := j.end.socket.SyscallConn()
	if err != nil {
		return last
	}
	_ = raw.Read(func(socket uintptr) bool {
		for {
			m, err := receive(int(socket))
			if err == unix.ECONNRESET { // the keeper has left a deadline unread; its own messages follow
				continue
			}
			if err != nil {
				return err != unix.EAGAIN
			}
			if last = m; m.kind == msgStarted {
				close(j.started)
			}
		}
	})
	return last
}
