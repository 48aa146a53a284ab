package keeper

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

const (
	// jobProcessName is the argv[0] of a job's keeper. Its arguments are a name, jobFormat, and the path and argv of the command.
	jobProcessName = "corosync-lock-keeper"
	// jobFormat has the descriptors of the socket and of the lock, and JobOptions.CloseLock.
	jobFormat = "%d,%d,%t"
)

// keepJob is the main function of a job's keeper.
func keepJob(args []string) error {
	if len(args) < 3 {
		return errors.New("the command is missing")
	}
	var t tree
	var closeLock bool
	if _, err := fmt.Sscanf(args[0], jobFormat, &t.socket, &t.lock, &closeLock); err != nil {
		return err
	}
	if unix.CloseOnExec(t.socket); closeLock {
		unix.CloseOnExec(t.lock)
	}
	// The kernel does not repeat an alarm whose signal has no handler.
	for _, s := range []os.Signal{unix.SIGTERM, unix.SIGINT, unix.SIGHUP, unix.SIGQUIT, unix.SIGCONT} {
		if !signal.Ignored(s) { // otherwise the command inherits that, as under nohup(1)
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
	timer, timerErr := prepare()
	wake, alarmErr := newAlarm()
	if err := errors.Join(timerErr, alarmErr, wakeOn(t.socket), wakeOn(t.lock)); err != nil {
		return err
	}
	if !t.update() || !wake.set(t.deadline) || disconnected(t.lock) { // the caller may have been paused since the grant
		return nil
	}
	err := t.startJob(args[1], args[2:])
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return message{msgNotStarted, int64(errno), -1}.send(t.socket)
	}
	if err == nil {
		t.superviseJob(timer, wake)
	}
	return err
}

func disconnected(socket int) bool {
	ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(socket), Events: unix.POLLRDHUP}}, 0) // EINTR implies that it is not ready
	return ready > 0
}

func (t *tree) startJob(path string, argv []string) (err error) {
	attr := &os.ProcAttr{
		Env: commandEnv(), Files: []*os.File{os.Stdin, os.Stdout, os.Stderr}, Sys: &syscall.SysProcAttr{Pdeathsig: unix.SIGKILL},
	}
	t.command, err = os.StartProcess(path, argv, attr)
	if errors.Is(err, unix.ENOEXEC) { // a script without "#!", which execvp(3) accepts
		t.command, err = os.StartProcess("/bin/sh", append([]string{"/bin/sh", path}, argv[1:]...), attr)
	}
	return err
}

func (t *tree) superviseJob(timer int, wake alarm) {
	_ = message{msgStarted, int64(t.command.Pid), -1}.send(t.socket) // a caller that is gone is noticed by update
	_, _ = unix.Setsid()                                             // it fails only for the leader of a process group
	var killing atomic.Bool
	childless := reap(t.command.Pid, func(status unix.WaitStatus) {
		if !killing.Load() {
			_ = message{msgExited, int64(status), -1}.send(t.socket)
			_ = unix.Shutdown(t.socket, unix.SHUT_RD) // ends the loop below
		}
	})
	for alive := true; alive; {
		alive = t.await(timer) && t.update() && wake.set(t.deadline)
	}
	killing.Store(true)
	wake.set(hostio.LeaseNow())
	t.kill(childless)
}
