package upgrade

import (
	"os"
	"os/signal"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// ParentName is the name and argv[0] of a replaced daemon that remains as the parent of its successors.
	ParentName = "corosync-parent"
	// ParentEnv passes the ID of that process to all successors.
	ParentEnv = "COROSYNC_GO_PARENT_PID"

	// lockTimeout bounds the time between the exit of a replaced daemon and the update of the pid file.
	lockTimeout = 10 * time.Second
	// crashTimeout replaces it after a crash. It also lets the crash notifier run before a container stops.
	crashTimeout = 500 * time.Millisecond
)

// Signals are those that the daemon handles.
var Signals = []os.Signal{unix.SIGTERM, unix.SIGINT, unix.SIGQUIT, unix.SIGHUP, unix.SIGUSR2, unix.SIGSEGV, unix.SIGABRT}

// BecomeParent turns a replaced daemon into a minimal init for its child, the new daemon. It executes
// itself to release its sockets and memory, and closes control once it forwards signals. It does not return.
func BecomeParent(daemon int, pidFile string, control int) {
	_ = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
	_, _ = unix.FcntlInt(uintptr(control), unix.F_SETFD, 0)
	signal.Ignore(unix.SIGHUP) // must not be fatal while the runtime starts
	args := []string{ParentName, pidFile, strconv.Itoa(daemon), strconv.Itoa(control)}
	_ = unix.Exec("/proc/self/exe", args, []string{"GOMAXPROCS=1"})
	signal.Reset()
	os.Exit(RunParent(args)) // leaked resources are better than a stopped container
}

// IsParent reports whether args come from BecomeParent.
func IsParent(args []string) bool { return len(args) == 4 && args[0] == ParentName }

// RunParent forwards signals to the current daemon, reaps orphans, and returns the exit code of the last daemon.
func RunParent(args []string) int {
	forward, children := make(chan os.Signal, 16), make(chan os.Signal, 1)
	signal.Notify(forward, Signals...)
	signal.Notify(children, unix.SIGCHLD)
	p := parent{pidFile: args[1]}
	p.daemon, _ = strconv.Atoi(args[2])
	control, err := strconv.Atoi(args[3])
	if err != nil || !isChild(p.daemon) {
		return 1
	}
	_ = os.WriteFile("/proc/self/comm", []byte(ParentName), 0)
	_ = unix.Close(control)
	for {
		if status, exited := p.reap(); exited {
			return exitCode(status)
		}
		select {
		case <-children:
		case sig := <-forward:
			p.findSuccessor()
			_ = unix.Kill(p.daemon, sig.(unix.Signal))
		}
	}
}

type parent struct {
	pidFile string
	daemon  int
}

func isChild(pid int) bool {
	return unix.Waitid(unix.P_PID, pid, new(unix.Siginfo), unix.WEXITED|unix.WNOHANG|unix.WNOWAIT, nil) == nil
}

// reap collects the children that have exited, and reports whether the last daemon is among them.
func (p *parent) reap() (status unix.WaitStatus, exited bool) {
	for {
		pid, _ := unix.Wait4(-1, &status, unix.WNOHANG, nil)
		if pid <= 0 {
			return 0, false
		}
		if pid == p.daemon && !p.awaitSuccessor(status) {
			return status, true
		}
	}
}

// awaitSuccessor relies on the pid file: a daemon removes it when it stops, and leaves it when it is replaced.
func (p *parent) awaitSuccessor(status unix.WaitStatus) bool {
	timeout := crashTimeout
	if _, err := os.Stat(p.pidFile); err == nil && status == 0 {
		timeout = lockTimeout
	}
	for start := time.Now(); time.Since(start) < timeout; time.Sleep(2 * time.Millisecond) {
		if p.findSuccessor() {
			return true
		}
		if _, err := os.Stat(p.pidFile); err != nil {
			timeout = crashTimeout
		}
	}
	return false
}

func (p *parent) findSuccessor() bool {
	text, _ := os.ReadFile(p.pidFile)
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil || pid == p.daemon {
		return false
	}
	// The successor is the old daemon's child until that has finished exiting, and ours afterwards. Check in that order.
	if inspect(pid).parent != p.daemon && !isChild(pid) {
		return false
	}
	p.daemon = pid
	return true
}

func exitCode(status unix.WaitStatus) int {
	if !status.Signaled() {
		return status.ExitStatus()
	}
	if status.Signal() == unix.SIGKILL {
		_ = unix.Kill(os.Getpid(), unix.SIGKILL) // has no effect on PID 1
	}
	return 128 + int(status.Signal())
}

// DieWithParent stands in for SIGKILL, which cannot be forwarded: from now on, this process is killed
// when the one in [ParentEnv] is gone. Without such a process it does nothing.
func DieWithParent() {
	pid, _ := strconv.Atoi(os.Getenv(ParentEnv))
	if inspect(pid).name != ParentName {
		return
	}
	fd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return
	}
	go func() {
		for err = unix.EINTR; err == unix.EINTR; {
			_, err = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, -1)
		}
		if err == nil {
			_ = unix.Kill(os.Getpid(), unix.SIGKILL)
		}
	}()
}
