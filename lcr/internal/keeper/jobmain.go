package keeper

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

const (
	// jobProcessName is the argv[0] of a job's keeper. Its arguments are a name, jobFormat, and the path and argv of the command.
	jobProcessName = "corosync-lock-keeper"
	// jobFormat has the descriptors of the socket and of the lock, JobOptions.CloseLock, and JobOptions.Token.
	jobFormat = "%d,%d,%t,%d"

	// connectTimeout bounds the keeper's wait for the lock service.
	connectTimeout = 10 * time.Second
	// settleTime lets processes that end together with the command do so before the caller returns.
	settleTime = 20 * time.Millisecond
)

// jobKeeper is the state of a job's keeper process.
type jobKeeper struct {
	tree
	timer     int
	wake      alarm
	lease     hostio.JobLease
	closeLock bool
	command   *os.Process
	group     int // the caller's process group

	// forwarded is the last signal that only the command has received.
	forwarded syscall.Signal
	detached  bool
}

// keepJob is the main function of a job's keeper.
func keepJob(args []string) error {
	if len(args) < 3 {
		return errors.New("the command is missing")
	}
	k := &jobKeeper{group: unix.Getpgrp()}
	var token uint64
	if _, err := fmt.Sscanf(args[0], jobFormat, &k.socket, &k.lock, &k.closeLock, &token); err != nil {
		return err
	}
	if unix.CloseOnExec(k.socket); k.closeLock {
		unix.CloseOnExec(k.lock)
	}
	early := catchSignals()
	var timerErr, alarmErr error
	k.timer, timerErr = prepare()
	k.wake, alarmErr = newAlarm()
	if err := errors.Join(timerErr, alarmErr, wakeOn(k.socket), wakeOn(k.lock)); err != nil {
		return err
	}
	if ready, err := k.connect(token); !ready {
		return err
	}
	err := k.startJob(args[1], args[2:])
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return message{msgNotStarted, int64(errno), -1}.send(k.socket)
	} else if err != nil {
		return err
	}
	_, _ = unix.Setsid() // it fails only for the leader of a process group
	for range len(early) {
		_ = k.command.Signal(<-early) // sent to the group before the command was in it
	}
	k.signal = k.forward
	k.tell(msgStarted, k.command.Pid)
	k.supervise()
	return nil
}

func catchSignals() <-chan os.Signal {
	signal.Notify(make(chan os.Signal, 1), unix.SIGCONT) // the kernel does not repeat an alarm whose signal has no handler
	caught := make(chan os.Signal, len(jobSignals))
	for _, s := range jobSignals {
		if !signal.Ignored(s) { // otherwise the command inherits that, as under nohup(1)
			signal.Notify(caught, s)
		}
	}
	return caught
}

// connect reports whether the command may start. The caller may have been paused since the grant.
func (k *jobKeeper) connect(token uint64) (ready bool, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), connectTimeout)
	defer cancel()
	k.lease, err = hostio.WatchJobLease(ctx, token)
	if !k.followCaller() || disconnected(k.lock) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	select {
	case <-k.lease.Stopping():
		k.tell(msgStopped, 0)
		return false, nil
	default:
		return true, nil
	}
}

func disconnected(socket int) bool {
	ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(socket), Events: unix.POLLRDHUP}}, 0) // EINTR implies that it is not ready
	return ready > 0
}

func (k *jobKeeper) startJob(path string, argv []string) (err error) {
	attr := &os.ProcAttr{
		Env: commandEnv(), Files: []*os.File{os.Stdin, os.Stdout, os.Stderr}, Sys: &syscall.SysProcAttr{Pdeathsig: unix.SIGKILL},
	}
	k.command, err = os.StartProcess(path, argv, attr)
	if errors.Is(err, unix.ENOEXEC) { // a script without "#!", which execvp(3) accepts
		k.command, err = os.StartProcess("/bin/sh", append([]string{"/bin/sh", path}, argv[1:]...), attr)
	}
	return err
}

// tell reports whether the caller is still there.
func (k *jobKeeper) tell(kind byte, value int) bool {
	return message{kind, int64(value), -1}.send(k.socket) == nil
}

// forward passes a signal to the command, unless that has received it as a member of the caller's process group.
func (k *jobKeeper) forward(m message) {
	if group, _ := unix.Getpgid(k.command.Pid); m.kind == msgSignal || group != k.group {
		k.forwarded = syscall.Signal(m.value)
		_ = k.command.Signal(k.forwarded) // it may have exited
	}
}

func (k *jobKeeper) followCaller() bool { return k.update() && k.wake.set(k.deadline) }

// guard repeats step on its own goroutine, which nothing else can delay. The channel is closed when the processes must end.
func guard(step func() bool) <-chan struct{} {
	lost := make(chan struct{})
	go func() {
		defer close(lost)
		for alive := true; alive; {
			alive = step()
		}
	}()
	return lost
}

// supervise returns when no process is left that holds the lock.
func (k *jobKeeper) supervise() {
	exited := make(chan unix.WaitStatus, 1)
	childless := reap(k.command.Pid, func(status unix.WaitStatus) { exited <- status })
	lost := guard(func() bool { return k.await(k.timer, k.socket, k.deadline) && k.followCaller() })
	select {
	case <-lost:
	case <-k.lease.Stopping():
		k.tell(msgStopped, 0)
		terminate(unix.SIGTERM, childless, lost)
	case status := <-exited:
		if status.Signal() != unix.SIGKILL && hasDescendants(childless) && (status.Signaled() || !k.closeLock) {
			_ = unix.Shutdown(k.socket, unix.SHUT_RD) // ends the guard
			<-lost
			k.linger(status, childless)
			return
		}
		if k.tell(msgExited, int(status)); status.Signal() != unix.SIGKILL {
			return
		}
	}
	k.killJob(childless)
}

func hasDescendants(childless <-chan struct{}) bool {
	select {
	case <-childless:
	case <-time.After(settleTime):
	}
	return hasChildren()
}

func hasChildren() bool {
	return unix.Waitid(unix.P_ALL, 0, new(unix.Siginfo), unix.WEXITED|unix.WNOHANG|unix.WNOWAIT|unix.WALL, nil) != unix.ECHILD
}

// terminate sends a signal to all descendants, unless it is 0, and gives them time to exit. They are listed first, so that
// the commands of their signal handlers are spared.
func terminate(s syscall.Signal, childless, lost <-chan struct{}) {
	if s != 0 {
		go func() {
			for _, p := range parentsFirst(descendants(os.Getpid())) {
				_ = p.signal(s) // one that survives is reported later
				p.close()
			}
		}()
	}
	select {
	case <-childless:
	case <-lost:
	case <-time.After(hostio.JobStopTimeout):
	}
}

func (k *jobKeeper) killJob(childless <-chan struct{}) {
	k.wake.set(hostio.LeaseNow())
	k.kill(childless, func(pid int) {
		if k.detached || !k.tell(msgSurvivor, pid) {
			complain(Describe(pid))
		}
	})
}

// complain bypasses os.Stderr, which exits at a broken pipe.
func complain(text string) {
	_, _ = unix.Write(unix.Stderr, fmt.Appendf(nil, "%s %s: %s\n", jobProcessName, os.Args[1], text))
}
