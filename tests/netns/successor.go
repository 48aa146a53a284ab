//go:build linux

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab"
)

const (
	// daemonName is the name of the Proc that follows the daemon through live upgrades.
	daemonName = "daemon"

	successorTimeout = 10 * time.Second
)

// lockHolder returns the process that has locked the pid file, in the hub's PID namespace, or 0.
func lockHolder(pidFile string) int {
	f, err := os.Open(pidFile)
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	if unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock) != nil || lock.Type == unix.F_UNLCK {
		return 0
	}
	return int(lock.Pid)
}

// awaitSuccessor returns the next holder of the pid file, or 0. A daemon removes the file when it
// stops, and leaves it when it is replaced.
func (p *Proc) awaitSuccessor() int {
	for end := time.Now().Add(successorTimeout); exists(p.pidFile) && time.Now().Before(end); {
		if pid := lockHolder(p.pidFile); pid != 0 {
			return pid
		}
		time.Sleep(time.Millisecond)
	}
	return 0
}

// followSuccessors is called when the original process has exited. It returns the status of the last
// process that has replaced it.
func (p *Proc) followSuccessors(status syscall.WaitStatus) syscall.WaitStatus {
	for status == 0 {
		p.searching.Store(true)
		pid := p.awaitSuccessor()
		p.searching.Store(false)
		if pid == 0 {
			break
		}
		status = p.node.waitOrphan(pid)
	}
	return status
}

// waitOrphan waits for a child of the node's init to exit.
func (n *Node) waitOrphan(pid int) syscall.WaitStatus {
	const killed = syscall.WaitStatus(unix.SIGKILL)
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, ids, found := strings.Cut(string(text), "\nNSpid:")
	if !found {
		return killed
	}
	ids, _, _ = strings.Cut(ids, "\n")
	inner := ids[strings.LastIndexByte(ids, '\t')+1:]
	for unix.Kill(pid, 0) == nil {
		time.Sleep(10 * time.Millisecond)
	}
	for end := time.Now().Add(2 * time.Second); time.Now().Before(end); time.Sleep(time.Millisecond) {
		exits, _ := os.ReadFile(filepath.Join(n.dir, lab.ExitsFile))
		_, record, _ := strings.Cut("\n"+string(exits), "\n"+inner+" ")
		var status syscall.WaitStatus
		if _, err := fmt.Sscan(record, &status); err == nil {
			return status
		}
	}
	return killed // together with init
}
