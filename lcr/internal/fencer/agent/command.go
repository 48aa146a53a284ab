package agent

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

// maxOutput has room for Pacemaker's whole fencing history.
const maxOutput = 512 << 10

// Command is a run of a program. It inherits neither the environment nor a descriptor, and its descendants end with it.
type Command struct {
	Program string
	Args    []string
	Input   string
	Timeout time.Duration
}

// exitError is the wait status of a program that has failed.
type exitError syscall.WaitStatus

func (e exitError) Error() string {
	status := syscall.WaitStatus(e)
	if status.Signaled() {
		return "signal: " + status.Signal().String()
	}
	return fmt.Sprint("exit status ", status.ExitStatus())
}

// run returns the standard output and error together.
func (c Command) run(ctx context.Context) ([]byte, error) {
	program, err := device.Find(c.Program)
	if err != nil {
		return nil, err
	}
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	control, theirs := os.NewFile(uintptr(fds[0]), "control"), os.NewFile(uintptr(fds[1]), "control")
	defer func() { _ = control.Close() }()
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	deadline, _ := ctx.Deadline()
	limit := time.Until(deadline)

	var out cappedBuffer
	cmd := exec.CommandContext(ctx, "/proc/self/exe") // which an upgrade may have unlinked
	cmd.Args = append([]string{supervisorName, (hostio.LeaseNow() + limit).String(), program}, c.Args...)
	cmd.Dir, cmd.Env = "/", []string{"PATH=" + device.SearchPath, "LC_ALL=C"}
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = strings.NewReader(c.Input), &out, &out, []*os.File{theirs}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Shutdown(fds[0], syscall.SHUT_WR) }
	cmd.WaitDelay = time.Second // a descendant may be unkillable
	err = cmd.Start()
	if _ = theirs.Close(); err != nil {
		return nil, err
	}
	if _ = cmd.Wait(); !cmd.ProcessState.Success() { // the supervisor itself was killed
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
	}
	if err = readResult(control, cmd.ProcessState); err != nil && !time.Now().Before(deadline) {
		err = fmt.Errorf("killed after %v", limit.Round(100*time.Millisecond))
	}
	return out.data.Bytes(), err
}

// readResult decodes the report of a supervisor that has exited: a wait status, or the text of an error.
func readResult(control io.Reader, exit *os.ProcessState) error {
	report, _ := io.ReadAll(control) // without one, the run has failed
	switch status, err := strconv.ParseUint(string(report), 10, 32); {
	case len(report) == 0:
		return fmt.Errorf("its supervisor has ended: %v", exit)
	case err != nil:
		return errors.New(string(report))
	case status != 0:
		return exitError(status)
	}
	return nil
}

// DecodeXML reads the element with the given name from an output, in which warnings may precede it.
func DecodeXML(output []byte, element string, into any) bool {
	start := bytes.Index(output, []byte("<"+element))
	return start >= 0 && xml.Unmarshal(output[start:], into) == nil
}

// cappedBuffer keeps the first maxOutput bytes.
type cappedBuffer struct{ data bytes.Buffer }

func (b *cappedBuffer) Write(p []byte) (int, error) {
	b.data.Write(p[:min(len(p), maxOutput-b.data.Len())])
	return len(p), nil
}
