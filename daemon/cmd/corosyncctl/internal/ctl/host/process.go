package host

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

const (
	// StopTimeout is how long Pacemaker's unit may take to stop its resources.
	StopTimeout  = 30 * time.Minute
	pollInterval = 200 * time.Millisecond
)

// Program returns the path of an executable beside this one, or else its name for a search in PATH.
func Program(name string) string {
	if self, err := os.Executable(); err == nil && nodestate.Exists(filepath.Join(filepath.Dir(self), name)) {
		return filepath.Join(filepath.Dir(self), name)
	}
	return name
}

// run returns the output of a command, which is also part of any error.
func run(ctx context.Context, argv ...string) (string, error) {
	out, err := command(ctx, argv).CombinedOutput()
	return outcome(argv, out, err)
}

func command(ctx context.Context, argv []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, Program(argv[0]), argv[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is for the caller to handle
	return cmd
}

func outcome(argv []string, out []byte, err error) (string, error) {
	if out = bytes.TrimSpace(out); err != nil {
		err = fmt.Errorf("%s: %w\n%s", strings.Join(argv, " "), err, out)
	}
	return string(out), err
}

// Await polls a condition, and reports whether it held before the timeout or the end of ctx.
func Await(ctx context.Context, timeout time.Duration, condition func() bool) bool {
	for deadline := time.Now().Add(timeout); !condition(); time.Sleep(pollInterval) {
		if ctx.Err() != nil || time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// Lock takes a lock of the kind unix.F_RDLCK or unix.F_WRLCK without waiting. The error for a conflict is EAGAIN.
func Lock(path string, kind int16) (release func(), err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: kind}); err != nil {
		_ = f.Close()
		return nil, err
	}
	return func() { _ = f.Close() }, nil
}

// LockHolder returns one of the other processes that have locked a file, or 0.
func LockHolder(path string) int {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	if unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock) != nil || lock.Type == unix.F_UNLCK {
		return 0
	}
	return max(int(lock.Pid), 0)
}
