//go:build system

package packages

import (
	"strings"
	"testing"
)

// An upgrade from one release of ours to the next, and back, restarts nothing but the daemon itself: the node stays in its ring, and
// Pacemaker does not notice. The next release is the same with another number, or the package that -other names.
func TestUpgradeOfARunningDaemon(t *testing.T) {
	t.Parallel()
	s := start(t, "bookworm", "n1", nil)
	offer(s)
	cluster(s, configuration(0))
	s.run("apt-get install -y corosync")
	resource(s)
	online(s, "n1")
	if other := *otherPackage; other != "" {
		s.put("/srv/next", other)
		s.run("mv /srv/next/*.deb /srv/next/corosync.deb")
	} else {
		s.run(`set -e; cd /root; dpkg-deb -R /srv/apt/pool/main/corosync_*.deb next
sed -i 's/^\(Version: .*\)/\1.1/' next/DEBIAN/control; mkdir /srv/next; dpkg-deb -Zgzip -b next /srv/next/corosync.deb >/dev/null`)
	}
	version := func() string { return s.run("dpkg-query -W -f '${Version}' corosync") }
	main := func() string { return strings.TrimSpace(s.run("systemctl show -P MainPID corosync")) }
	const others = "pidof pacemakerd pacemaker-controld pacemaker-based; systemctl show -P ActiveEnterTimestampMonotonic corosync pacemaker; corosync-quorumtool -s | grep 'Ring ID'"
	old := version()
	for _, command := range []string{"apt-get install -y --allow-downgrades /srv/next/corosync.deb", "apt-get install -y --allow-downgrades corosync=" + old} {
		before, pid, from := s.run(others), main(), version()
		out := s.run(command)
		if version() == from {
			t.Fatalf("not installed:\n%s", out)
		}
		if now := main(); now == pid || now != strings.TrimSpace(s.run("pidof corosync")) {
			t.Errorf("%s: the service is process %s, was %s, and corosync runs as %s\n%s", command, now, pid, s.run("pidof corosync"),
				s.run("journalctl --no-pager -u corosync -n 30"))
		}
		if after := s.run(others); after != before {
			t.Errorf("%s: processes, times and ring were\n%s\nand are\n%s", command, before, after)
		}
	}
	s.run("systemctl reload corosync && systemctl restart corosync")
	online(s, "n1")
	s.run("systemctl stop corosync && ! pidof corosync")
}
