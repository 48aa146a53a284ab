//go:build system

package replication

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// The release reads the option, but does not know it.
func TestDurableOptionAfterLiveUpgrade(t *testing.T) {
	t.Parallel()
	dir, status := t.TempDir(), netns.BuildGo(t, "libcorosync-go/cmd/corosync-status")
	netns.Install(t, dir, release.Program(t, release.Second, daemonPackage), release.Program(t, release.Second, kvPackage))
	d := newDurableCluster(t, 1)
	n, conf := d.Node(1), strings.Replace(d.Opt.Conf(), d.kv, dir+"/kv", 1)
	d.configure(conf, 1)
	n.Daemon = daemonIn(dir)
	n.Start()
	d.verifyAll()

	netns.Install(t, dir, netns.BuildGo(t, daemonPackage))
	n.Exec(d.cfgtool, "--replace", "--force")
	awaitOutput(d.Cluster, n, []string{status, "--check"}, "durability-pending", "in memory: kv")
	netns.Install(t, dir, d.kv)
	n.Exec(d.cfgtool, "--replace")
	d.verifyAll()
	d.powerCut(1)
	n.Start()
	d.verifyAll()

	d.configure(strings.Replace(conf, "durable: yes", "", 1), 1)
	n.Exec(d.cfgtool, "-R")
	awaitOutput(d.Cluster, n, []string{status, "--check"}, "durability-pending", "no longer")
}

// The C daemon cannot report its services, so a first start does not wait for it.
func TestFirstStartBesideCDaemon(t *testing.T) {
	netns.Need(t, netns.CDaemon().Path)
	t.Parallel()
	d := newDurableCluster(t, 3)
	d.Node(3).Daemon = netns.CDaemon()
	d.Start()
	d.verify(1, 2)
}

func TestForgottenDurableOption(t *testing.T) {
	t.Parallel()
	d := startDurableCluster(t, 3)
	d.Node(1).Stop() // its copy lags
	d.verify(2, 3)
	d.powerCut(2, 3)
	d.configure(strings.Replace(d.Opt.Conf(), "durable: yes", "", 1), 1, 2, 3)
	d.Start()
	d.Node(1).WaitLog("warning.*is ignored, because durable", 0, recoveryTimeout)
	for _, n := range d.Nodes[:2] {
		awaitOutput(d.Cluster, d.Node(1), []string{d.cfgtool, "--components"}, "without durable: yes", "may start it empty")
		d.expectWaiting(1)
		d.configure(d.Opt.Conf(), n.ID)
		n.Stop()
		n.Start()
	}
	d.verifyAll()
}
