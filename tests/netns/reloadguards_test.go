//go:build system

package netns

import (
	"strings"
	"testing"
)

// newKeyedCluster starts an encrypted cluster with key files, and returns an operator for each node. See ringOf.
func newKeyedCluster(t *testing.T, daemons string) (nodes []operator, ring string) {
	t.Helper()
	c := New(t, Options{
		Nodes: len(daemons), Transport: Knet, TokenMS: 3000, Daemons: ringOf(t, daemons),
		Totem: []KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "config_version", Value: "5"}},
	})
	for _, n := range c.Nodes {
		nodes = append(nodes, operator{Cluster: c, n: n, cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")})
	}
	installKey("a", nodes...)
	ring = c.UpAndFormed(patience)
	c.WaitQuorate(patience, true)
	return nodes, ring
}

func installKey(letter string, nodes ...operator) {
	for _, o := range nodes {
		o.writeEtc("authkey", strings.Repeat(letter, 256))
	}
}

// expectRotated completes a rotation to key "b". A restarted node proves that the others use it.
func expectRotated(t *testing.T, nodes []operator, ring string) {
	t.Helper()
	o := nodes[0]
	installKey("b", nodes...)
	o.expect(0, "Done", o.cfgtool, "-R")
	if now := o.WaitRing(patience); now != ring {
		t.Errorf("the ring changed from %s to %s", ring, now)
	}
	o.n.Stop()
	o.n.Start()
	o.WaitRing(patience)
}

func TestReloadGuardsTheKey(t *testing.T) {
	t.Parallel()
	nodes, ring := newKeyedCluster(t, "ggg")
	first, last := nodes[0], nodes[2]
	installKey("b", nodes[:2]...)
	first.expect(7, "n3 still had the old key", first.cfgtool, "-R")
	last.expect(1, "n3 still had the old key", last.cfgtool, "-R")
	first.expect(1, "done: process|n3 still had the old key", first.cfgtool, "--refresh")
	installKey("b", last)
	last.edit("nodelist {", "nodelist {\nnode {")
	first.expect(7, "n3 refused|closing brace", first.cfgtool, "-R")
	last.expect(7, "n1, n2: the new encryption settings were not activated|closing brace", last.cfgtool, "-R")
	last.edit()
	expectRotated(t, nodes, ring)
}

func TestReloadGuardsTheKeyBesideUpstream(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool")
	nodes, ring := newKeyedCluster(t, "gcg")
	o := nodes[0]
	installKey("b", nodes[:2]...)
	o.expect(1, "ERROR on n3: its key|No node has reloaded", o.cfgtool, "-R")
	o.edit("nodelist {", "nodelist {\nnode {")
	o.expect(1, "ERROR on n1|closing brace|No node has reloaded", o.cfgtool, "-R")
	o.edit()
	expectRotated(t, nodes, ring)
}

func TestReloadWarnings(t *testing.T) {
	t.Parallel()
	nodes, _ := newKeyedCluster(t, "ggg")
	o := nodes[0]
	const provider = "provider: corosync_votequorum"
	reload := func(want string, edit ...string) {
		t.Helper()
		for _, n := range nodes {
			n.edit(edit...)
		}
		o.expect(0, want, o.cfgtool, "-R")
	}
	nodes[1].edit("token: 3000", "tokn: 3000")
	o.expect(0, "warning on n2: |tokn", o.cfgtool, "-R")
	if out := o.n.Exec("sh", "-c", `"$0" -R 2>/dev/null`, o.cfgtool); strings.TrimSpace(out) != "Reloading corosync.conf...\nDone" {
		t.Errorf("standard output is %q", out)
	}
	reload("n1, n2, n3: cluster traffic is no longer encrypted|crypto_cypher", "crypto_cipher", "crypto_cypher")
	reload("need a restart: quorum.wait_for_all", provider, provider+"\nwait_for_all: 1")
	reload("n1, n2, n3: quorum was lost", provider, provider+"\nexpected_votes: 9")
}

func TestOKToStopChecksTheRestart(t *testing.T) {
	t.Parallel()
	nodes, _ := newKeyedCluster(t, "ggg")
	o, target := nodes[0], nodes[2]
	ask := []string{BuildGo(t, "libcorosync-go/cmd/corosync-status"), "--ok-to-stop", "--node", "n3", "--timeout", patience.String()}
	for cause, edit := range map[string][]string{
		"closing brace":           {"nodelist {", "nodelist {\nnode {"},
		"but the cluster has 5":   {"config_version: 5", "config_version: 4"},
		"cipher or hash (aes128/": {"aes256", "aes128"},
		"its node ID":             {"nodeid: 3", "nodeid: 9"},
		"no link to node 2":       {o.Node(2).IP(0), "192.0.2.9"},
		"its own ring0_addr":      {target.n.IP(0), "192.0.2.9"},
		"from 5405 to 6000":       {"config_version: 5", "interface {\nlinknumber: 0\nmcastport: 6000\n}"},
		"Invalid quorum provider": {"corosync_votequorum", "corosync_votquorum"},
		"log file":                {"logfile: /", "logfile: /missing/"},
	} {
		target.edit(edit...)
		o.expect(1, "n3 could not start again|"+cause, ask...)
	}
	target.n.Exec("rm", "/etc/corosync/corosync.conf")
	target.expect(1, "No such file", ask...)
	target.edit("token: 3000", "token: 4000")
	o.expect(0, "It is safe|have not been reloaded", ask...)
	installKey("b", target)
	o.expect(1, "the key on its disk differs", ask...)
}
