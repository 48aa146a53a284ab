//go:build cluster

package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/tests/internal/manual"
	"github.com/corosync-go/corosync/tests/netns"
)

// exampleNodes returns a shell for node1 to node4, which have the manual's addresses on two networks. Each is in the state
// that the Debian package leaves: it runs a one-node cluster with a key of its own.
func exampleNodes(t *testing.T) manual.Shell {
	t.Helper()
	cluster := netns.New(t, netns.Options{Nodes: 4, Links: 2, Transport: netns.Knet, Daemon: netns.GoDaemon(t)})
	etc := t.TempDir()
	packaging, err := filepath.Abs(root + "/packaging")
	must(t, err)
	env := []string{"PATH=" + installedPath(t), "NODES=" + etc, "UNITS=" + packaging + "/systemd", "PACKAGING=" + packaging}

	nodes := map[string]*netns.Node{}
	run := func(name, script string) (string, error) {
		if nodes[name] == nil {
			return "", fmt.Errorf("no node is called %q", name)
		}
		return runShell(nodes[name], env, "cd /var/log || exit\n"+script) // each node has its own, for the files that a page writes
	}
	for _, node := range cluster.Nodes {
		name := fmt.Sprint("node", node.ID)
		nodes[name] = node
		must(t, os.Symlink(filepath.Join(node.Dir(), "etc"), filepath.Join(etc, name)))
		for link, network := range []string{"192.0.2", "198.51.100"} {
			address, err := netlink.ParseAddr(fmt.Sprintf("%s.%d/24", network, 10+node.ID))
			must(t, err)
			must(t, node.Netlink().AddrAdd(node.Link(fmt.Sprint("eth", link)), address))
		}
		node.Exec("hostname", name)
		node.HideUnits()
		output(t, run, name, `cp "$PACKAGING/etc/corosync.conf" /etc/corosync && corosync-keygen && systemctl start corosync`)
	}
	return run
}

// exampleCluster follows getting-started.md. It mutes the warnings that depend on the test host and on the user, because
// later pages wait for a healthy cluster.
func exampleCluster(t *testing.T) manual.Shell {
	t.Helper()
	run := exampleNodes(t)
	manual.Read(t, root+"/docs/getting-started.md").Follow(t, run)
	output(t, run, "node1", "corosyncctl status --mute no-realtime && corosyncctl status --mute slow-disk")
	return run
}

func output(t *testing.T, run manual.Shell, node, script string) string {
	t.Helper()
	out, err := run(node, script)
	if err != nil {
		t.Fatalf("%s: %s: %v\n%s", node, script, err, out)
	}
	return out
}

// TestTutorial follows getting-started.md, and the pages that continue it.
func TestTutorial(t *testing.T) {
	t.Parallel()
	run := exampleNodes(t)
	manual.Read(t, root+"/docs/getting-started.md").Follow(t, run)
	if out := output(t, run, "node1", "corosync-status --check || true"); !strings.Contains(out, "ring1_addr") {
		t.Errorf("the page announces a warning about the single link, but the health checks are:\n%s", out)
	}

	const printRing, printKey = "corosync-quorumtool -s | grep 'Ring ID'", "sha256sum /etc/corosync/authkey"
	ring := output(t, run, "node1", printRing)
	for _, section := range []string{"Rotating the key", "By hand"} {
		key := output(t, run, "node3", printKey)
		manual.Read(t, root+"/docs/security.md").Follow(t, run, section)
		if output(t, run, "node3", printKey) == key {
			t.Errorf("%s: node3 has the old key", section)
		}
	}
	manual.Read(t, root+"/docs/configuration.md").Follow(t, run, "Changing the configuration")
	output(t, run, "node3", "corosyncctl config history | grep totem.token && ! grep 'token: 5000' /etc/corosync/corosync.conf")
	if now := output(t, run, "node1", printRing); now != ring {
		t.Errorf("new keys and settings changed the membership: %s, was %s", now, ring)
	}

	// node4 gets only the new key, so it can join only if the others use it.
	for _, step := range [][2]string{
		{"Adding a node", "corosync-quorumtool -s | grep 'Total votes: *4'"},
		{"Removing a node", "corosync-quorumtool -s | grep 'Expected votes: *3'"},
		{"Adding a link", "corosync-cfgtool -s -b -i 198.51.100.12 | grep 3n3"},
	} {
		manual.Read(t, root+"/docs/nodes.md").Follow(t, run, step[0])
		output(t, run, "node2", step[1])
	}
}
