//go:build system

package ctl

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// newPairWithDevice also returns the corosync-qdevice of node 1. Node 3 is spare, and node 4 runs corosync-qnetd.
func newPairWithDevice(t *testing.T, algorithm string) (cluster, *netns.Proc) {
	t.Helper()
	const device = "\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tnet {\n\t\t\thost: 10.77.0.4\n\t\t\ttls: off\n\t\t\talgorithm: %s\n\t\t}\n\t}\n"
	c := newCluster(t, netns.Options{Nodes: 4, Listed: 2, QuorumText: fmt.Sprintf(device, algorithm)})
	c.startInForeground(4, "corosync-qnetd", "-s", "off")
	first := c.startInForeground(1, "corosync-qdevice")
	c.startInForeground(2, "corosync-qdevice")
	c.awaitDevice(3, 1, 2)
	return c, first
}

func (c cluster) startInForeground(id int, name string, args ...string) *netns.Proc {
	c.sh(id, 0, "mkdir -p /run/"+name)
	return c.Node(id).Spawn(name, append([]string{name, "-f"}, args...)...)
}

func (c cluster) awaitDevice(votes int, ids ...int) {
	for _, id := range ids {
		c.sh(id, 0, fmt.Sprintf("until corosync-quorumtool -s | grep 'Total votes: *%d' && corosync-qdevice-tool -s; do sleep 0.2; done", votes))
	}
}

// The cluster grows to three nodes and shrinks to one. Nothing restarts corosync-qdevice, which exits if it dislikes the votes.
func TestResizeWithAQuorumDevice(t *testing.T) {
	netns.Need(t, "corosync-qdevice", "corosync-qnetd")
	t.Parallel()
	for algorithm, votesOfThree := range map[string]int{"ffsplit": 4, "lms": 5} {
		t.Run(algorithm, func(t *testing.T) {
			c, _ := newPairWithDevice(t, algorithm)
			defer c.guard(1)()

			c.ctl(3, done, c.invite(1))
			c.startInForeground(3, "corosync-qdevice")
			c.awaitDevice(votesOfThree, 1, 2, 3)
			c.agree(votesOfThree, 3, 1, 2, 3)
			c.stop(3)
			c.WaitRing(timeout, 1, 2)
			if algorithm == "ffsplit" {
				c.ctl(1, needsForce, "remove n2", "lack the quorum")
			}
			c.ctl(1, done, "remove n3")
			c.awaitDevice(3, 1, 2)
			c.agree(3, 2, 1, 2)
			c.ctl(1, done, "remove n2")
			c.sh(1, 0, "corosync-qdevice-tool -s && corosync-quorumtool -s")
		})
	}
}

// corosync-qdevice learns of a reload only when a synchronization already waits for its vote.
func TestMembershipChangeDuringTheDevicesReload(t *testing.T) {
	netns.Need(t, "corosync-qdevice", "corosync-qnetd")
	c, device := newPairWithDevice(t, "ffsplit")
	device.Stop()
	c.sh(1, 0, "corosync-cfgtool -R")
	c.stop(2)
	c.sh(1, 0, "until corosync-cmapctl -g runtime.members.2.status | grep left; do sleep 0.1; done")
	write := c.Node(1).Spawn("write", "corosync-cmapctl", "-s", "test.key", "u8", "1")
	if _, ended := write.Wait(time.Second); ended {
		t.Error("a write did not wait for the synchronization")
	}
	device.Continue()
	if code, ended := write.Wait(timeout); !ended || code != 0 {
		t.Errorf("the write failed: %s", write.Output())
	}
	c.sh(1, 0, "corosync-quorumtool -s | grep 'Quorate: *Yes'")
}
