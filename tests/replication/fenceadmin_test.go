//go:build system

package replication

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/fence"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// TestFencingWithStandardAgent repairs a broken fence.conf during a failure, and then fences with fence_dummy.
func TestFencingWithStandardAgent(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	netns.Need(t, "/usr/sbin/fence_dummy")
	f := newFencedCluster(t, 2, serviceSections(false)+fenceSection)
	n1, n2 := f.Node(1), f.Node(2)
	f.configure("delay: soon")
	f.startLoad()
	const problem = "fence.conf: line 1: delay must be a duration"
	f.awaitComponents(n1, problem)
	n2.PowerOff()
	f.awaitState(n1, n2, fence.Failed)
	for _, args := range [][]string{{"check"}, {"fence", "2"}} {
		if out, err := f.tool(n1, args...); netns.ExitCode(err) != 1 || !strings.Contains(out, problem) {
			t.Errorf("%v: %v: %s", args, err, out)
		}
	}

	outlet := filepath.Join(f.Dir(), "outlet")
	must(t, os.WriteFile(outlet, []byte("on"), 0o600))
	f.configure("action: off\ndelay: 0s", "agent: fence_dummy\noptions {\nstatus_file: "+outlet+"\n}")
	if out, _ := f.tool(n1, "check"); strings.Count(out, ": ok") != 2 || !strings.Contains(out, "same address and plug") {
		t.Errorf("check: %s", out)
	}
	t.Log(n1.Exec(installed(n1, "corosync-fence"), "fence", "n2"))
	if power, err := os.ReadFile(outlet); err != nil || string(power) != "off" {
		t.Errorf("the outlet is %q (%v)", power, err)
	}
	// The device of n1 has the same outlet, which is wrong.
	if out, err := f.tool(n1, "check"); netns.ExitCode(err) != 1 || strings.Count(out, "this running node is off") != 1 {
		t.Errorf("check: %v: %s", err, out)
	}
	f.awaitProgress(n1)
	f.boot(n2)
	f.awaitHealth()
	f.verify()
}

// TestFencingRollback follows docs/fencing.md: it turns fencing off and on in a running cluster, and returns to the latest release.
func TestFencingRollback(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	var released []string
	for _, pkg := range []string{daemonPackage, pluginPackage} {
		released = append(released, release.Program(t, release.Second, pkg))
	}
	f := newFencedCluster(t, 3, serviceSections(false))
	f.configure("", labDevice)
	n1, n3 := f.Node(1), f.Node(3)
	reconfigure := func(section, command string) {
		for _, n := range f.Nodes {
			must(t, n.WriteConf(f.Opt.Conf()+section))
		}
		offset := len(n1.ReadLog())
		n1.Exec(installed(n1, "corosync-cfgtool"), "-R")
		n1.WaitLog("reload", offset, recoveryTimeout)
		for _, n := range f.Nodes {
			if n.Running() {
				n.Exec(installed(n, "corosync-cfgtool"), command, ipcmsg.FenceService)
			}
		}
	}
	write := func(n *netns.Node) {
		f.Eventually(recoveryTimeout, func() error {
			_, err := n.Try(netns.BuildGo(t, clientPackage), "write", "c", n.Name)
			return err
		})
	}
	f.UpAndFormed(recoveryTimeout)
	write(n1)
	reconfigure(fenceSection, "--load")
	n3.PowerOff()
	f.next().result <- nil
	f.awaitIncidents(n1, ipcmsg.CauseFenced, 1)
	n3.Start()
	f.WaitRing(recoveryTimeout)
	write(n3)

	// Turning it off also ends a wait.
	n3.PowerOff()
	f.next()
	f.awaitComponents(n1, "openais_ckpt: waiting for the fencing of node 3")
	reconfigure("", "--unload")
	write(n1)

	n3.Start()
	f.WaitRing(recoveryTimeout)
	write(n3)
	netns.Install(t, filepath.Dir(n1.Daemon.Path), released...)
	must(t, os.Remove(installed(n1, "corosync-fence")))
	n1.Exec(installed(n1, "corosync-cfgtool"), "--replace")
	write(n1)

	// The release also starts if the section was left in the file.
	n1.Stop()
	must(t, n1.WriteConf(f.Opt.Conf()+fenceSection))
	n1.Start()
	f.WaitRing(recoveryTimeout)
	write(n1)
}
