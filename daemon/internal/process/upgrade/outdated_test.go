package upgrade

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
)

// The executable of a script or plug-in is always another file.
func TestOutdatedWithInterpreter(t *testing.T) {
	for _, name := range []string{"script", "service.lcrso"} {
		path := filepath.Join(t.TempDir(), name)
		write := func() {
			if err := os.WriteFile(path, []byte("#!/bin/sh\n"), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		write()
		cmd := exec.CommandContext(t.Context(), "sleep", "3600")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() })
		if Outdated(cmd.Process.Pid, path) {
			t.Errorf("%s is outdated without a change", name)
		}
		await.Eventually(t, 10*time.Second, await.True("the change of "+name+" is noticed", func() bool {
			write() // file times are coarse
			return Outdated(cmd.Process.Pid, path)
		}))
	}
}
