//go:build system

package packages

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

// failAt puts a program that fails at a step of the hand-over in the place of the daemon's executable.
func failAt(s *system, step string) {
	s.t.Helper()
	s.run("set -e; f='/srv/successor-" + step + `'; [ -e "$f" ] || ln /srv/successor "$f"; ln -sf "$f" /usr/sbin/corosync`)
}

// upgradeFails runs commands whose live upgrade must fail, print the reason, and leave the old daemon running.
func upgradeFails(s *system, commands, reason string) {
	s.t.Helper()
	pid := mainPID(s)
	out := undisturbed(s, commands)
	s.t.Log(out)
	expect(s, out, "upgrade pending", reason, "corosync-cfgtool --replace")
	if now := mainPID(s); now != pid {
		s.t.Fatalf("the daemon was process %s and is %s", pid, now)
	}
}

func TestFailedLiveUpgrade(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	s := runningNode(t)
	const reinstall = "apt-get install -y --reinstall corosync"
	s.put("/srv", buildGo(t, "successor", "tests/netns/testdata/successor"))
	s.run("install /etc/hostname '/srv/successor-cannot start' && dpkg-divert --local --no-rename --add /usr/sbin/corosync")
	for _, c := range []struct{ step, reason string }{
		{"cannot start", "exec format error"},
		{"exits", "the new daemon exited"},
		{"refuses", "not to its taste"},
		{"hangs", "within 20s"},
		{"cannot restore", "has no such thing"},
		{"hangs with the node", "within 333"},
		{"dies with the node", "the new daemon exited"},
	} {
		failAt(s, c.step)
		upgradeFails(s, reinstall, c.reason)
		status, _ := s.try("corosync-status")
		expect(s, status, "upgrade pending")
		online(s, "n1")
	}

	// The release's postinst requests a restart.
	version := offerRelease(s, release.Second)
	failAt(s, "cannot restore")
	upgradeFails(s, "apt-get install -y --allow-downgrades corosync=1:"+version, "has no such thing")
	s.await("end of the restart block", 20*time.Second, func() bool {
		return s.run("systemctl show -P RefuseManualStop corosync") == "no\n"
	})
	upgradeFails(s, "apt-get install -y corosync", "has no such thing")

	undisturbed(s, "rm /usr/sbin/corosync && dpkg-divert --local --rename --remove /usr/sbin/corosync && corosync-cfgtool --replace")
	runsInstalled(s, "corosync")
	s.run("! corosync-status | grep 'upgrade pending' && test -e /run/Dummy-work.state")
}
