package agent

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

const (
	supervisorName = "fence-agent-supervisor"
	controlFD      = 3
)

// Supervise must be the first call of an executable that runs commands. It returns unless this process is a supervisor.
//
// A supervisor is the parent of one agent, and adopts its orphans. It kills them all when the agent exits, the deadline
// passes or the control socket ends. A process group would not do: agents give ssh and telnet sessions of their own, and
// a service that is paused or dead kills nothing.
func Supervise() {
	if len(os.Args) < 3 || os.Args[0] != supervisorName {
		return
	}
	control := os.NewFile(controlFD, "control")
	if status, err := supervise(control, os.Args[1], os.Args[2:]); err != nil {
		_, _ = fmt.Fprint(control, err) // the service may be gone
	} else {
		_, _ = fmt.Fprint(control, uint32(status))
	}
	killDescendants()
	os.Exit(0)
}

func supervise(control *os.File, deadline string, args []string) (syscall.WaitStatus, error) {
	at, err := time.ParseDuration(deadline)
	if err != nil {
		return 0, err
	}
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	ctx, cancel := context.WithTimeout(ctx, at-hostio.LeaseNow())
	go func() {
		_, _ = control.Read(make([]byte, 1))
		cancel()
	}()
	_ = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) // an emulator may lack it, and must still fence
	for _, fd := range numbersIn("/proc/self/fd") {
		if fd >= controlFD {
			syscall.CloseOnExec(fd)
		}
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // that signal follows the thread
	if err := cmd.Run(); cmd.ProcessState == nil {
		return 0, err
	}
	return cmd.ProcessState.Sys().(syscall.WaitStatus), nil
}

// killDescendants returns when there is no child left. The children of a killed one become children of this process.
func killDescendants() {
	for {
		switch reaped, err := syscall.Wait4(-1, nil, syscall.WNOHANG|syscall.WALL, nil); {
		case err != nil:
			return
		case reaped == 0:
			killChildren()
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func killChildren() {
	parent := fmt.Appendf(nil, "\nPPid:\t%d\n", os.Getpid())
	for _, pid := range numbersIn("/proc") {
		if status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)); bytes.Contains(status, parent) {
			_ = syscall.Kill(pid, syscall.SIGKILL) // its ID is not reused before it is reaped
		}
	}
}

// numbersIn lists the numeric names in a directory of /proc, from which this process was started.
func numbersIn(dir string) (numbers []int) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if n, err := strconv.Atoi(entry.Name()); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}
