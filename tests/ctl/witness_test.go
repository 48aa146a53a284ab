//go:build system

package ctl

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	nodeDatabase = "/etc/corosync/qdevice/net/nssdb"
	noDevice     = "! corosync-qdevice-tool -s && ! corosync-quorumtool -s | grep -i qdevice"
	onStandby    = "corosync-qdevice-tool -s | grep -cE 'LMS|Connected' | grep -x 2 && ! corosync-quorumtool -s | grep -i qdevice"
)

// newWitnessMachines returns blank machines, of which the first few form the cluster "prod".
func newWitnessMachines(t *testing.T, machines, members int) cluster {
	netns.Need(t, "corosync-qdevice", "corosync-qnetd", "certutil")
	c := newServiceMachines(t, machines)
	// The heartbeat follows token, and corosync-qdevice has no priority on a busy machine.
	c.ctl(1, done, "init --link eth0 --name prod --site east "+strings.Replace(quickSettings, "token=2000", "token=6000", 1))
	for id := 2; id <= members; id++ {
		c.ctl(id, done, c.invite(1))
	}
	return c
}

func (c cluster) eventually(id int, script string) {
	c.t.Helper()
	c.sh(id, done, "until "+script+"; do sleep 0.2; done")
}

// hide makes an executable disappear from a node.
func (c cluster) hide(id int, name string) (restore func()) {
	path := strings.TrimSpace(c.sh(id, done, "command -v "+name))
	c.sh(id, done, "touch /run/empty && mount --bind /run/empty "+path)
	return func() { c.sh(id, done, "umount "+path) }
}

func TestWitnessFollowsTheCluster(t *testing.T) {
	const first, second = 5, 6
	c := newWitnessMachines(t, 6, 1)
	defer c.guard(1)()
	c.ctl(2, done, c.invite(1)+" --site west", "invite --witness", "Two nodes and two sites")
	c.ctl(1, done, "witness status", "no witness")
	c.ctl(first, done, c.invite(2, "--witness")+" --site cloud", "after:  3 of 3 votes present, 2 needed", `witness of the cluster "prod"`)
	c.hasNothing(first)
	c.sh(first, done, "corosync-qnetd-tool -s", `Required \(client certificate required\)`, `clients:\s+2`)
	c.sh(1, done, "corosync-qdevice-tool -sv", `TLS active:\s+Yes \(client certificate sent\)`, `HB interval:\s+4800ms`)
	c.ctl(1, done, "witness status", "10.77.0.5:5403", "cloud", "valid until", "n1: voting", "n2: voting")
	c.ctl(1, done, "config show", "site: east", "site: west", "tls: required")
	c.agree(3, 2, 1, 2)
	c.ctl(first, done, c.invite(2, "--witness")+" --if-needed", "No change")

	c.ctl(3, done, c.invite(1), "no vote while the number of nodes is odd", `unchanged \(3 of 3 votes present, 2 needed`)
	c.agree(3, 2, 1, 2, 3)
	c.eventually(2, onStandby)
	c.ctl(3, done, "witness status", `Votes: +0`, "valid until")
	c.ctl(4, done, c.invite(3), "votes again", "after:  5 of 5 votes present, 3 needed")
	c.ctl(4, done, "witness status", "n3: voting", "n4: voting")

	c.Node(first).PowerOff()
	c.eventually(1, "! corosyncctl witness status")
	c.ctl(1, refused, "witness status", "cannot reach TCP port 5403")
	c.ctl(second, done, c.invite(1, "--witness"), `(?s)Stop the witness 10.77.0.5.*Installing`, "replaces the witness 10.77.0.5", "after:  5 of 5")
	c.ctl(1, done, "witness status", "10.77.0.6:5403")
	c.ctl(1, needsForce, "config set quorum.device.witness=other", `\[overlap\]`)
	c.ctl(1, needsForce, "config set quorum.device.net.host=10.77.0.5", `\[overlap\] quorum.device.net.host`)
	c.ctl(1, needsForce, "config set quorum.device.net.tls=off", `\[quorum\] quorum.device.net.tls`)

	c.ctl(1, done, "remove n4", "after:  3 of 3 votes present, 2 needed", "no vote while")
	c.eventually(4, "test ! -e "+nodeDatabase)
	c.addFenceDevice(1, 2, 3)
	c.ctl(1, done, "remove n3", "votes again")
	c.ctl(1, done, "witness status", "n1: voting", "n2: voting")
	c.agree(3, 2, 1, 2)
	c.stop(2)
	c.eventually(1, "corosync-quorumtool -s | grep 'Total votes: *2'")
	c.ctl(1, needsForce, "witness remove", "lose quorum")
	c.sh(1, done, "rm /var/lib/pacemaker/cib/cib.xml")
	c.ctl(1, refused, "invite --witness", "n2: down")
	c.ctl(1, done, "remove n2 --accept overlap", "former_nodes: n2")
	c.agree(2, 2, 1)
	c.ctl(1, done, "config unset quorum.device.former_nodes --accept overlap")
	c.ctl(3, done, c.invite(1))
	c.eventually(3, "corosyncctl witness status")
	c.ctl(1, done, "witness remove --dry-run", "Nothing was changed")
	c.ctl(1, done, "witness remove", "Removed the witness 10.77.0.6", "Quorum needs both")
	c.agree(2, 2, 1, 3)
	c.sh(3, done, noDevice+" && test ! -e "+nodeDatabase)
	c.ctl(1, done, "witness remove", "No change")
	c.ctl(1, needsForce, "config rollback", "no certificate for this witness")
}

func TestWitnessIsRefusedBeforeAnyChange(t *testing.T) {
	const witness, other, blank = 3, 4, 5
	c := newWitnessMachines(t, 5, 2)
	before := c.read(1, conf)
	restore := c.hide(2, "corosync-qdevice")
	c.ctl(1, refused, "invite --witness", "n2: the package corosync-qdevice is not installed")
	restore()
	join := c.invite(1, "--witness")
	restore = c.hide(witness, "corosync-qnetd")
	c.ctl(witness, refused, join, "the package corosync-qnetd is not installed")
	restore()
	c.ctl(2, refused, join, "a node of the cluster")
	c.Node(witness).Filter("ip saddr 10.77.0.2 tcp dport 5403")
	c.ctl(witness, refused, join, "n2: cannot reach TCP port 5403")
	c.Node(witness).Filter()
	c.sh(witness, done, "test ! -e /etc/corosync/qnetd && ! corosync-qnetd-tool -s")
	if c.read(1, conf) != before {
		t.Fatal("a refused witness has changed the configuration")
	}
	c.ctl(witness, done, join)
	c.ctl(other, refused, join, "used.*invite --witness")

	c.ctl(other, done, "init --link eth0 --name prod "+quickSettings)
	join = c.invite(other, "--witness")
	c.ctl(witness, refused, join+" --force", `already serves another cluster with the name "prod"`)
	c.ctl(1, done, "witness remove")
	c.ctl(witness, needsForce, join, `\[identity\]`)
	c.ctl(witness, done, c.invite(1, "--witness"))
	server := c.sh(witness, done, "cat /run/corosync-qnetd/*.pid")
	c.ctl(other, done, "init --link eth0 --name test --force "+quickSettings)
	c.ctl(witness, done, c.invite(other, "--witness"), "once the number of nodes is even")
	c.sh(witness, done, "cat /run/corosync-qnetd/*.pid", "^"+server+"$")
	c.ctl(1, done, "witness status")
	c.sh(other, done, onStandby)
	c.ctl(other, needsForce, "config rollback", `\[votes\] the nodes would disconnect`)
	c.sh(other, done, "corosync-qdevice-tool -H")
	c.ctl(other, refused, "witness status", "not connected to the witness")

	c.ctl(witness, done, "witness status", "witness of: prod, test")
	c.ctl(witness, refused, c.invite(1), "this host is the cluster's witness")
	c.hide(blank, "corosync-qdevice")
	c.ctl(blank, refused, c.invite(1), "on this host the package corosync-qdevice")
	c.ctl(1, needsForce, "config set totem.token=1000", `\[timeout\] quorum.device.timeout is too long`)
	c.ctl(1, needsForce, "config set totem.cluster_name=new --accept identity", `\[quorum\] the certificate is for the old name`)
	c.ctl(other, done, "witness remove")
	c.ctl(other, done, "config set totem.cluster_name=new --accept identity")
	c.ctl(other, refused, "invite --witness", "not in effect yet")
	c.ctl(other, done, "config set quorum.auto_tie_breaker=1 --force")
	c.ctl(other, refused, "invite --witness", "auto_tie_breaker cannot be combined")
}

// The port is open, but the votes do not arrive.
func TestWitnessThatDoesNotVoteIsUndone(t *testing.T) {
	const good, bad = 3, 4
	c := newWitnessMachines(t, 4, 2)
	defer c.guard(1, 2)()
	c.ctl(good, done, c.invite(1, "--witness"))
	c.Node(bad).Filter("tcp dport 5403 meta length > 400")
	c.ctl(bad, reverted, c.invite(1, "--witness"), "does not vote on n1, n2", "undone")
	c.eventually(2, "corosyncctl witness status | grep 10.77.0.3 && corosyncctl witness status")
}

// Each of the two commands is killed as soon as a step shows in a file. The cluster starts with two_node.
func TestInterruptedWitness(t *testing.T) {
	c := newWitnessMachines(t, 4, 2)
	c.ctl(1, done, "config set quorum.two_node=1 --accept split-brain")
	defer c.guard(1, 2)()
	for i, reached := range []string{
		"grep -q 'Installing the certificate' /run/notes", "grep -q 'host: 10.77.0.4' /etc/corosync/corosync.conf",
		"test -e " + nodeDatabase + ".new || test " + nodeDatabase + "/cert9.db -nt /run/notes.start", // the first is brief
		"grep -q 'host: 10.77.0.4' /etc/corosync/corosync.conf && grep -q model: /etc/corosync/corosync.conf",
	} {
		witness := 3 + i%2
		inviter := c.Node(1).Spawn("invite", c.argv(fmt.Sprintf(
			"touch /run/notes.start; corosyncctl invite --witness --wait >/run/line 2>/run/notes & until { %s; } 2>/dev/null; do sleep 0.005; done; kill -9 $!", reached))...)
		c.eventually(1, "grep -q join /run/line")
		_, _ = c.Node(witness).TryTimeout(timeout, "", c.argv(c.sh(1, done, "cat /run/line; rm /run/line"))...)
		if _, ended := inviter.Wait(timeout); !ended {
			t.Fatalf("the step %q was never reached", reached)
		}
		c.ctl(witness, done, c.invite(2, "--witness"))
		c.ctl(1, done, "witness status", fmt.Sprint("10.77.0.", witness))
		c.agree(3, 2, 1, 2)
	}
	c.sh(1, done, "corosyncctl witness remove & while grep -q model: /etc/corosync/corosync.conf; do sleep 0.005; done; kill -9 $! || true")
	c.ctl(2, done, "witness remove")
	c.sh(1, done, noDevice)
	c.agree(2, 2, 1, 2)
}

// A node returns with the file, the certificate and the corosync-qdevice of a witness that has changed meanwhile.
func TestNodeMissesAChangeOfTheWitness(t *testing.T) {
	const first, second = 5, 6
	c := newWitnessMachines(t, 6, 4)
	defer c.guard(1)()
	c.ctl(first, done, c.invite(1, "--witness"))
	c.stop(2)
	c.sh(2, done, "cp -a /etc/corosync /run/snapshot && cp -a /var/lib/corosync/config /run/record && corosync")
	c.agree(5, 3, 1, 2, 3, 4)
	c.ctl(second, done, c.invite(1, "--witness"))
	c.stop(2)
	c.sh(2, done, "rm -r /etc/corosync/* /var/lib/corosync/config && cp -a /run/snapshot/. /etc/corosync && cp -a /run/record /var/lib/corosync/config && corosync")
	c.agree(5, 3, 1, 2, 3, 4)
	c.eventually(1, "corosyncctl status | grep 'certificate of another witness'")
	c.sh(first, done, "corosync-qnetd-tool -s", `clients:\s+0`)
	c.stop(2)
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *3'")
	c.ctl(2, done, c.invite(1))
	c.eventually(2, "corosyncctl witness status")

	c.stop(3)
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *3'")
	c.ctl(1, done, "witness remove")
	c.sh(3, done, "corosync")
	c.agree(4, 3, 1, 2, 3, 4)
	c.eventually(3, noDevice+" && test ! -e "+nodeDatabase)
}

// The scripts are those that pcs, crmsh and pvecm run.
func TestDeviceOfAnotherTool(t *testing.T) {
	const witness = 4
	c := newWitnessMachines(t, 4, 2)
	defer c.guard(1, 2)()
	const server, client = "/etc/corosync/qnetd/nssdb", "corosync-qdevice-net-certutil"
	shared := c.Dir()
	c.sh(witness, done, "corosync-qnetd-certutil -i && mkdir /run/corosync-qnetd && corosync-qnetd >/dev/null 2>&1 && cp "+server+"/qnetd-cacert.crt "+shared)
	c.sh(1, done, fmt.Sprintf("%[1]s -i -c %[2]s/qnetd-cacert.crt && %[1]s -r -n prod && cp %[3]s/*.crq %[2]s/request", client, shared, nodeDatabase))
	c.sh(witness, done, fmt.Sprintf("certutil -C -v 1 -m 500 -i %[1]s/request -o %[1]s/issued -c 'QNet CA' -d %[2]s", shared, server))
	c.sh(1, done, fmt.Sprintf("%[1]s -M -c %[2]s/issued && cp %[3]s/*.p12 %[2]s/key", client, shared, nodeDatabase))
	c.sh(2, done, fmt.Sprintf("%[1]s -i -c %[2]s/qnetd-cacert.crt && %[1]s -m -c %[2]s/key", client, shared))
	c.ctl(1, done, "config set --accept votes quorum.device.model=net quorum.device.votes=1 quorum.device.net.host=10.77.0.4 quorum.device.net.algorithm=ffsplit")
	c.startInForeground(1, "corosync-qdevice")
	c.startInForeground(2, "corosync-qdevice")
	c.awaitDevice(3, 1, 2)
	c.ctl(1, done, "witness status", "another tool", "ffsplit", "n2: voting")
	c.eventually(2, "corosyncctl status | grep 'certificate for the witness expires'")
	c.ctl(1, refused, "invite --witness", "another tool", "witness remove")

	c.sh(3, done, fmt.Sprintf("%s -i -c %s/qnetd-cacert.crt", client, shared))
	c.ctl(3, done, c.invite(1), "are kept: .*"+nodeDatabase+".before.1")
	c.awaitDevice(4, 1, 2, 3)
	c.ctl(1, done, "remove n3")
	c.awaitDevice(3, 1, 2)
	c.sh(1, done, "! grep expected_votes "+conf)
	c.ctl(1, done, "witness remove", nodeDatabase+".before.N")
	c.sh(2, done, noDevice+" && test -e "+nodeDatabase+".before.1")
	join := c.invite(1, "--witness")
	c.ctl(witness, refused, join+" --force", "both halves", "dpd_interval_coefficient=2.5")
	c.sh(witness, done, "kill $(cat /run/corosync-qnetd/*.pid)")
	c.eventually(witness, "corosync-qnetd -S dpd_interval_coefficient=2.5 >/dev/null 2>&1 && sleep 0.2 && corosync-qnetd-tool -s")
	c.ctl(witness, done, join, "also accepts clients without a certificate")
}

// A node that was cut off announces the device's former votes when it returns.
func TestCutNodeMissesTheEndOfTheVote(t *testing.T) {
	const witness = 5
	c := newWitnessMachines(t, 5, 4)
	defer c.guard(1, 2)()
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.Partition([]int{1, 2, 4, witness}, []int{3})
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *3'")
	c.ctl(1, done, "remove n4", "no vote while")
	c.ctl(3, done, "disable") // so that it catches up only in the ring
	c.Heal()
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *3'")
	c.ctl(3, done, "enable")
	c.agree(3, 2, 1, 2, 3)
	c.eventually(3, onStandby)
	c.stop(3)
	c.agree(3, 2, 1, 2)
}

func TestNodeJoinsWhileTheWitnessIsDown(t *testing.T) {
	const witness = 4
	c := newWitnessMachines(t, 4, 2)
	defer c.guard(1, 2)()
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.Node(witness).PowerOff()
	c.eventually(1, "corosyncctl witness status | grep -c ': no vote' | grep -x 2")
	c.Node(3).Filter("ip saddr 10.77.0.2")
	c.ctl(3, reverted, c.invite(1), "undone")
	c.awaitConf(2, "model: net", true)
	c.Node(3).Filter()
	c.ctl(3, done, c.invite(1), "Warning: cannot reach TCP port 5403")
	c.agree(3, 2, 1, 2, 3)
}

// The removed node starts again with its old file. It reaches the witness, but no member that could correct it.
func TestRemovedNodeGetsNoVote(t *testing.T) {
	const witness = 5
	c := newWitnessMachines(t, 5, 2)
	defer c.guard(1)()
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.stop(2)
	c.eventually(1, "corosync-quorumtool -s | grep 'Nodes: *1'")
	c.ctl(1, needsForce, "remove n2", `\[overlap\] if n2 still runs`)
	c.ctl(1, done, "remove n2 --accept overlap")
	c.ctl(3, done, c.invite(1))
	c.ctl(4, done, c.invite(1))
	c.agree(4, 3, 1, 3, 4)
	c.eventually(3, "corosyncctl status | grep 'n2: removed while absent'")
	c.Node(2).Filter("meta l4proto udp")
	c.sh(2, done, "corosync")
	removed := c.Node(2).Watch()
	c.eventually(2, "corosync-qdevice-tool -sv | grep 'Echo reply received'")
	c.ctl(1, needsForce, "witness remove", `\[overlap\] n2: removed while absent`)
	c.ctl(witness, needsForce, c.invite(1, "--witness"), `\[overlap\] n2: removed while absent`)
	if list, err := decisions(removed); err != nil || slices.ContainsFunc(list, func(d history.Decision) bool { return d.Quorate }) {
		t.Fatalf("the removed node has had quorum: %v %v", list, err)
	}

	c.stop(2)
	c.Node(2).Filter()
	c.ctl(2, done, c.invite(1))
	c.awaitConf(1, "former_nodes", false)
	c.ctl(1, done, "witness remove")
}

// awaitAlone waits until a node has quorum in a ring of its own.
func (c cluster) awaitAlone(id int) {
	c.t.Helper()
	c.eventually(id, "corosync-quorumtool -s | grep -cE 'Nodes: *1$|Quorate: *Yes' | grep -x 2")
}

// startAlone starts one of two nodes, and overrides its wait for the other.
func (c cluster) startAlone(id int) {
	c.t.Helper()
	c.sh(id, done, "corosync")
	c.eventually(id, "corosyncctl witness status | grep ': voting'")
	c.sh(id, done, "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
	c.awaitAlone(id)
}

// The witness remembers neither revisions nor nodelists.
func TestOneHalfChangesTheConfiguration(t *testing.T) {
	const witness = 4
	c := newWitnessMachines(t, 4, 2)
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.stop(2)
	c.awaitAlone(1)
	c.ctl(1, done, "config set node.n1.site=north")
	c.ctl(3, needsForce, c.invite(1), `\[overlap\] n2: down, and could get quorum from the witness`)
	c.hasNothing(3)

	c.stop(1)
	c.startAlone(2)
	c.ctl(2, needsForce, "config set node.n2.site=south", `\[overlap\] the absent nodes may have changed`)
	c.ctl(2, needsForce, "key rotate", `\[overlap\] the absent nodes may have changed`)
	c.sh(1, done, "corosync")
	c.agree(3, 2, 1, 2)
	c.eventually(2, "corosyncctl witness status")

	c.Partition([]int{1, witness}, []int{2}) // the vote then moves between two running nodes
	c.awaitAlone(1)
	c.eventually(2, "corosync-quorumtool -s | grep 'Quorate: *No'")
	c.ctl(1, done, "config set node.n2.site=south")
	c.Partition([]int{1}, []int{2, witness})
	c.eventually(2, "corosyncctl status --check | grep 'Wait: the new vote of the witness counts within'")
	c.awaitAlone(2)
	c.sh(2, done, "corosyncctl status --check | grep quorum-by-rule", "through the vote of the witness")
	c.ctl(2, needsForce, "config set node.n2.site=west", `\[overlap\] the absent nodes may have changed`)
	c.Heal()
	c.agree(3, 2, 1, 2)
	c.ctl(2, done, "config show", "site: north", "site: south")
}

// The second node goes from a ring of both to a ring of its own, with the vote.
func TestPausedNodeMissesTheOtherHalf(t *testing.T) {
	const witness = 3
	c := newWitnessMachines(t, 3, 2)
	c.ctl(1, done, "kv enable")
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.ctl(2, done, "kv put old 1")
	c.sh(2, done, "kill -STOP -1") // reaches the node's PID namespace only
	c.awaitAlone(1)
	c.ctl(1, done, "config set node.n1.site=north")
	c.ctl(1, done, "kv put new 1")
	c.stop(1)
	c.sh(2, done, "kill -CONT -1")
	c.awaitAlone(2)
	c.ctl(2, needsForce, "config set node.n2.site=south", `\[overlap\] the absent nodes may have changed`)
	c.eventually(2, "corosyncctl status | grep 'corosync_kv.*wait'")
	c.sh(1, done, "corosync")
	c.eventually(2, "corosyncctl kv get new")
}

// The node with the old key gets the vote, so quorum does not show which files are current.
func TestJoinKeepsTheLaterRevision(t *testing.T) {
	const witness = 3
	c := newWitnessMachines(t, 3, 2)
	c.ctl(witness, done, c.invite(1, "--witness"))
	c.stop(2)
	c.awaitAlone(1)
	c.ctl(1, done, "key rotate --accept member")
	rotated := c.read(1, key)
	c.stop(1)
	c.startAlone(2)
	c.sh(1, done, "corosync")
	c.ctl(1, needsForce, c.invite(2), `\[overwrite\] this node has revision`)
	join := c.invite(1)
	c.ctl(2, needsForce, join, `\[quorum\] this node needs the later revision`)
	c.ctl(2, done, join+" --accept quorum")
	if c.agree(3, 2, 1, 2); c.read(2, key) != rotated {
		t.Error("the old key is back")
	}
}
