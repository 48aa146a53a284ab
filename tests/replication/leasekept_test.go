//go:build system

package replication

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/slowdisk"
	"github.com/corosync-go/corosync/tests/netns"
)

// newLockCluster returns three stopped nodes with the lock service.
func newLockCluster(t *testing.T, opt netns.Options) *netns.Cluster {
	dir := t.TempDir()
	netns.Install(t, dir, netns.BuildGo(t, daemonPackage), netns.BuildGo(t, pluginPackage))
	opt.Nodes, opt.Daemon, opt.Tail = 3, daemonIn(dir), "service {\nname: openais_lck\n}\n"
	return netns.New(t, opt)
}

// takeLock returns a process that exits when it loses the lock.
func takeLock(c *netns.Cluster, n *netns.Node, name string) *netns.Proc {
	c.T().Helper()
	client := netns.BuildGo(c.T(), clientPackage)
	awaitOutput(c, n, []string{client, "status", "openais_lck"}, "state running\n")
	holder := n.Spawn(name, client, "lock", name)
	c.Eventually(recoveryTimeout, await.True("the lock is granted", func() bool { return hasLine(holder.Output(), "locked") }))
	return holder
}

// expectLockKept cuts a node's power, and checks that node 1 keeps its own lock until it has got that node's.
func expectLockKept(c *netns.Cluster, victim *netns.Node, before func()) {
	c.T().Helper()
	takeLock(c, victim, "passed")
	holder := takeLock(c, c.Node(1), "kept")
	before()
	victim.PowerOff()
	c.Node(1).WaitLog("Members left", 0, recoveryTimeout)
	takeLock(c, c.Node(1), "passed")
	if !holder.Running() {
		c.T().Errorf("the holder on a healthy node has exited: %s", holder.Output())
	}
}

func TestSlowDiskEndsNoLease(t *testing.T) {
	t.Parallel()
	c := newLockCluster(t, netns.Options{})
	disk := slowdisk.Mount(t, c.Node(2))
	c.UpAndFormed(recoveryTimeout)
	takeLock(c, c.Node(2), "slow")
	expectLockKept(c, c.Node(3), func() { disk.SetDelay(2 * time.Second) })
	if disk.Delayed() == 0 {
		t.Error("nothing was written to the slow disk")
	}
}

// Node 3 is the arbitrator.
func TestQuorumDeviceEndsNoLease(t *testing.T) {
	harness.Require(t, harness.Long, "corosync-qdevice", "corosync-qnetd", "corosync-quorumtool")
	t.Parallel()
	c := newLockCluster(t, netns.Options{
		Listed: 2, QuorumText: "device {\nmodel: net\nvotes: 1\nnet {\ntls: off\nalgorithm: ffsplit\nhost: " + lab.NodeIP(0, 3).String() + "\n}\n}\n",
	})
	c.Node(3).Spawn("qnetd", "sh", "-c", "mkdir -p /run/corosync-qnetd; exec corosync-qnetd -f -s off")
	c.Start(1, 2)
	c.WaitRing(recoveryTimeout, 1, 2)
	for _, n := range c.Nodes[:2] {
		n.Spawn("qdevice", "sh", "-c", "mkdir -p /run/corosync-qdevice; exec corosync-qdevice -f")
	}
	for _, n := range c.Nodes[:2] {
		awaitOutput(c, n, []string{"corosync-quorumtool", "-s"}, "Total votes:      3")
	}
	// Without the partition, the arbitrator would see the connection being reset.
	expectLockKept(c, c.Node(2), func() { c.Partition([]int{1, 3}, []int{2}) })
}
