package device

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	searchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
	maxOutput  = 64 << 10
)

// Run has the agent perform an action, and returns nil if it exits with status 0. The options go to its standard input.
func (d Device) Run(ctx context.Context, action string, target ipcmsg.NamedNode) error {
	input := "action=" + action + "\n"
	if target.Name != "" {
		input += "nodename=" + target.Name + "\n"
	}
	for _, o := range d.options {
		input += o.name + "=" + o.value + "\n"
	}
	output, err := execute(ctx, d.Timeout, input, d.Agent)
	if err != nil {
		return fmt.Errorf("%v: %w%s", d, err, excerpt(scrub(output, d.options)))
	}
	return nil
}

// execute runs a program in its own process group, which it kills when ctx ends or the time is up.
// The output of a failure consists of whole lines, because a part of a credential could not be recognized.
func execute(ctx context.Context, timeout time.Duration, input, program string, args ...string) (output string, err error) {
	if program, err = find(program); err != nil {
		return "", err
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var out cappedBuffer
	cmd := exec.CommandContext(limited, program, args...)
	cmd.Dir, cmd.Env = "/", []string{"PATH=" + searchPath, "LC_ALL=C"}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &out, &out
	// An agent must not act after the service has died. The signal follows the thread that has started it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // a descendant may keep the pipes open
	if err = cmd.Run(); err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return out.data.String(), nil
	}
	if output = out.data.String(); limited.Err() != nil || out.data.Len() == maxOutput {
		output = output[:strings.LastIndexByte(output, '\n')+1]
	}
	if limited.Err() != nil && ctx.Err() == nil {
		err = fmt.Errorf("killed after %v", timeout)
	}
	return output, err
}

// find does not depend on $PATH, so the service and the command run the same file.
func find(program string) (string, error) {
	if filepath.IsAbs(program) {
		return program, nil
	}
	for _, dir := range filepath.SplitList(searchPath) {
		if path, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s is not installed", program)
}

// cappedBuffer keeps the first maxOutput bytes.
type cappedBuffer struct{ data bytes.Buffer }

func (b *cappedBuffer) Write(p []byte) (int, error) {
	b.data.Write(p[:min(len(p), maxOutput-b.data.Len())])
	return len(p), nil
}
