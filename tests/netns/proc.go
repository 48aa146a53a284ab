//go:build linux

package netns

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/tests/await"
)

// Proc is a process inside a node, started by [Node.Spawn] or [Node.Start].
type Proc struct {
	Name string
	Log  string // file with its standard output and error

	node *Node
	cmd  *exec.Cmd // nsenter; the program is its only child
	pid  int       // of the program, as the hub sees it
	done chan struct{}
	// first has a pidfd of the program. After a live upgrade, pid can belong to a process of another test.
	first *os.Process

	pidFile   string             // of a daemon that can be replaced, as the hub sees it
	searching atomic.Bool        // one daemon has exited, and the next has not locked pidFile yet
	status    syscall.WaitStatus // valid once done is closed
}

// spawn runs argv in the node with output appended to the file log.
func (n *Node) spawn(name, log string, stdin *os.File, env []string, argv ...string) (*Proc, error) {
	f, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	cmd := n.Command(argv...)
	cmd.Stdout, cmd.Stderr = f, f
	if stdin != nil {
		cmd.Stdin = stdin
	}
	cmd.Env = append(cmd.Env, env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Proc{Name: name, Log: log, node: n, cmd: cmd, done: make(chan struct{})}
	if name == daemonName && n.Daemon.Name != "c" {
		p.pidFile = fmt.Sprintf("/proc/%d/root/run/corosync.pid", n.InitPID())
	}
	// nsenter forks to enter the pid namespace; the child may not be there yet.
	deadline := time.Now().Add(5 * time.Second)
	for p.pid == 0 && time.Now().Before(deadline) {
		p.pid = onlyChild(cmd.Process.Pid)
		if p.pid == 0 {
			if lab.Exited(cmd.Process.Pid) {
				break
			}
			time.Sleep(time.Millisecond)
		}
	}
	if p.pid > 0 {
		p.first, _ = os.FindProcess(p.pid) // it cannot fail on Linux
	}
	go func() {
		_ = cmd.Wait() // the state tells all
		status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus)
		p.status = p.followSuccessors(status)
		close(p.done)
	}()
	return p, nil
}

func onlyChild(pid int) int {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	if err != nil {
		return 0
	}
	f := strings.Fields(string(b))
	if len(f) == 0 {
		return 0
	}
	c, _ := strconv.Atoi(f[0])
	return c
}

// PID is the program's process id in the hub's pid namespace. After a live upgrade it is that of the new daemon.
func (p *Proc) PID() int {
	if p.pidFile == "" || !p.Running() {
		return p.pid
	}
	if p.searching.Load() {
		return cmp.Or(p.awaitSuccessor(), p.pid)
	}
	return cmp.Or(lockHolder(p.pidFile), p.pid)
}

// Running reports whether the process has not ended.
func (p *Proc) Running() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Done is closed when the process has ended.
func (p *Proc) Done() <-chan struct{} { return p.done }

// Signal sends s to the program; sending to an ended one does nothing.
func (p *Proc) Signal(s syscall.Signal) {
	if p.pid > 0 && p.Running() {
		_ = unix.Kill(p.PID(), s)
	}
}

// Stop stops the program's execution until Continue.
// It waits for all threads.
func (p *Proc) Stop() {
	p.Signal(unix.SIGSTOP)
	if p.pid > 0 && p.Running() {
		_ = await.Poll(stopTimeout, await.Stopped(p.PID()))
	}
}

// stopTimeout bounds the wait for a thread that cannot be interrupted, such as one that is blocked on a frozen disk.
const stopTimeout = 2 * time.Second

// Continue ends Stop.
func (p *Proc) Continue() { p.resume() }

// resume continues the program and nsenter, which stops itself when its child
// is stopped and would never reap it.
func (p *Proc) resume() {
	p.Signal(unix.SIGCONT)
	if p.Running() {
		_ = p.cmd.Process.Signal(unix.SIGCONT)
	}
}

// Wait waits up to d for the end and returns the exit code, or -signal. ok is
// false if the process still runs.
func (p *Proc) Wait(d time.Duration) (code int, ok bool) {
	select {
	case <-p.done:
	case <-time.After(d):
		return 0, false
	}
	if p.status.Signaled() {
		return -int(p.status.Signal()), true
	}
	return p.status.ExitStatus(), true
}

// kill ends the process and waits until it is reaped.
func (p *Proc) kill() {
	if !p.Running() {
		return
	}
	if p.pid > 0 {
		p.Signal(unix.SIGKILL)
		_ = p.first.Kill()
	}
	p.resume()
	select {
	case <-p.done:
	case <-time.After(5 * time.Second):
		_ = unix.Kill(-p.cmd.Process.Pid, unix.SIGKILL)
	}
}

// Output returns what the process has written so far.
func (p *Proc) Output() string {
	b, _ := os.ReadFile(p.Log) // an absent file is no output
	return string(b)
}
