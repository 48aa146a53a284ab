package host

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// runLingering is run, but suspends the command before its first shutdown(2) until linger returns. Where ptrace(2) is
// not permitted, the command runs without the delay.
func runLingering(ctx context.Context, linger func(), argv ...string) (string, error) {
	runtime.LockOSThread() // the tracer is a thread
	defer runtime.UnlockOSThread()
	var out bytes.Buffer
	cmd := command(ctx, argv)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr.Ptrace = &out, &out, true
	if cmd.Start() != nil {
		return run(ctx, argv...)
	}
	if advanceTo(cmd.Process.Pid, unix.SYS_SHUTDOWN) {
		linger()
	}
	_ = unix.PtraceDetach(cmd.Process.Pid)
	err := cmd.Wait()
	return outcome(argv, out.Bytes(), err)
}

// advanceTo resumes a traced child until it enters a system call, and reports whether it did. It does not reap the child.
func advanceTo(pid, call int) bool {
	for {
		switch err := unix.Waitid(unix.P_PID, pid, new(unix.Siginfo), unix.WEXITED|unix.WSTOPPED|unix.WNOWAIT, nil); err {
		case nil:
		case unix.EINTR:
			continue
		default:
			return false
		}
		current, _ := os.ReadFile(fmt.Sprintf("/proc/%d/syscall", pid))
		if bytes.HasPrefix(current, fmt.Appendf(nil, "%d ", call)) {
			return true
		}
		if unix.PtraceSyscall(pid, 0) != nil {
			return false
		}
	}
}
