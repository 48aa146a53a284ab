package upgrade

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	pidFile       = "/var/run/corosync.pid"
	servicePrefix = "runtime.components."
)

// LocalKeys are the patterns of the further keys that [PendingLocally] reads.
var LocalKeys = []string{servicePrefix + "*.pid", servicePrefix + "*.program"}

// daemonPID returns "0" if the local daemon is not visible to this user or in this PID namespace.
func daemonPID() string {
	var lock unix.Flock_t
	if f, err := os.Open(pidFile); err == nil {
		lock.Type = unix.F_WRLCK
		_ = unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock)
		_ = f.Close()
	}
	return strconv.Itoa(int(lock.Pid))
}

// executable returns the path that a process was started from, and whether another file is there now.
func executable(pid string) (path string, replaced bool) {
	link, _ := os.Readlink("/proc/" + pid + "/exe")
	path, deleted := strings.CutSuffix(link, " (deleted)")
	_, err := os.Stat(path)
	return path, deleted && err == nil
}

// PendingLocally is [Pending] for the local node. With access to the daemon's process, it needs no
// support from the daemon and does not wait for its next check.
func PendingLocally(keys map[string]string) []string {
	path, replaced := executable(daemonPID())
	if path == "" {
		return Pending(keys)
	}
	names := strings.Fields(keys[KeyPending])
	if replaced {
		names = append(names, Daemon)
	}
	for key := range keys {
		if service, ok := strings.CutSuffix(key, ".pid"); ok && strings.HasPrefix(key, servicePrefix) {
			// The executable of a script is its interpreter, which is not upgraded with it.
			program, _ := filepath.EvalSymlinks(keys[service+".program"])
			if path, replaced := executable(keys[key]); replaced && (path == program || filepath.Ext(program) == ".lcrso") {
				names = append(names, strings.TrimPrefix(service, servicePrefix))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// HiddenFromDaemon reports whether an absolute path exists here but not in the daemon's mount namespace.
func HiddenFromDaemon(path string) bool {
	root := "/proc/" + daemonPID() + "/root"
	target, err := filepath.EvalSymlinks(path)
	if _, noAccess := os.Stat(root); err != nil || noAccess != nil {
		return false
	}
	_, linkErr := os.Lstat(root + path)
	_, targetErr := os.Stat(root + target)
	return linkErr != nil || targetErr != nil
}
