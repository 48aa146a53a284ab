//go:build system

package packages

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/manual"
)

// prepareManual leaves a system without cluster software, but with the package files that the manual installs.
const prepareManual = `apt-get -qq purge -y --autoremove corosync pacemaker pacemaker-cli-utils resource-agents
apt-get -qq install -y --download-only --no-install-recommends pacemaker crmsh resource-agents
ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
echo 'StrictHostKeyChecking accept-new' >/root/.ssh/config`

// offlineApt answers apt's prompts, and limits an update to the manual's repository, because the systems have no network.
const offlineApt = `apt-get() {
	[ "$1" != -y ] || shift
	[ "$1" != update ] || set -- update -o Dir::Etc::sourcelist=sources.list.d/corosync.list -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0
	DEBIAN_FRONTEND=noninteractive command apt-get -y "$@"
}
`

// TestManual follows the manual on fresh systems: installation, a first cluster, a Pacemaker resource, a new key, a
// fourth node that joins and leaves, an upgrade, and rollbacks to the earlier release and to Debian's package. SBD and GFS2 need a kernel of their own; see tests/vm.
func TestManual(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	base(t, "bookworm manual")
	repo := repository(t, "apt")
	net := newNetwork(t)
	nodes := map[string]*system{}
	for id := 1; id <= 4; id++ {
		s := start(t, "bookworm manual", fmt.Sprint("node", id), net)
		s.put("/srv/upload", repo)
		s.run(fmt.Sprintf(`set -e; mkdir /srv/corosync; mv /srv/upload/* /srv/corosync/apt
ip addr add 192.0.2.1%d/24 dev eth0
for id in 1 2 3 4; do echo "192.0.2.1$id node$id"; done >>/etc/hosts`, id))
		nodes[s.name] = s
	}
	run := func(node, script string) (string, error) { return nodes[node].try(offlineApt + script) }
	page := func(name string) *manual.Page { return manual.Read(t, "../../docs/"+name) }

	page("install.md").Follow(t, run, "Debian")
	page("getting-started.md").Follow(t, run)
	page("pacemaker.md").Follow(t, run, "Installing Pacemaker", "A first resource")

	const printStack = "pidof pacemaker-controld; corosync-quorumtool -s | grep 'Ring ID'"
	before := nodes["node1"].run(printStack)
	page("security.md").Follow(t, run)
	page("configuration.md").Follow(t, run, "Changing the configuration")
	if after := nodes["node1"].run(printStack); after != before {
		t.Errorf("new keys and settings disturbed the cluster:\n%s\nbefore:\n%s", after, before)
	}

	page("install.md").Follow(t, func(node, script string) (string, error) {
		if node != "node1" {
			return "", nil
		}
		return run("node4", script)
	}, "Debian")
	page("nodes.md").Follow(t, run, "Adding a node")
	page("pacemaker.md").Follow(t, run, "Adding a node")
	page("nodes.md").Follow(t, run, "Removing a node")
	page("pacemaker.md").Follow(t, run, "Removing a node")
	if out := nodes["node1"].run("crm_mon -1"); strings.Contains(out, "node4") || !strings.Contains(out, "Started node") {
		t.Errorf("want the resource started and node4 gone:\n%s", out)
	}

	members := []*system{nodes["node1"], nodes["node2"], nodes["node3"]}
	followUpgrade(t, members)
	followReturnToDebian(t, members)
}

// TestManualOnBareNodes follows the Operating pages on systems that have only what install.md installs.
func TestManualOnBareNodes(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	base(t, "bookworm bare")
	nodes, _ := bareNodes(t, repository(t, "apt"))
	run := func(node, script string) (string, error) { return nodes[node].try(offlineApt + script) }
	manual.Read(t, "../../docs/install.md").Follow(t, run, "Debian")
	manual.Read(t, "../../docs/getting-started.md").Follow(t, run)
	manual.FollowOperating(t, "../../docs", run)
}

// nextRelease builds the apt repository of a release that differs from the working tree in version and commit only.
func nextRelease(t *testing.T) string {
	dir := t.TempDir()
	harness.Run(t, "bash", "-ec", `cd ../..; git ls-files -coz --exclude-standard | tar c --null --ignore-failed-read -T - | tar x -C "$0"
printf '%s\n' 'commit next' "count $(($(packaging/version count) + 1))" "time $(date +%s)" >"$0/packaging/source-info"
cd "$0"; packaging/packages deb; packaging/packages repo`, dir)
	return dir + "/dist/apt"
}

// followUpgrade upgrades the nodes one at a time and rolls them back. The ring, Pacemaker and the resource must not notice.
func followUpgrade(t *testing.T, nodes []*system) {
	const state = `set -e; pidof pacemaker-controld; corosync-quorumtool -s | grep 'Ring ID'; crm_resource -r vip --locate
cibadmin -Q -o status | grep vip_last_0`
	live := func(s *system, commands, version string) {
		before := s.run(state)
		expect(s, s.run(offlineApt+commands), "replaced the daemon without a restart")
		runsInstalled(s, "corosync")
		expect(s, s.run("corosync -v; corosync-cmapctl -g runtime.replace.status"), version, "done: process")
		if after := s.run(state); after != before {
			t.Fatalf("%s: the cluster was disturbed:\n%s\nbefore:\n%s", s.name, after, before)
		}
	}
	next, first := nextRelease(t), nodes[0].run("corosync -v")
	version := strings.TrimPrefix(strings.TrimSpace(nodes[0].run("dpkg-query -W -f '${Version}' corosync")), "1:")
	for _, s := range nodes {
		s.put("/srv/upload", next)
		s.run("mv /srv/upload/apt /srv/corosync/apt-2")
		live(s, documented(t, "Adding the new release")+documented(t, "Live upgrade"), "commit next")
	}
	for _, s := range nodes {
		live(s, "VERSION="+version+documented(t, "apt: to an earlier release"), first)
	}
}

// awaitStatus waits until crm_mon prints a line and the resource runs.
func awaitStatus(s *system, line string) {
	s.t.Helper()
	s.await(line, 2*time.Minute, func() bool {
		out, err := s.try("crm_mon -1")
		return err == nil && strings.Contains(out, line) && strings.Contains(out, "Started node")
	})
}

// followReturnToDebian rolls the nodes back to the C daemon, one at a time.
func followReturnToDebian(t *testing.T, nodes []*system) {
	for _, s := range nodes {
		s.run("crm -w node standby " + s.name)
		s.run(offlineApt + "VERSION=" + distribution(s) + documented(t, "apt: to the distribution's corosync"))
		expect(s, s.run("corosync -v"), "'"+theirs)
		runsInstalled(s, "corosync")
		awaitStatus(s, "Node "+s.name+": standby")
		s.run("crm node online " + s.name)
		awaitStatus(s, "Online: [ node1 node2 node3 ]")
	}
}
