package guardian

import (
	"os"
	"os/signal"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/process/sched"
)

// Descriptors of the guardian.
const (
	daemonFD = 3
	memoryFD = 4
)

// Exit codes of the guardian. Only the daemon that it leaves behind could read them.
const (
	exitDone  = 0
	exitUsage = 1
)

// IsGuardian reports whether the arguments of this process are those of a guardian.
func IsGuardian(args []string) bool { return len(args) > 0 && args[0] == Name }

// Run is the guardian: it waits for the death of the daemon, sends what is to be sent, and returns the exit code.
func Run(args []string) int {
	// Who ends a session or stops a service means the daemon. The guardian follows by itself.
	signal.Ignore(unix.SIGTERM, unix.SIGINT, unix.SIGHUP, unix.SIGQUIT, unix.SIGPIPE, unix.SIGUSR1, unix.SIGUSR2, unix.SIGALRM,
		unix.SIGTSTP, unix.SIGTTIN, unix.SIGTTOU)
	var st unix.Stat_t
	if unix.Fstat(memoryFD, &st) != nil || st.Size != memorySize {
		return exitUsage // somebody has tried the name
	}
	m := &memory{file: os.NewFile(memoryFD, "memfd")}
	prepare()
	for {
		poll := []unix.PollFd{{Fd: daemonFD, Events: unix.POLLIN}}
		switch _, err := unix.Poll(poll, -1); {
		case err == unix.EINTR:
			continue
		case err != nil || poll[0].Revents&unix.POLLIN == 0:
			return exitUsage
		}
		break
	}
	lock := os.Getenv(lockEnv)
	if len(args) > 1 {
		lock = args[1]
	}
	if locked(lock) {
		return exitDone
	}
	_ = m.speak() // nobody is left to be told
	return exitDone
}

// prepare makes the process survive what kills a daemon: the hunt for memory. None of it is needed to work.
func prepare() {
	_ = os.WriteFile("/proc/self/comm", []byte(Name), 0)
	// It has next to nothing to give back. The kernel spares it too when it kills the whole cgroup for want of memory.
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("-1000"), 0)
	_ = sched.LockMemory()
}

// locked reports whether a process has locked the pid file. The daemon that has died has not any more, so it is the next one.
func locked(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	return unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}
