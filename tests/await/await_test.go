package await

import (
	"os/exec"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestPollReportsTheLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		err := Poll(time.Minute, True("quorum", func() bool { return false }))
		if late := time.Since(start) - time.Minute; err == nil || err.Error() != "not within 1m0s: quorum" || late < 0 || late > maxPause {
			t.Errorf("got %v, %v after the timeout", err, late)
		}
	})
}

func TestPollChecksAgainAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		Eventually(t, time.Second, True("a second call", func() bool {
			time.Sleep(time.Hour)
			calls++
			return calls == 2
		}))
	})
}

func TestStopped(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sleep", "3600")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stopped := Stopped(cmd.Process.Pid)
	if stopped() == nil {
		t.Error("a sleeping process counts as stopped")
	}
	_ = cmd.Process.Signal(syscall.SIGSTOP)
	Eventually(t, time.Minute, stopped)
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if err := stopped(); err != nil {
		t.Errorf("after its exit: %v", err)
	}
}
