package nozzle

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/daemon/component"
)

const (
	scriptTimeout = time.Minute
	// outputTimeout ends the wait for a background process that has inherited the script's output.
	outputTimeout = time.Second
	maxOutput     = 300
)

// script runs STAGE.d/NAME if it exists, off the loop. As upstream, a failure is only logged.
func (d *Device) script(stage string, t *tap) {
	path := filepath.Join(d.env.Scripts, stage+".d", t.name)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return
	}
	if output, err := runScript(path, scriptTimeout); err != nil {
		d.env.Log.Warningf("nozzle %s script failed: %s: %v; its output ends with %q", stage, path, err, output)
	}
}

func runScript(path string, timeout time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var output tail
	// The launcher drops the real-time priority. The shell also runs scripts that have no #! line.
	cmd := exec.CommandContext(ctx, "/proc/self/exe", "/bin/sh", "-c", `exec "$0"`, path)
	cmd.Args[0] = component.Launcher
	cmd.Env = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &output, &output, outputTimeout
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	runtime.LockOSThread() // Pdeathsig refers to the thread
	defer runtime.UnlockOSThread()
	switch err := cmd.Run(); {
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return output, nil
	case ctx.Err() != nil:
		return output, fmt.Errorf("killed after %v", timeout)
	default:
		return output, err
	}
}

// tail keeps the last maxOutput bytes.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	*t = append(*t, p[max(len(p)-maxOutput, 0):]...)
	*t = (*t)[max(len(*t)-maxOutput, 0):]
	time.Sleep(time.Millisecond) // endless output must not occupy a real-time thread
	return len(p), nil
}
