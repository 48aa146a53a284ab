//go:build system

package netns

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Hosts, a user and a group that only an NSS module knows work at start, on reload, after a live upgrade and in the tools.
func TestNamesFromNSS(t *testing.T) {
	t.Parallel()
	Need(t, "gcc", "getent")
	const libraries = "LD_LIBRARY_PATH=/etc/corosync"
	cmapctl := BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl")
	c := newAddressLab(t, Options{Nodes: 2, Transport: Knet, Tail: "uidgid {\nuid: dbadmin\n}\n"})
	for _, n := range c.Nodes {
		module := filepath.Join(n.Dir(), "etc/libnss_lab.so.2")
		harness.Run(t, "gcc", "-shared", "-fPIC", "-o", module, "testdata/nss_lab.c")
		c.overlay(n, "nsswitch.conf", "passwd: files lab\ngroup: files lab\nhosts: files lab\n")
		n.Daemon.Path, n.Daemon.Args = "/usr/bin/env", []string{libraries, n.Daemon.Path, "-f"}
	}
	// Node 1 has no name in the nodelist, so it identifies itself by a reverse lookup.
	first, second := c.Node(1), c.Node(2)
	names := []string{first.IP(0), "ring1.test", second.IP(0), "ring2.test", "name: n1", ""}
	c.configure(names...)

	// Node 2 starts with IPv6 addresses only, which makes getent hide IPv4 results by default.
	c.must(second.Netlink().AddrDel(second.Link("eth0"), c.addr(second.IP(0)+"/16")))
	c.Start()
	c.WaitRing(patience, 2)
	c.assign(second, "eth0", second.IP(0)+"/16")
	ring := c.WaitRing(patience)

	c.configure(append(names, "uidgid {", "uidgid {\ngid: dbstaff")...)
	c.requireRing(ring)
	if out := first.Exec(cmapctl, "uidgid."); !strings.Contains(out, ".uid.4711 ") || !strings.Contains(out, ".gid.4712 ") {
		t.Errorf("user or group is missing:\n%s", out)
	}
	if out := second.Exec("env", libraries, c.tool("corosync-quorumtool"), "-l"); !strings.Contains(out, "ring1.test") {
		t.Errorf("node 1 has no name:\n%s", out)
	}
}
