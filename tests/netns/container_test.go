//go:build system

package netns

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// supervised runs test for each way to start the daemon under a process that waits for it.
func supervised(t *testing.T, daemon string, test func(t *testing.T, o operator, pid1 bool)) {
	Need(t, "unshare", "timeout")
	for _, name := range []string{"PID 1", "shell", "init and shell", "supervisor"} {
		t.Run(name, func(t *testing.T) {
			o := newOperator(t, 1, daemon)
			const container, shell = "exec unshare -pf --mount-proc ", `sh -c '"$@"; exit $?' sh `
			// timeout(1) waits for one child, as a minimal init or a supervisor does.
			runsv := filepath.Join(o.Dir(), "runsv")
			o.n.Exec("sh", "-c", `cp "$(command -v timeout)" "$0"`, runsv)
			prefix := map[string]string{
				"PID 1": container, "shell": container + shell,
				"init and shell": container + "timeout 1h " + shell, "supervisor": `exec "$0" 1h `,
			}[name]
			startThrough(o.n, "/bin/sh", "-c", prefix+`"$@"`, runsv)
			o.UpAndFormed(patience)
			test(t, o, name == "PID 1")
		})
	}
}

func (o operator) wantExit(want int) {
	o.t.Helper()
	if code, exited := o.n.Proc().Wait(patience); !exited || code != want {
		o.t.Fatalf("exited %v with %d, want %d", exited, code, want)
	}
}

func (o operator) waitProcesses(name string, want int) {
	o.t.Helper()
	o.Eventually(patience, func() error {
		out, _ := o.n.Try("sh", "-c", `grep -lsx "$0" /proc/[0-9]*/comm`, name)
		if got := len(strings.Fields(out)); got != want {
			return fmt.Errorf("%d processes named %s, want %d", got, name, want)
		}
		return nil
	})
}

func (o operator) signal(pid int, sig unix.Signal) {
	o.t.Helper()
	if err := unix.Kill(pid, sig); err != nil {
		o.t.Fatal(err)
	}
}

func TestReplaceUnderSupervisor(t *testing.T) {
	t.Parallel()
	supervised(t, GoDaemon(t).Path, func(_ *testing.T, o operator, _ bool) {
		first := o.n.Proc().PID()
		for range 3 {
			o.expect(0, "done: ", o.cfgtool, "--replace")
			offset := len(o.n.ReadLog())
			o.signal(first, unix.SIGHUP)
			o.n.WaitLog("Config reload done", offset, patience)
		}
		for _, name := range []string{"corosync", "corosync-parent", "totem-guardian"} {
			o.waitProcesses(name, 1)
		}
		o.signal(first, unix.SIGTERM)
		o.wantExit(0)
		o.n.WaitLog("exiting normally", 0, patience)

		o.UpAndFormed(patience)
		o.expect(0, "done: ", o.cfgtool, "--replace")
		o.expect(0, "done: ", o.cfgtool, "--replace")
		_, _ = o.n.Try(o.cfgtool, "-k", "1") // the daemon may exit before it responds
		o.wantExit(255)
	})
}

func TestKilledParentTakesDaemonAlong(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 1, GoDaemon(t).Path)
	o.UpAndFormed(patience)
	first := o.n.Proc().PID()
	o.expect(0, "done: ", o.cfgtool, "--replace")
	o.signal(first, unix.SIGKILL)
	o.waitProcesses("corosync", 0)
}

func TestReleaseUnderSupervisorIsNotReplaced(t *testing.T) {
	t.Parallel()
	supervised(t, releasedDaemonPath(t), func(t *testing.T, o operator, pid1 bool) {
		head := GoDaemon(t).Path
		o.expect(1, "container|restart it once", o.cfgtool, "--replace", head)
		if pid1 {
			o.expect(1, "is PID 1", o.cfgtool, "--replace", "--force", head)
		}
		o.WaitRing(patience)
	})
}

func TestForcedReplaceOfRelease(t *testing.T) {
	t.Parallel()
	Need(t, "unshare")
	o := newOperator(t, 1, releasedDaemonPath(t))
	startThrough(o.n, "unshare", "-pf", "--mount-proc", "sh", "-c", `"$@" & sleep 3600`, "sh")
	o.UpAndFormed(patience)
	o.install(GoDaemon(t).Path, o.daemon)
	o.expect(1, "--force", o.cfgtool, "--replace")
	o.expect(0, "done: ", o.cfgtool, "--replace", "--force")
	o.expect(0, "done: ", o.cfgtool, "--replace")
}

func TestDowngradeAsPID1(t *testing.T) {
	t.Parallel()
	Need(t, "unshare")
	o := newOperator(t, 1, GoDaemon(t).Path)
	startThrough(o.n, "unshare", "-pf", "--mount-proc")
	o.UpAndFormed(patience)
	first := o.n.Proc().PID()
	o.expect(0, "done: ", o.cfgtool, "--replace", releasedDaemonPath(t))
	o.waitProcesses("corosync-parent", 1)
	o.expect(0, "done: ", o.cfgtool, "--replace", o.daemon)
	o.signal(first, unix.SIGTERM)
	o.wantExit(0)
}
