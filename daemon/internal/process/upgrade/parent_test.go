package upgrade

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// A replaced daemon closes its descriptors before the kernel reparents its children. In between, the upgrade is complete
// and signals must go to the successor, which is still a grandchild.
func TestSuccessorIsFoundBeforeItIsReparented(t *testing.T) {
	old := exec.Command("sh", "-c", "sleep 60 & echo $!; wait")
	out, err := old.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := old.Start(); err != nil {
		t.Fatal(err)
	}
	var successor int
	if _, err := fmt.Fscan(out, &successor); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = unix.Kill(successor, unix.SIGKILL)
		_ = old.Wait()
	})

	p := parent{pidFile: filepath.Join(t.TempDir(), "pid"), daemon: old.Process.Pid}
	for _, c := range []struct {
		name         string
		inFile, want int
	}{
		{"the current daemon", old.Process.Pid, old.Process.Pid},
		{"an unrelated process", os.Getppid(), old.Process.Pid},
		{"the successor", successor, successor},
	} {
		if err := os.WriteFile(p.pidFile, fmt.Appendln(nil, c.inFile), 0o600); err != nil {
			t.Fatal(err)
		}
		if p.findSuccessor(); p.daemon != c.want {
			t.Errorf("the pid file names %s: signals go to %d, want %d", c.name, p.daemon, c.want)
		}
	}
}
