//go:build system

package packages

import (
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// documented returns the commands of a section of docs/upgrading.md, with confirmations answered.
func documented(t *testing.T, heading string) string {
	t.Helper()
	_, section, _ := strings.Cut(harness.ReadFile(t, "../../docs/upgrading.md"), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	_, block, found := strings.Cut(section, "```sh\n")
	if !found {
		t.Fatalf("docs/upgrading.md has no commands under %q", heading)
	}
	block, _, _ = strings.Cut(block, "```")
	return "\nset -e\n" + strings.NewReplacer("apt-get ", "apt-get -y ", "dnf ", "dnf -y ").Replace(block)
}

// runningNode boots a one-node cluster on the working tree's debs, with a resource and a checkpoint.
func runningNode(t *testing.T) *system {
	t.Helper()
	s := start(t, "bookworm", "n1", nil)
	offer(s)
	stopCluster(s)
	s.run("apt-get install -y corosync corosync-plugin")
	cluster(s, configuration(0))
	resource(s)
	online(s, "n1")
	writeCheckpoint(s)
	return s
}

// stopCluster stops what the base system starts at boot. Pacemaker can ignore a stop request while it starts.
func stopCluster(s *system) {
	s.t.Helper()
	s.run("systemctl stop --no-block pacemaker; systemctl kill -s KILL pacemaker; systemctl stop pacemaker corosync")
}

func writeCheckpoint(s *system) {
	s.t.Helper()
	s.put("/srv", buildGo(s.t, "safclient", "tests/safclient"))
	s.run("corosync-cfgtool --load openais_ckpt && /srv/safclient write " + s.name + " preserved")
}

func expect(s *system, output string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		if !strings.Contains(output, part) {
			s.t.Errorf("%s: no %q in:\n%s", s.name, part, output)
		}
	}
}

// undisturbed runs commands that must not restart the unit, Pacemaker or the resource, change the ring, or lose the checkpoint.
func undisturbed(s *system, commands string) string {
	s.t.Helper()
	const state = `set -e; systemctl show -p ActiveState,InvocationID corosync pacemaker; pidof pacemaker-controld pacemaker-based
find /run -name 'Dummy-work.state' -printf '%p %i %T@\n' -ignore_readdir_race; corosync-quorumtool -s | grep 'Ring ID'`
	before := s.run(state)
	out := s.run(commands)
	if after := s.run(state); after != before {
		s.t.Fatalf("%s: %s disturbed the node:\n%s\nbefore:\n%s\nafter:\n%s", s.name, commands, out, before, after)
	}
	expect(s, s.run("/srv/safclient read "+s.name), "preserved")
	return out
}

// upgradeLive runs commands that must move the daemon and its services to the installed executables.
func upgradeLive(s *system, commands string) {
	s.t.Helper()
	out := undisturbed(s, commands)
	if strings.Contains(out, "upgrade pending") || !strings.Contains(out, "without a restart") {
		s.t.Fatalf("%s: %s:\n%s\n%s", s.name, commands, out, s.run("journalctl --no-pager -u corosync -n 30"))
	}
	runsInstalled(s, "corosync")
	runsInstalled(s, "corosync-plugin")
}

func runsInstalled(s *system, program string) {
	s.t.Helper()
	s.await("exit of the previous "+program, 20*time.Second, func() bool {
		_, err := s.try("set -e; pids=$(pidof " + program + "); for p in $pids; do [ /proc/$p/exe -ef /usr/sbin/" + program + " ]; done")
		return err == nil
	})
}

func mainPID(s *system) string {
	s.t.Helper()
	return s.run("systemctl show -P MainPID corosync")
}
