package upgrade

import (
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestDescribeThreads(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "kill -STOP $$")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	pid := cmd.Process.Pid
	var err error = unix.EINTR
	for err == unix.EINTR {
		_, err = unix.Wait4(pid, nil, unix.WUNTRACED, nil)
	}
	if got := DescribeThreads(pid); err != nil || !strings.HasPrefix(got, "1 stopped") {
		t.Errorf("stopped process: %q, %v", got, err)
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if got := DescribeThreads(pid); got != "unknown" {
		t.Errorf("exited process: %q", got)
	}
}
