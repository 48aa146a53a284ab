package upgrade

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

var (
	// wrappers usually exit when their child does.
	wrappers = []string{"sh", "ash", "bash", "dash", "ksh", "zsh", "busybox", "su", "sudo", "runuser", "timeout"}
	// supervisors treat the exit of their child as the end of the service. Names are cut to 15 bytes.
	supervisors = []string{
		"systemd", "runsv", "s6-supervise", "supervise", "supervisord", "supervise-daemo",
		"tini", "docker-init", "dumb-init", "catatonit",
	}
)

// isWrapper looks at the executable too, because a script runs under its own name.
func isWrapper(p process) bool {
	exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", p.pid))
	return slices.Contains(wrappers, p.name) || slices.Contains(wrappers, filepath.Base(exe))
}

// followsMainPID reports whether p accepts a new main process through sd_notify.
func followsMainPID(p process) bool { return p.name == "systemd" && os.Getenv("NOTIFY_SOCKET") != "" }

// NeedsParent reports whether this foreground process has to call [BecomeParent] instead of exiting.
func NeedsParent() bool { return !followsMainPID(inspect(os.Getppid())) }

// CheckExit returns an error if the exit of a foreground daemon is likely to stop its container or
// service. Except for PID 1, this is a heuristic.
func CheckExit(pid int) error {
	if pid == 1 {
		return errors.New("the running daemon is PID 1, and its exit would stop the container")
	}
	child := inspect(pid)
	parent := inspect(child.parent)
	for parent.pid > 1 && isWrapper(parent) {
		child, parent = parent, inspect(parent.parent)
	}
	// An orphan keeps the session of its original parent.
	adopted := child.session != parent.session && child.session != child.pid
	if adopted || followsMainPID(parent) || parent.pid != 1 && !slices.Contains(supervisors, parent.name) {
		return nil
	}
	return fmt.Errorf("%s (PID %d) would treat the exit of the running daemon as the end of the container or service",
		parent.name, parent.pid)
}
