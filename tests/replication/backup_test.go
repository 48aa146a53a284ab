//go:build cluster || system

package replication

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const ctlPackage = "daemon/cmd/corosyncctl"

type savedState struct {
	SHA256 string
	Token  uint64 `json:",string"`
}

// snapshot runs a subcommand of corosyncctl snapshot, which must succeed.
func snapshot(t *testing.T, n *netns.Node, args ...string) savedState {
	t.Helper()
	argv, begin := append([]string{netns.BuildGo(t, ctlPackage), "snapshot", "--json"}, args...), time.Now()
	out, err := n.TryTimeout(3*recoveryTimeout, "", argv...)
	var report struct{ Snapshot savedState }
	if err != nil || json.Unmarshal([]byte(out), &report) != nil {
		t.Fatalf("%s: %v: %v: %s", n.Name, args, err, out)
	}
	t.Logf("%s: %v took %v", n.Name, args[:2], time.Since(begin))
	return report.Snapshot
}

func expectRefusal(t *testing.T, n *netns.Node, cause string, args ...string) {
	t.Helper()
	out, err := n.TryTimeout(recoveryTimeout, "", append([]string{netns.BuildGo(t, ctlPackage), "snapshot"}, args...)...)
	if netns.ExitCode(err) != 1 || !strings.Contains(out, cause) {
		t.Errorf("%s: %v printed %q (%v), want %q", n.Name, args, out, err, cause)
	}
}

func logPeakMemory(c *netns.Cluster, service, after string) {
	for _, n := range c.Nodes {
		for _, pid := range n.ServicePIDs(service) {
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)) // only for the log
			c.T().Logf("%s after the %s: %s", n.Name, after, regexp.MustCompile(`VmHWM.*`).Find(status))
		}
	}
}

func TestBackupAfterWipe(t *testing.T) {
	t.Parallel()
	backupAfterWipe(t, 3e6)
}

func TestLargeBackupAfterWipe(t *testing.T) {
	harness.Require(t, harness.Long)
	backupAfterWipe(t, 300e6)
}

// backupAfterWipe saves the SA Forum services under load, wipes all disks, restores them, and cuts the power at once.
func backupAfterWipe(t *testing.T, size int) {
	const ckpt = "openais_ckpt"
	services, dir, client := []string{"openais_msg", "openais_evt", ckpt}, t.TempDir(), netns.BuildGo(t, clientPackage)
	netns.Install(t, dir, netns.BuildGo(t, daemonPackage), netns.BuildGo(t, pluginPackage))
	opt := netns.Options{Nodes: 3, TokenMS: 3000, Daemon: daemonIn(dir)}
	for _, name := range services {
		opt.Tail += "service {\nname: " + name + "\ndurable: yes\n}\n"
	}
	c := netns.New(t, opt)
	self, err := os.Executable()
	must(t, err)
	sections := func(verb string) []string {
		return []string{self, sectionsCommand, verb, fmt.Sprint(size / sectionBytes)}
	}
	run := func(n *netns.Node, verb string) {
		if out, err := n.TryTimeout(3*recoveryTimeout, "", sections(verb)...); err != nil {
			t.Fatalf("%s: %s: %v: %s", n.Name, verb, err, out)
		}
	}
	start := func() {
		c.Start()
		for _, n := range c.Nodes {
			for _, name := range services {
				awaitOutput(c, n, []string{client, "status", name}, "state running\n", "members 3\n")
			}
		}
	}
	start()
	run(c.Node(1), "fill")
	c.Node(1).Exec(client, "drain", "jobs")
	c.Node(2).Exec(client, "send", "jobs", "saved")
	logPeakMemory(c, ckpt, "fill")
	underLoad(c, sections("count"), func() {
		for _, name := range services {
			snapshot(t, c.Node(1), "save", name, filepath.Join(dir, name+".backup"))
		}
	})
	logPeakMemory(c, ckpt, "save")
	later := filepath.Join(dir, "later")
	last := snapshot(t, c.Node(3), "save", ckpt, later)
	for _, n := range c.Nodes {
		n.PowerOff()
		must(t, os.RemoveAll(filepath.Join(n.Dir(), "lib/services")))
	}

	start()
	f, err := os.OpenFile(later, os.O_WRONLY, 0)
	must(t, err)
	_, err = f.WriteAt([]byte("damage"), int64(size/2))
	must(t, errors.Join(err, f.Close()))
	expectRefusal(t, c.Node(2), "the backup is damaged", "verify", later)
	expectRefusal(t, c.Node(2), "the backup is damaged", "restore", ckpt, later)
	expectRefusal(t, c.Node(2), "refuses the snapshot", "restore", ckpt, filepath.Join(dir, "openais_msg.backup"), "--force")
	for _, name := range services {
		snapshot(t, c.Node(2), "restore", name, filepath.Join(dir, name+".backup"))
	}
	logPeakMemory(c, ckpt, "restore")
	for _, n := range c.Nodes {
		n.PowerOff()
	}

	start()
	for _, n := range c.Nodes {
		run(n, "check")
		checkNoPanic(t, n)
	}
	if got := c.Node(3).Exec(client, "drain", "jobs"); got != "saved\n" {
		t.Errorf("the queue has %q", got)
	}
	if now := snapshot(t, c.Node(1), "save", ckpt, later, "--force"); now.Token <= last.Token {
		t.Errorf("token %d follows %d", now.Token, last.Token)
	}
}

// underLoad calls f while a writer runs on node 1.
func underLoad(c *netns.Cluster, writer []string, f func()) {
	p := c.Node(1).Spawn("writer", writer...)
	c.Eventually(recoveryTimeout, func() error {
		if !hasLine(p.Output(), "counting") {
			return fmt.Errorf("the writer has not started: %s", p.Output())
		}
		return nil
	})
	f()
	p.Signal(syscall.SIGTERM)
	if code, ok := p.Wait(recoveryTimeout); !ok || code != 0 {
		c.T().Errorf("the writer has failed with exit code %d", code)
	}
	c.T().Log(p.Output())
}

// A node that has missed a restore must not bring its state back, even without the restoring node.
func TestRestoreWithAbsentNode(t *testing.T) {
	t.Parallel()
	d, file := startDurableCluster(t, 3), t.TempDir()+"/backup"
	saved := snapshot(t, d.Node(1), "save", "kv", file)
	overwritten := d.write(3)
	d.Node(3).Stop()
	d.WaitRing(recoveryTimeout, 1, 2)
	snapshot(t, d.Node(1), "restore", "kv", file)
	d.powerCut(1, 2)
	d.Start(3, 2)
	d.awaitStatus(3, "state running\n", "members 2\n")
	if now := snapshot(t, d.Node(3), "save", "kv", file, "--force"); now.SHA256 != saved.SHA256 {
		t.Errorf("the state is not that of the backup:\n%s", d.Node(3).Exec(d.kv, "list"))
	}
	if !d.onDisk(1, "before-restore-*.backup", overwritten) {
		t.Error("the overwritten state is not kept")
	}
}

func TestBackupNeedsRoot(t *testing.T) {
	t.Parallel()
	d := startDurableCluster(t, 1)
	n := d.Node(1)
	if !n.HasNobody() {
		t.Skip("needs a second user ID")
	}
	n.Exec("install", netns.BuildGo(t, ctlPackage), d.kv, "/dev/shm")
	n.Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl"), "-s", "uidgid.uid.65534", "u8", "1")
	n.Exec(strings.Fields(netns.AsNobody + " /dev/shm/kv set authorized x")...)
	const command = " /dev/shm/corosyncctl snapshot "
	for _, line := range []string{netns.AsNobody + command + "save kv -", command + "save kv - | " + netns.AsNobody + command + "restore kv -"} {
		if out, err := n.Try("sh", "-c", line); err == nil || !strings.Contains(out, "component kv: permission denied") {
			t.Errorf("%s: %v: %q", line, err, out)
		}
	}
}
