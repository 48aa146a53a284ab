//go:build cluster

package ctl

import (
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

var stamp = regexp.MustCompile(`.*config_revision.*\n`)

// Three members have one link and a spare network. Each mistake must leave their file as it was.
func TestTenMistakes(t *testing.T) {
	c := newMachines(t, netns.Options{Nodes: 4, Listed: 3, Links: 2})
	original := regexp.MustCompile(`.*ring1_addr.*\n`).ReplaceAllString(c.read(1, conf), "")
	c.sh(2, 0, "mount -t tmpfs -o size=8m state /var/lib/corosync")
	for id := 1; id <= 3; id++ {
		c.write(id, conf, original)
		c.Start(id)
	}
	c.agree(3, 2, 1, 2, 3)
	defer c.guard(1, 2)()
	run := func(name string, mistake func(cluster)) {
		t.Run(name, func(t *testing.T) {
			mistake(cluster{c.Cluster, t, c.env})
			if got := stamp.ReplaceAllString(c.read(1, conf), ""); got != original {
				t.Errorf("the file has changed:\n%s", got)
			}
		})
		c.agree(3, 2, 1, 2, 3)
	}
	run("NodeDown", nodeDown)
	defer c.guard(1, 2, 3)()
	run("SyntaxError", syntaxError)
	run("MisspeltKey", misspeltKey)
	run("ForgottenNode", forgottenNode)
	run("WrongAddress", wrongAddress)
	run("DuplicateID", duplicateID)
	run("WrongVoteCount", wrongVoteCount)
	run("FirewalledLink", firewalledLink)
	run("FullDisk", fullDisk)
	run("TwoAdministrators", twoAdministrators)
}

func nodeDown(c cluster) {
	c.stop(3)
	c.WaitRing(timeout, 1, 2)
	c.ctl(1, needsForce, "key rotate", "n3: down")
	c.ctl(1, done, "config set logging.fileline=on", "n3: down")
	c.Start(3)
	c.agree(3, 2, 1, 2, 3)
	c.ctl(3, done, "config unset logging.fileline", "-\tfileline: on")
}

func syntaxError(c cluster) {
	c.sh(1, refused, `VISUAL="sed -i '\$d'" corosyncctl config edit --force`, "Missing closing brace", "kept in /run/corosync-")
}

func misspeltKey(c cluster) {
	c.ctl(1, needsForce, "config set totem.tokne=5000", `tokne.*token`)
	c.sh(1, needsForce, "corosyncctl config show | sed s/crypto_cipher/crypto_cypher/ | corosyncctl config apply -", "encryption would be off")
}

func forgottenNode(c cluster) {
	c.write(1, "new", withoutNode(c.read(1, conf), "n3"))
	c.ctl(1, needsForce, "config apply /etc/corosync/new", "n3 .*missing")
}

func wrongAddress(c cluster) {
	c.ctl(1, refused, "config set node.n3.ring0_addr=10.77.0.33", "corosyncctl: .*addr", "corosyncctl: .*n3")
	c.ctl(1, needsForce, addLink+"3", "n3: .*10.78.0.33.*no interface")
	c.ctl(4, refused, c.invite(1)+" --link 10.77.0.44", "10.77.0.44 is not an address of this node")
}

func duplicateID(c cluster) {
	c.ctl(1, refused, "config set node.n3.nodeid=2 --force", `(?i)corosyncctl: .*node ?id`)
	c.ctl(4, refused, c.invite(1)+" --node-id 2", "duplicate node ID.*n2")
}

func wrongVoteCount(c cluster) {
	c.ctl(1, needsForce, "config set quorum.expected_votes=7", "would lose quorum")
	c.ctl(1, needsForce, "config set node.n3.quorum_votes=10", "may fail without loss of quorum")
	c.ctl(1, needsForce, "config set quorum.two_node=1", `(?s)corosyncctl: .*two_node`)
}

func firewalledLink(c cluster) {
	c.Node(3).DropInbound(netns.DropRule{From: "10.78.0.1", Percent: 100}, netns.DropRule{From: "10.77.0.4", Percent: 100})
	defer c.Node(3).DropInbound()
	c.ctl(1, reverted, addLink, "link 1 to n[13] .*firewall.*5406")
	c.ctl(4, reverted, c.invite(1), `link 0: no response from n3 \(10.77.0.3\);.*UDP port 5405`, "undone")
	c.hasNothing(4)
}

func fullDisk(c cluster) {
	c.sh(2, 1, "head -c 9000000 /dev/zero >/var/lib/corosync/filler")
	defer c.sh(2, 0, "rm /var/lib/corosync/filler")
	c.ctl(1, refused, "config set totem.token=5000", "n2: .*no space left")
	c.ctl(1, refused, "key rotate", "n2: .*no space left")
}

func twoAdministrators(c cluster) {
	c.write(3, "new", strings.Replace(c.read(3, conf), "hires", "on", 1))
	c.together(map[int]string{1: "config set totem.token=5000", 2: "config set logging.fileline=on"})
	c.ctl(3, needsForce, "config apply /etc/corosync/new", "undo the changes of logging.fileline, totem.token")
	c.ctl(3, done, "config unset totem.token logging.fileline", "-\ttoken: 5000", "-\tfileline: on")
}
