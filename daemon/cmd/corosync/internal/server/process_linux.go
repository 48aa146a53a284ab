package server

import (
	"errors"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/process/sched"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// schedule gives all threads the priority that the configuration asks for.
//
// If the system does not permit it, that is a warning. Only a malformed priority is an error.
func schedule(s *config.System, log logsys.Logger) error {
	prio, err := niceValue(s.Priority)
	if err != nil {
		return err
	}
	if s.MoveToRootCgroup == "yes" {
		moveToRootCgroup(log)
	}
	if s.SchedRR {
		err := sched.Set(sched.Highest)
		if err != nil && s.MoveToRootCgroup == "auto" {
			// A cgroup without realtime budget refuses; the root has one.
			moveToRootCgroup(log)
			err = sched.Set(sched.Highest)
		}
		prio = 0
		if err != nil {
			log.Warningf("Could not set SCHED_RR at priority %d: %s", sched.Highest, errnoText(err))
			prio = math.MinInt32
		}
	}
	if prio != 0 {
		// The kernel cuts the value to -20..19.
		if err := unix.Setpriority(unix.PRIO_PGRP, 0, prio); err != nil {
			log.Warningf("Could not set priority %d: %s", prio, errnoText(err))
		}
	}
	return nil
}

// niceValue reads system.priority.
func niceValue(s string) (int, error) {
	switch s {
	case "":
		return 0, nil
	case "max":
		return math.MinInt32, nil
	case "min":
		return math.MaxInt32, nil
	}
	n, err := strconv.ParseInt(s, 10, 32)
	if err != nil {
		return 0, fmt.Errorf("Priority value %s is invalid", s)
	}
	return int(n), nil
}

// moveToRootCgroup puts the process into the root of the cpu controller.
// Failures are warnings.
func moveToRootCgroup(log logsys.Logger) {
	tasks := "/sys/fs/cgroup/cpu/cgroup.procs" // the file "tasks" would move one thread only
	switch {
	case readable("/sys/fs/cgroup/cpu/cpu.rt_runtime_us"):
		log.Debugf("Moving main pid to cgroup v1 root cgroup")
	case readable("/sys/fs/cgroup/cgroup.procs"):
		log.Debugf("Moving main pid to cgroup v2 root cgroup")
		tasks = "/sys/fs/cgroup/cgroup.procs"
	default:
		log.Debugf("cpu.rt_runtime_us or cgroup.procs doesn't exist -> system without cgroup or with disabled CONFIG_RT_GROUP_SCHED")
		return
	}
	f, err := os.OpenFile(tasks, os.O_WRONLY, 0)
	if err != nil {
		log.Warningf("Can't open cgroups tasks file for writing")
		return
	}
	_, err = fmt.Fprintf(f, "%d\n", os.Getpid())
	if errors.Join(err, f.Close()) != nil {
		log.Warningf("Can't write corosync pid into cgroups tasks file")
	}
}

func readable(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	_ = f.Close()
	return true
}

// lockMemory locks the process into memory. Failures are warnings.
func lockMemory(log logsys.Logger) {
	if err := sched.LockMemory(); errors.Is(err, sched.ErrMemoryLimit) {
		log.Warningf("Could not increase RLIMIT_MEMLOCK, not locking memory: %s", errnoText(err))
	} else if err != nil {
		log.Warningf("Could not lock memory of service to avoid page faults: %s", errnoText(err))
	}
}

// errnoText is an errno as LOGSYS_PERROR writes it: `Operation not permitted (1)`.
func errnoText(err error) string {
	var errno unix.Errno
	if errors.As(err, &errno) {
		return fmt.Sprintf("%s (%d)", errText(errno), int(errno))
	}
	return err.Error()
}

// pidFile is the lock that keeps a second instance out, and tells scripts the
// process id.
type pidFile struct {
	path string
	f    *os.File
}

// LockPath is where the lock file is.
const LockPath = "/var/run/corosync.pid"

// acquire locks the file and writes the process id into it. The exit code goes
// with the error.
func acquire(path string, log logsys.Logger) (*pidFile, int) {
	p, err := lockFile(path)
	var text string
	switch {
	case err == nil:
		return p, ExitOK
	case errors.Is(err, errLocked):
		log.Errorf("Another Corosync instance is already running.")
		return nil, exitRunning
	case errors.Is(err, errOpen):
		text = "Corosync Executive couldn't create lock file."
	default:
		text = err.Error()
	}
	log.Errorf("%s", text)
	return nil, exitLock
}

var (
	errLocked = errors.New("locked by another process")
	errOpen   = errors.New("cannot create the lock file")
)

// lockFile locks the file and writes the process id into it. Errors other than errLocked and errOpen are texts of the C daemon.
func lockFile(path string) (*pidFile, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o640)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errOpen, err)
	}
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	for {
		err = unix.FcntlFlock(f.Fd(), unix.F_SETLK, &lock)
		if err != unix.EINTR {
			break
		}
	}
	if err != nil {
		_ = f.Close()
		if errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.EACCES) {
			return nil, errLocked
		}
		return nil, fmt.Errorf("Corosync Executive couldn't acquire lock. Error was %s", errText(err)) //nolint:staticcheck // see above
	}
	p := &pidFile{path, f}
	if err := f.Truncate(0); err != nil {
		p.release()
		return nil, fmt.Errorf("Corosync Executive couldn't truncate lock file. Error was %s", errText(err)) //nolint:staticcheck // see above
	}
	if _, err := f.WriteString(strconv.Itoa(os.Getpid()) + "\n"); err != nil {
		p.release()
		return nil, fmt.Errorf("Corosync Executive couldn't write pid to lock file. Error was %s", errText(err)) //nolint:staticcheck // see above
	}
	return p, nil
}

// release removes the file and ends the lock.
func (p *pidFile) release() {
	if p == nil || p.f == nil {
		return
	}
	_ = os.Remove(p.path)
	_ = p.f.Close()
}

// give ends the lock and leaves the file to the next process.
func (p *pidFile) give() {
	if p != nil {
		_ = p.f.Close()
		p.f = nil
	}
}

// errText is strerror of the errno in err.
func errText(err error) string {
	for e := err; e != nil; e = errors.Unwrap(e) {
		err = e
	}
	t := err.Error()
	if t == "" {
		return t
	}
	return strings.ToUpper(t[:1]) + t[1:]
}

// inheritedFD returns the descriptor that an environment variable names, and hides the variable from children.
func inheritedFD(variable string) (fd int, ok bool) {
	fd, err := strconv.Atoi(os.Getenv(variable))
	_ = os.Unsetenv(variable)
	return fd, err == nil && fd >= 3
}
