//go:build system

package packages

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

const (
	transitional = " corosync-go corosync-go-libs corosync-go-dev"
	// settings prints what must survive the transition.
	settings = "cat /etc/corosync/corosync.conf /etc/{default,sysconfig}/corosync; systemctl is-enabled corosync corosync-notifyd; " +
		"systemctl is-active corosync; ls /usr/sbin/corosync-notifyd /usr/include/corosync/cpg.h"
)

// firstConfiguration avoids knet, which release.First lacks.
func firstConfiguration() string {
	return strings.NewReplacer("knet", "udpu", "aes256", "none", "sha256", "none").Replace(configuration(0))
}

func TestAptTransitional(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	for _, command := range []string{"dist-upgrade", "install corosync"} {
		t.Run(command, func(t *testing.T) {
			s := start(t, "bookworm qb", "n1", nil)
			s.put("/srv", releasePackages(t, release.First))
			stopCluster(s)
			s.run("apt-get install -y /srv/packages-*/*.deb && echo '# edited' >>/etc/default/corosync")
			stopCluster(s)
			cluster(s, firstConfiguration())
			resource(s)
			online(s, "n1")
			before := s.run(settings)

			offer(s)
			s.run("sed -i 's/ main$/ main libraries/' /etc/apt/sources.list.d/ours.list")
			update(s, "ours.list")
			s.run("apt-get -y " + command)
			expect(s, s.run("corosync -v"), "'"+ours)
			runsInstalled(s, "corosync")
			online(s, "n1")
			s.run("apt-get -y dist-upgrade")
			expect(s, s.run("dpkg-query -W -f '${Package} ${Version} ' libcpg4 libcpg-dev"), "libcpg4 "+ours, "libcpg-dev "+ours)
			s.run("apt-get -y purge" + transitional + " && apt-get -y autoremove && ! find /etc -name '*.dpkg-bak' | grep .")
			expect(s, s.run(settings), before)

			swap(s, "VERSION="+distribution(s)+documented(t, "apt: to the distribution's corosync"), theirs)
			online(s, "n1")
		})
	}
}

func TestDnfTransitional(t *testing.T) {
	t.Parallel()
	s := rpmSystem(t)
	s.put("/srv", releasePackages(t, release.First))
	stopCluster(s)
	s.run("dnf install -y --allowerasing /srv/packages-*/*.rpm && echo '# edited' >>/etc/sysconfig/corosync")
	// Fedora's default preset.
	s.run("echo 'disable *' >/usr/lib/systemd/system-preset/99-default.preset && systemctl enable corosync")
	cluster(s, firstConfiguration())
	before, pid := s.run(settings), mainPID(s)
	out := s.run(dnfRepository("ours", "dnf/main") + dnfRepository("ours-libraries", "dnf/libraries") + "dnf upgrade -y")
	expect(s, out, "no live upgrade")
	s.run("dnf remove -y --noautoremove" + transitional)
	expect(s, s.run("rpm -q corosync corosynclib corosynclib-devel"), "corosync-"+ours, "corosynclib-"+ours, "devel-"+ours)
	expect(s, s.run(settings), before)
	if mainPID(s) != pid {
		t.Errorf("the daemon was restarted:\n%s", out)
	}
}
