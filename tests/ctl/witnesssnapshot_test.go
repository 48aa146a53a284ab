//go:build system

package ctl

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const restoreFiles = "rm -r /etc/corosync/* /var/lib/corosync/* && cp -a /run/snapshot/. /etc/corosync && cp -a /run/state/. /var/lib/corosync"

// takeSnapshot copies the files of n2, which is one of two nodes with a witness.
func (c cluster) takeSnapshot() {
	c.stop(2)
	c.sh(2, done, "cp -a /etc/corosync /run/snapshot && cp -a /var/lib/corosync /run/state && corosync")
	c.agree(3, 2, 1, 2)
	c.eventually(1, "corosyncctl witness status")
}

// restoreSnapshot starts n2 where it reaches the witness, but no member that could correct it. It must not get quorum until a
// script succeeds.
func (c cluster) restoreSnapshot(until string) {
	c.t.Helper()
	c.Node(2).Filter("meta l4proto udp")
	c.sh(2, done, restoreFiles+" && corosync")
	restored := c.Node(2).Watch()
	c.eventually(2, until)
	if list, err := decisions(restored); err != nil || slices.ContainsFunc(list, func(d history.Decision) bool { return d.Quorate }) {
		c.t.Fatalf("the restored node has had quorum: %v %v", list, err)
	}
	c.Node(2).Filter()
}

func TestOldSnapshotGetsNoVote(t *testing.T) {
	const witness = 5
	for size := 3; size <= 4; size++ {
		t.Run(fmt.Sprint(size, "nodes"), func(t *testing.T) {
			c := newWitnessMachines(t, 5, 2)
			defer c.guard(1)()
			c.ctl(witness, done, c.invite(1, "--witness"))
			c.takeSnapshot()
			for id := 3; id <= size; id++ {
				c.ctl(id, done, c.invite(1))
			}
			c.eventually(witness, fmt.Sprintf("corosync-qnetd-tool -l | grep -c 'Configured node list:.*%d$' | grep -x %[1]d", size))
			c.stop(2)
			c.eventually(witness, fmt.Sprintf("corosync-qnetd-tool -s | grep 'clients:.*%d$'", size-1))
			c.restoreSnapshot("corosyncctl witness status | grep 'n2: no vote' || corosync-qdevice-tool -sv | grep 'Echo reply received'")
			c.eventually(2, fmt.Sprintf("corosync-quorumtool -s | grep 'Nodes: *%d' && corosyncctl witness status", size))
		})
	}
}

// No member is connected to the witness, so it votes for the restored node.
func TestOldSnapshotGetsNoQuorumFromAnUnusedWitness(t *testing.T) {
	const witness = 4
	c := newWitnessMachines(t, 4, 2)
	defer c.guard(1)()
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.takeSnapshot()
	c.ctl(3, done, c.invite(1))
	c.ctl(1, done, "witness remove")
	c.stop(2)
	c.restoreSnapshot("corosyncctl witness status | grep 'n2: voting' && corosync-qdevice-tool -sv | grep 'Echo reply received'")
}

// n1 would win a tie, but cannot use the vote after its start.
func TestWitnessStaysWithTheHalfThatRuns(t *testing.T) {
	const witness = 3
	c := newWitnessMachines(t, 3, 2)
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.ctl(1, needsForce, "config set quorum.wait_for_all=0", "a witness with wait_for_all turned off")
	check := c.guard(2)
	c.stop(1)
	c.Node(1).Filter("meta l4proto udp")
	c.sh(1, done, "corosync")
	c.eventually(1, "corosync-qdevice-tool -sv | grep 'Echo reply received'")
	c.sh(2, done, "corosync-quorumtool -s", "Quorate: *Yes")
	check()

	c.stop(2)
	c.eventually(1, "corosyncctl witness status | grep 'n1: voting'")
	c.sh(1, done, "! corosync-status --check", "majority\\s+of\\s+the\\s+nodes", "quorum.cancel_wait_for_all")

	c.ctl(1, done, "remove n2 --force")
	c.awaitAlone(1)
	c.stop(1)
	c.sh(1, done, "corosync")
	c.awaitAlone(1)
}

func TestOneNodeStartsWithoutTheWitness(t *testing.T) {
	const witness = 3
	c := newWitnessMachines(t, 3, 2)
	c.ctl(1, done, "config set quorum.wait_for_all=0")
	c.ctl(1, refused, "invite --witness", "wait_for_all: 0.*first unset it")
	c.ctl(1, done, "config unset quorum.wait_for_all")
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.Node(witness).Filter("tcp dport 5403")
	c.stop(2)
	c.stop(1)
	c.sh(1, done, "corosync")
	c.eventually(1, "corosync-status --check | grep 'corosync-quorumtool -e'")
	c.sh(1, done, "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1 && corosync-quorumtool -e 1")
	c.awaitAlone(1)

	release := c.guard(1)
	c.sh(2, done, "corosync")
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *2'")
	c.Node(witness).Filter()
	c.eventually(1, "corosyncctl witness status")
	c.agree(3, 2, 1, 2)
	release()

	c.Node(witness).PowerOff()
	c.stop(2)
	c.stop(1)
	c.sh(1, done, "corosync")
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *1'")
	c.ctl(1, done, "witness remove --accept quorum,overlap")
	c.ctl(1, done, "remove n2 --accept quorum,overlap,data,fencing")
	c.agree(1, 1, 1)
}

// corosync-qdevice reads the nodelist before it tracks it.
func TestNodeCatchesUpWhileItsDeviceStarts(t *testing.T) {
	const witness = 5
	netns.Need(t, "gcc")
	c, dir := newWitnessMachines(t, 5, 2), t.TempDir()
	harness.Run(t, "gcc", "-shared", "-fPIC", "-o", filepath.Join(dir, "late.so"), "testdata/late_tracking.c")
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.takeSnapshot()
	c.ctl(3, done, c.invite(1))
	c.ctl(4, done, c.invite(1))
	c.stop(2)
	c.Node(2).Filter("meta l4proto udp")
	c.sh(2, done, `real=$(command -v corosync-qdevice) && cp $real `+dir+` &&
printf '#!/bin/sh\nLD_PRELOAD=%s/late.so exec %s/corosync-qdevice\n' `+dir+" "+dir+" >"+dir+`/wrapper &&
chmod +x `+dir+"/wrapper && mount --bind "+dir+"/wrapper $real")
	c.sh(2, done, restoreFiles+" && touch /run/hold && corosync")
	c.eventually(2, "test -e /run/held")
	c.Node(2).Filter()
	c.eventually(2, "corosync-cmapctl -g nodelist.node.3.nodeid")
	c.sh(2, done, "rm /run/hold")
	c.eventually(witness, "corosync-qnetd-tool -l | grep -c 'Configured node list:.*4$' | grep -x 4")
	c.eventually(2, "corosyncctl witness status")
}
