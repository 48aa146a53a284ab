//go:build cluster

package ctl

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

const addLink = "config set node.n1.ring1_addr=10.78.0.1 node.n2.ring1_addr=10.78.0.2 node.n3.ring1_addr=10.78.0.3"

func TestLifeCycle(t *testing.T) {
	c := newMachines(t, netns.Options{Nodes: 4, Links: 2})
	packaged := c.startPackaged(1)
	c.startPackaged(2)
	c.ctl(1, refused, "init system.priority=top", "restored", "(?i)priority.*top")
	c.ctl(1, refused, "invite", "corosyncctl init")
	c.ctl(1, done, "init system.sched_rr=no", `n1 \(node 1, 10.77.0.1\)`)
	if c.read(1, conf+".before.1") != packaged || c.read(1, key) == c.read(1, key+".before.1") {
		t.Error("init must keep the old files, and make a new key")
	}
	defer c.guard(1)()
	c.ctl(1, needsForce, "init", "already defines")
	c.sh(2, done, c.ctl(1, done, "invite 2>/dev/null"), "Quorum needs both nodes")
	c.agree(2, 2, 1, 2)
	checkPair := c.guard(1, 2)
	c.ctl(2, refused, "init --force", "member of the running cluster")
	c.sh(3, done, "echo corosyncctl "+c.invite(2)+" | corosyncctl join -", "before: 2 of 2 votes present, 2 needed", "after:  3 of 3")
	c.ctl(3, done, addLink)
	c.agree(3, 2, 1, 2, 3)

	c.stop(3)
	c.ctl(4, done, c.invite(1), "10.77.0.4, 10.78.0.4")
	c.agree(4, 3, 1, 2, 4)
	c.Start(3)
	c.agree(4, 3, 1, 2, 3, 4)
	old := c.read(1, key)
	if c.ctl(4, done, "key rotate"); c.read(1, key) == old {
		t.Error("the key is the same")
	}
	c.agree(4, 3, 1, 2, 3, 4)

	c.stop(4)
	c.WaitRing(timeout, 1, 2, 3)
	c.ctl(1, done, "remove 4", "must stay off", "key rotate")
	c.ctl(3, refused, "remove n3", "another member")
	c.ctl(1, done, "remove n3 --dry-run", "after:  2 of 2 votes present, 2 needed")
	c.agree(3, 2, 1, 2, 3)
	c.ctl(1, done, "remove n3")
	c.agree(2, 2, 1, 2)
	c.hasNothing(3)
	checkPair()
	c.ctl(1, done, "remove n2")
	c.agree(1, 1, 1)
	c.ctl(4, done, c.invite(1), `n4 \(node 5,`)
	c.agree(2, 2, 1, 4)
}

func TestConfigCommands(t *testing.T) {
	const foreign = "# A comment\nother {\n\tkey: value\n}\n"
	c := newCluster(t, netns.Options{Nodes: 3, Listed: 3, Tail: foreign, Totem: []netns.KV{{Key: "config_version", Value: "7"}}})
	defer c.guard(1)()
	c.ctl(1, refused, "config rollback", "no earlier")
	c.ctl(1, done, "config set totem.token 4000", `\+\ttoken: 4000`, "Quorum: unchanged", "Revision 1 ")
	c.ctl(2, done, "config set totem.token=4000", "No change")
	c.sh(2, done, "VISUAL='sed -i s/4000/5000/' corosyncctl config edit", `\+\ttoken: 5000`)
	c.ctl(3, done, "config history", "1 .* n1 +set totem.token=4000", "2 .* n2 +edit")
	c.ctl(3, done, "config diff 1", `-\ttoken: 4000\n\+\ttoken: 5000`)
	c.ctl(3, done, "config rollback", `\+\ttoken: 4000`)
	c.ctl(3, done, "config unset totem.token", `-\ttoken: 4000`)
	c.ctl(1, done, "config set --dry-run quorum.wait_for_all=1", "restart.*quorum.wait_for_all")
	c.ctl(1, needsForce, "config unset totem.crypto_cipher", "encryption would be off")

	c.write(2, conf, c.read(2, conf)+"# By hand\n")
	c.ctl(2, done, "config diff", `\+# By hand`)
	c.ctl(1, needsForce, "config set other.key=2", "n2: .*edited")
	c.ctl(2, done, "config apply /etc/corosync/corosync.conf")
	c.agree(3, 2, 1, 2, 3)
	c.ctl(1, done, "config show", foreign+"# By hand", "config_version: 12")
	c.ctl(1, done, "ok-to-stop n3 --wait 1m")
	c.ctl(1, refused, "ok-to-stop n2 n3", "NOT safe to stop n2, n3")
	c.ctl(1, done, "--json status", `"quorate"`)

	c.write(1, "new", withoutNode(withoutNode(c.read(1, conf), "n2"), "n3"))
	c.ctl(1, done, "config apply /etc/corosync/new --force")
	c.agree(1, 1, 1)
	c.hasNothing(2)
	c.hasNothing(3)
}

func withoutNode(text, name string) string {
	before, after, _ := strings.Cut(text, "name: "+name+"\n\t}\n")
	return before[:strings.LastIndex(before, "\tnode {")] + after
}

func TestQuorumOptions(t *testing.T) {
	for name, v := range map[string]struct {
		text          string
		grown, shrunk [2]int // expected votes and quorum
	}{
		"ExpectedVotes": {"expected_votes: 2\ntwo_node: 1\n", [2]int{3, 2}, [2]int{2, 1}},
		"TieBreaker":    {"auto_tie_breaker: 1\nauto_tie_breaker_node: 2 1\n", [2]int{3, 2}, [2]int{2, 2}},
		"WaitForAll":    {"wait_for_all: 1\nlast_man_standing: 1\n", [2]int{3, 2}, [2]int{2, 1}},
		"Device":        {"device {\nmodel: net\nnet {\nhost: 10.77.0.1\nalgorithm: lms\n}\n}\n", [2]int{5, 3}, [2]int{3, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, netns.Options{Nodes: 3, Listed: 2, QuorumText: v.text, IPv6: name == "TieBreaker"})
			defer c.guard(1)()
			c.ctl(3, done, c.invite(1))
			c.addFenceDevice(1, 2, 3)
			c.agree(v.grown[0], v.grown[1], 1, 2, 3)
			c.ctl(3, done, "remove n2")
			c.agree(v.shrunk[0], v.shrunk[1], 1, 3)
		})
	}
}

func TestResizeWhileANodeIsDown(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 3, Listed: 2, QuorumText: "two_node: 1\n"})
	defer c.guard(1)()
	c.stop(2)
	c.ctl(3, done, c.invite(1))
	c.agree(3, 2, 1, 3)
	c.ctl(1, needsForce, "remove n3", "lose quorum")
	c.addFenceDevice(1, 3)
	c.ctl(1, done, "remove n3", "two_node is on")
	c.Start(2)
	c.agree(2, 1, 1, 2)
}
