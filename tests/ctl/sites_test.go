//go:build system

package ctl

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// Each prediction is followed by the failure itself, with the real corosync-qnetd.
func TestSitesWithAQuorumDevice(t *testing.T) {
	netns.Need(t, "corosync-qdevice", "corosync-qnetd")
	const device = "\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tsite: East\n\t\tnet {\n\t\t\thost: 10.77.0.5\n\t\t\ttls: off\n\t\t}\n\t}\n"
	c := newMachines(t, netns.Options{Nodes: 5, Listed: 4, QuorumText: device})
	labels := strings.NewReplacer("name: n1\n", "name: n1\nsite: east\n", "name: n2\n", "name: n2\nsite: east\n",
		"name: n3\n", "name: n3\nsite: west, room 2\n", "name: n4\n", "name: n4\nsite: west, room 2\n")
	c.startInForeground(5, "corosync-qnetd", "-s", "off")
	for id := 1; id <= 4; id++ {
		c.write(id, conf, labels.Replace(c.read(id, conf)))
	}
	c.Start(1, 2, 3, 4)
	c.WaitRing(timeout, 1, 2, 3, 4)
	for id := 1; id <= 4; id++ {
		c.startInForeground(id, "corosync-qdevice")
	}
	c.awaitDevice(5, 1, 2, 3, 4)

	c.ctl(1, done, "status", `n3 +west, room 2 +member`, "10.77.0.5, site East", "survives the loss of any one node, site west, room 2 or the quorum device",
		`NOT survive the loss of site east \(which has the quorum device\)`)
	c.ctl(1, done, "status --json", `"critical_sites": \[\s*"east"\s*\]`, `"site": "west, room 2"`)
	c.ctl(1, refused, "ok-to-stop east", "NOT safe to stop n1, n2 and the quorum device")
	c.ctl(1, 2, "ok-to-stop --site north", `the sites are "east", "west, room 2"`)
	c.ctl(1, done, "ok-to-stop --site 'west, room 2'", "safe to stop n3, n4")

	c.stop(3)
	c.stop(4)
	c.WaitRing(timeout, 1, 2)
	c.awaitDevice(3, 1, 2)
	c.ctl(1, done, "status", "NOT survive the loss of n1, n2, site east .* or the quorum device")

	// One node and the device would now have enough votes, but ffsplit counts the configured nodes.
	c.sh(1, 0, "corosync-quorumtool -e 3")
	c.agree(3, 2, 1, 2)
	c.ctl(1, refused, "ok-to-stop n2", "fewer than half")

	c.stop(2)
	c.sh(1, 0, "until corosync-quorumtool -s | grep 'Total votes: *1'; do sleep 0.2; done")
	if out := c.ctl(1, done, "status", "no quorum, 1 of 4 nodes, 1 of 3 votes"); strings.Contains(out, "survive") {
		t.Error("a partition without quorum has a prediction")
	}
}
