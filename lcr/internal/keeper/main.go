package keeper

import (
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

const (
	// processName is the argv[0] under which this executable is a keeper. Its arguments are a name, and optionally the path
	// and argv of the command.
	processName = "corosync-amf-keeper"
	// envPrefix marks the command's variables, so that those such as GODEBUG or LD_PRELOAD do not affect the keeper.
	envPrefix = "COMPONENT_"
	socketFD  = 3

	// The interval between rounds of killing doubles from minRound to maxRound.
	minRound = time.Millisecond
	maxRound = 100 * time.Millisecond
)

// init is the keeper's side. It runs on the main thread, whose exit triggers the command's parent-death signal.
func init() {
	if len(os.Args) < 2 || os.Args[0] != processName && os.Args[0] != jobProcessName {
		return
	}
	run := keep
	if os.Args[0] == jobProcessName {
		run = keepJob
	}
	if err := run(os.Args[2:]); err != nil {
		fmt.Fprintf(os.Stderr, "%s %s: %v\n", os.Args[0], os.Args[1], err)
		os.Exit(1)
	}
	os.Exit(0)
}

// tree is the state of the keeper process.
type tree struct {
	socket   int
	lock     int           // the connection that holds a job's lock, or -1
	signal   func(message) // for a job
	deadline time.Duration
	adopted  []process
}

func keep(command []string) error {
	unix.CloseOnExec(socketFD)
	// systemd signals every process of the unit. Ignoring the signals instead would be inherited by the command.
	signal.Notify(make(chan os.Signal, 1), unix.SIGTERM, unix.SIGINT, unix.SIGHUP)
	timer, err := prepare()
	if err != nil {
		return err
	}
	t := tree{socket: socketFD, lock: -1}
	pid := 0
	alive := t.update()
	if alive && len(command) > 0 {
		if pid, err = start(command[0], command[1:]); err != nil {
			return err
		}
	}
	childless := reap(pid, func(status unix.WaitStatus) {
		if status != 0 {
			_ = message{msgFailed, int64(max(status.ExitStatus(), int(status.Signal()))), -1}.send(socketFD)
		}
	})
	for alive && t.await(timer, t.socket, t.deadline) {
		alive = t.update()
	}
	t.kill(childless, func(pid int) { _ = message{msgSurvivor, int64(pid), -1}.send(socketFD) })
	return nil
}

func becomeSubreaper() error {
	return os.NewSyscallError("prctl", unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0))
}

// prepare makes this process a subreaper, and returns the timer for await.
func prepare() (timer int, err error) {
	if err := becomeSubreaper(); err != nil {
		return -1, err
	}
	timer, err = unix.TimerfdCreate(unix.CLOCK_BOOTTIME, unix.TFD_CLOEXEC)
	return timer, os.NewSyscallError("timerfd_create", err)
}

func commandEnv() []string {
	env := os.Environ()
	for i := range env {
		env[i] = strings.TrimPrefix(env[i], envPrefix)
	}
	return env
}

func start(path string, argv []string) (pid int, err error) {
	pid, err = syscall.ForkExec(path, argv, &syscall.ProcAttr{
		Env: commandEnv(), Files: []uintptr{0, 1, 2}, Sys: &syscall.SysProcAttr{Setsid: true, Pdeathsig: unix.SIGKILL},
	})
	if err == nil {
		_ = message{msgStarted, int64(pid), -1}.send(socketFD) // a service that is gone is noticed by update
	}
	return pid, err
}

// reap calls exited with the command's status. It closes the channel when there is no child, and therefore no descendant.
func reap(command int, exited func(unix.WaitStatus)) <-chan struct{} {
	childless := make(chan struct{})
	go func() {
		defer close(childless)
		for {
			var status unix.WaitStatus
			pid, err := unix.Wait4(-1, &status, unix.WALL, nil)
			if err == unix.ECHILD {
				return
			}
			if err == nil && pid == command {
				command = 0
				exited(status)
			}
		}
	}()
	return childless
}

// update reads the pending messages, and reports whether the processes may continue.
func (t *tree) update() bool {
	for {
		m, err := receive(t.socket)
		switch {
		case err != nil:
			return err == unix.EAGAIN && hostio.LeaseNow() < t.deadline
		case m.kind == msgDeadline:
			t.deadline = time.Duration(m.value)
		case (m.kind == msgSignal || m.kind == msgGroupSignal) && t.signal != nil:
			t.signal(m)
		case m.kind == msgAdopt && m.fd >= 0:
			t.adopted = append(t.adopted, process{int(m.value), m.fd})
		}
	}
}

// await waits for a message on socket, or until a value of hostio.LeaseNow.
// It returns false if it cannot, or if the service has closed the lock's connection.
func (t *tree) await(timer, socket int, until time.Duration) bool {
	at := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(min(until, hostio.LeaseNow()+time.Hour)))} // fits a 32-bit time_t
	if unix.TimerfdSettime(timer, unix.TFD_TIMER_ABSTIME, &at, nil) != nil {
		return false
	}
	fds := []unix.PollFd{
		{Fd: int32(t.lock), Events: unix.POLLRDHUP}, {Fd: int32(socket), Events: unix.POLLIN}, {Fd: int32(timer), Events: unix.POLLIN},
	}
	_, err := unix.Poll(fds, -1)
	return (err == nil || err == unix.EINTR) && fds[0].Revents == 0
}

// kill repeats until no child is left, because a process may fork while it is being killed.
func (t *tree) kill(childless <-chan struct{}, survived func(pid int)) {
	go sweep(childless, survived)
	var dying []process
	for _, p := range t.adopted {
		dying = append(dying, p.killTree()...)
	}
	for round := minRound; ; round = min(2*round, maxRound) {
		killDownwards(openChildren(os.Getpid()))
		select {
		case <-childless:
			awaitAll(dying)
			return
		case <-time.After(round):
		}
	}
}
