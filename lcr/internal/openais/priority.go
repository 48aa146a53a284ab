package openais

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// resetName is the argv[0] under which this executable resets its priority and executes argv[1:].
const resetName = "corosync-amf-exec"

// atNormalPriority keeps cmd from inheriting the priority of this process, which may be real-time.
//
// The child lowers its own priority after a first exec. Neither a thread of this process nor the
// child between fork and exec may be lower than the rest: the garbage collector spins on them.
func atNormalPriority(cmd *exec.Cmd) *exec.Cmd {
	path := cmd.Path
	if !filepath.IsAbs(path) {
		path = filepath.Join(cmd.Dir, path)
	}
	_, cmd.Err = exec.LookPath(path)
	cmd.Path, cmd.Args = "/proc/self/exe", append([]string{resetName}, cmd.Args...)
	return cmd
}

// init is the child's side. It runs on the main thread, which has the parent-death signal, and
// before any goroutine that could wait for it.
func init() {
	if len(os.Args) < 2 || os.Args[0] != resetName {
		return
	}
	debug.SetGCPercent(-1)
	_ = unix.SchedSetAttr(0, &unix.SchedAttr{Size: unix.SizeofSchedAttr, Policy: unix.SCHED_NORMAL}, 0) // also resets the nice value
	err := unix.Exec(os.Args[1], os.Args[1:], os.Environ())
	fmt.Fprintf(os.Stderr, "%s: %v\n", os.Args[1], err)
	os.Exit(127)
}
