//go:build vm

package vm

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
)

// encryptedKnet holds the totem options of a typical cluster.
const encryptedKnet = "transport: knet\ncrypto_cipher: aes256\ncrypto_hash: sha256\n"

// printRingID is a script whose output changes with every membership change.
const printRingID = "corosync-quorumtool | grep '^Ring ID'"

// configure installs a key and a corosync.conf with the given totem options and additional sections.
func (c cluster) configure(t *testing.T, totem, sections string) {
	t.Helper()
	conf := "totem {\nversion: 2\ncluster_name: vm\n" + totem + "}\n" + sections +
		"logging {\nto_syslog: yes\nto_stderr: no\n}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n"
	for _, g := range c {
		conf += fmt.Sprintf("node {\nname: %s\nnodeid: %d\nring0_addr: %s\n}\n", g, g.id, g.address())
	}
	conf += "}\n"
	key := make([]byte, 256)
	_, _ = rand.Read(key) // never fails
	for _, g := range c {
		g.write(t, "corosync.conf", conf)
		g.write(t, "authkey", string(key))
	}
	c.run(t, "install -m 600 /host/{corosync.conf,authkey} /etc/corosync; sync")
}

// startCorosync starts the unit and waits until the ring has the given number of members.
func (c cluster) startCorosync(t *testing.T, members int) {
	t.Helper()
	c.run(t, fmt.Sprintf(`systemctl start corosync; retry "corosync-quorumtool | grep -x 'Total votes: *%d'"`, members))
}

// liveUpgrade replaces the daemons one at a time and checks that the membership does not change.
func (c cluster) liveUpgrade(t *testing.T) {
	t.Helper()
	checkRing := c.unchanged(t, printRingID)
	for _, g := range c {
		g.run(t, "live_upgrade")
	}
	checkRing(c)
}

// usesOurLibraries reports whether the guest loads our C libraries after mixLibraries, or Debian's.
func (g *guest) usesOurLibraries() bool { return g.id%2 == 1 }

func (c cluster) mixLibraries(t *testing.T) {
	t.Helper()
	for _, g := range c {
		if g.usesOurLibraries() {
			g.run(t, "mv /etc/ld.so.cache.product /etc/ld.so.cache; sync")
		}
	}
}

// checkLibraries checks that a running program has loaded the libcpg that mixLibraries selected.
func (c cluster) checkLibraries(t *testing.T, program string) {
	t.Helper()
	for i, mapping := range c.run(t, "grep -m1 libcpg /proc/$(pidof -s "+program+")/maps") {
		if strings.Contains(mapping, " /usr/lib/libcpg") != c[i].usesOurLibraries() {
			t.Fatalf("%s: %s has loaded the wrong library: %s", c[i], program, mapping)
		}
	}
}
