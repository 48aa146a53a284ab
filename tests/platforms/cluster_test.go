//go:build vm

package platforms

import (
	"fmt"
	"strings"
	"testing"
)

const (
	ourDaemon    = prefix + "/sbin/corosync"
	cDaemon      = "/usr/sbin/corosync"
	ourLibraries = "env LD_LIBRARY_PATH=" + prefix + "/lib "
)

const configuration = `totem {
version: 2
cluster_name: capi
token: 10000
%s
}
quorum {
provider: corosync_votequorum
}
logging {
to_stderr: yes
to_syslog: no
}
system {
sched_rr: no
}
nodelist {
node {
nodeid: 1
name: node1
ring0_addr: 10.97.0.1
}
node {
nodeid: 2
name: node2
ring0_addr: 10.97.0.2
}
}
%s
`

const encrypted = "crypto_cipher: aes256\ncrypto_hash: sha256"

func (g *guest) stopDaemon(t *testing.T) {
	t.Helper()
	g.run(t, "while killall -9 corosync 2>/dev/null; do sleep 0.2; done; rm -rf /dev/shm/* /tmp/log")
}

// startDaemon stops the guest's daemon, if it has one, and starts another.
func (g *guest) startDaemon(t *testing.T, daemon, totem, sections string) {
	t.Helper()
	g.stopDaemon(t)
	g.run(t, "yes key | head -c 256 >/etc/corosync/authkey; chmod 400 /etc/corosync/authkey\n"+
		"cat >/etc/corosync/corosync.conf <<END\n"+fmt.Sprintf(configuration, totem, sections)+"END\n"+
		daemon+" -f >/tmp/log 2>&1 &")
}

// awaitQuorum asks Debian's tool, which uses Debian's libraries.
func awaitQuorum(t *testing.T, pair [2]*guest) {
	t.Helper()
	for _, g := range pair {
		g.await(t, "timeout 10 corosync-quorumtool | grep 'Total votes: *2'")
	}
}

// exchange lets a client on each guest send to both, the first with our libraries and the second with Debian's.
func exchange(t *testing.T, pair [2]*guest, protocol string) {
	t.Helper()
	pair[0].start(t, ourLibraries+"COROSYNC_IPC="+protocol+" /test/exchange 2")
	pair[1].start(t, "/test/exchange 2 2>/dev/null") // Debian's libcpg prints its retries
	first, ok1 := pair[0].finish(t)
	second, ok2 := pair[1].finish(t)
	if !ok1 || !ok2 || first != second || !strings.HasPrefix(first, "42 messages") {
		t.Errorf("over %s, the clients report %q and %q", protocol, first, second)
	}
}

func TestArchitectures(t *testing.T) {
	for _, a := range []architecture{arm64, ppc64le, s390x} {
		t.Run(a.goarch, func(t *testing.T) { testPlatform(t, newImage(t, a, "bookworm")) })
	}
}

// Debian 11 has the oldest kernel that the tests boot, 5.10, with glibc 2.31 and corosync 3.1.2.
func TestOldKernel(t *testing.T) { testPlatform(t, newImage(t, amd64, "bullseye")) }

func testPlatform(t *testing.T, img image) {
	pair := bootPair(t, img, img, "")
	g := pair[0]
	t.Log(g.run(t, "uname -srm; getconf GNU_LIBC_VERSION; echo page size $(getconf PAGESIZE)"))
	g.startDaemon(t, ourDaemon, encrypted, "")
	pair[1].startDaemon(t, ourDaemon, encrypted, "")
	awaitQuorum(t, pair)

	t.Run("tools", func(t *testing.T) {
		for _, tool := range []string{"corosync-quorumtool -l", "corosync-cmapctl nodelist. totem.", "corosync-cmapctl -g runtime.config.totem.token"} {
			want := g.run(t, tool)
			for _, variant := range []string{ourLibraries, ourLibraries + "COROSYNC_IPC=coroipc ", prefix + "/sbin/"} {
				if got := g.run(t, variant+tool); got != want || want == "" {
					t.Errorf("%s%s prints:\n%s\nwith Debian's libraries:\n%s", variant, tool, got, want)
				}
			}
		}
		g.run(t, "corosync-cfgtool -s | grep connected; "+prefix+"/sbin/corosync-status | grep node2")
		g.run(t, prefix+"/lib/corosync/corosync-plugin-host 2>&1 | grep 'internal helper'")
	})
	t.Run("messages", func(t *testing.T) {
		exchange(t, pair, "qb")
		exchange(t, pair, "coroipc")
	})
	t.Run("runtime", func(t *testing.T) {
		for _, mode := range []string{"hazards sigwait", "hazards pending", "hazards handlers", "hazards cancel", "hazards daemon", "fork cpg after",
			"resources generations 5 3", "resources realtime", "resources open-files", "resources lock-first 40000 40000"} {
			if out, ok := g.try(t, ourLibraries+"/test/"+mode); !ok || out != "" {
				t.Errorf("%s: %s", mode, out)
			}
		}
	})
	t.Run("live upgrade", func(t *testing.T) {
		const ring = "corosync-quorumtool | grep 'Ring ID'"
		before := g.run(t, ring)
		g.run(t, prefix+"/sbin/corosync-cfgtool --replace")
		exchange(t, pair, "qb")
		if after := g.run(t, ring); after != before {
			t.Errorf("%s has become %s", before, after)
		}
	})
	t.Run("C daemon", func(t *testing.T) {
		pair[1].startDaemon(t, cDaemon, encrypted, "")
		awaitQuorum(t, pair)
		exchange(t, pair, "qb")
		exchange(t, [2]*guest{pair[1], g}, "qb")
	})
	t.Run("watchdog", func(t *testing.T) {
		g.startDaemon(t, ourDaemon, encrypted, "resources {\nwatchdog_device: /dev/watchdog\nwatchdog_timeout: 77\n}")
		g.await(t, "corosync-cmapctl -g resources.watchdog_timeout | grep '= 77'")
		// The daemon warns if it reads another timeout back.
		g.run(t, "grep -x 77 /sys/class/watchdog/watchdog0/timeout; ! grep 'Could not change the Watchdog timeout' /tmp/log")
	})
}

// The kernel's own flag turns FIPS mode on.
func TestFIPSKernel(t *testing.T) {
	img := newImage(t, amd64, "bookworm")
	pair := bootPair(t, img, img, "fips=1")
	pair[0].startDaemon(t, ourDaemon, encrypted, "")
	pair[1].startDaemon(t, cDaemon, encrypted, "")
	awaitQuorum(t, pair)
	exchange(t, pair, "qb")
	t.Log(pair[0].run(t, "grep 'FIPS mode is on, with the Go Cryptographic Module v1' /tmp/log"))
}
