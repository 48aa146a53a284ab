//go:build system

package packages

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// fetchManagers leaves a system without cluster software, but with the package files of Pacemaker, pcs and crmsh.
const fetchManagers = `apt-get -qq purge -y corosync pacemaker pacemaker-cli-utils
apt-get -qq install -y --download-only --no-install-recommends pacemaker pacemaker-cli-utils pcs crmsh`

// freshNodes boots systems on which our package has just been installed for the first time.
func freshNodes(t *testing.T, suite string, count int) (nodes []*system) {
	net := newNetwork(t)
	for id := 1; id <= count; id++ {
		s := start(t, suite, fmt.Sprint("n", id), net)
		offer(s)
		if _, err := s.try("command -v pacemakerd"); err == nil {
			stopCluster(s)
			s.run("apt-get purge -y pacemaker corosync")
		}
		s.run("apt-get install -y corosync")
		nodes = append(nodes, s)
	}
	return nodes
}

// admit runs on the newcomer exactly what invite prints.
func admit(member, newcomer *system) {
	member.t.Helper()
	member.t.Log(member.run("corosyncctl invite >/root/invitation"))
	member.t.Log(newcomer.run(member.run("cat /root/invitation")))
}

// fiveCommands makes a cluster of the first three nodes.
func fiveCommands(t *testing.T, nodes []*system) {
	t.Log(nodes[0].run("corosyncctl init"))
	admit(nodes[0], nodes[1])
	admit(nodes[0], nodes[2])
	converged(nodes[:3]...)
}

// converged waits until exactly these nodes are an encrypted, quorate cluster with one file and one key.
func converged(nodes ...*system) {
	nodes[0].t.Helper()
	const sums = "sha256sum /etc/corosync/corosync.conf /etc/corosync/authkey"
	votes := fmt.Sprintf("Expected votes: %d Highest expected: %[1]d Total votes: %[1]d ", len(nodes))
	for _, s := range nodes {
		s.await(votes+"and the same files", time.Minute, func() bool {
			out, err := s.try("corosync-quorumtool -s")
			return err == nil && strings.Contains(strings.Join(strings.Fields(out), " "), votes) && s.run(sums) == nodes[0].run(sums)
		})
		expect(s, s.run("systemctl is-enabled corosync && corosync-cmapctl -g totem.crypto_cipher totem.crypto_hash"), "aes256", "sha256")
	}
}

// Three fresh nodes become a cluster with five commands, inside the unit's sandbox. A purge keeps the cluster's files.
func TestFiveCommands(t *testing.T) {
	t.Parallel()
	nodes := freshNodes(t, "bookworm", 3)
	fiveCommands(t, nodes)
	s := nodes[2]
	expect(s, s.run("dpkg -L corosync"), "man8/corosyncctl.8", "completions/corosyncctl")
	s.run(`set -e; cd /etc/corosync; ls config-sync; touch authkey.ctl-staged; apt-get purge -y corosync`)
	if left := s.run("ls /etc/corosync"); left != "authkey\ncorosync.conf\n" {
		t.Errorf("the purge has left:\n%s", left)
	}
}

// Nodes, links and the key change under Pacemaker, and then beside pcs and crmsh. n1 and n2 must notice nothing.
func TestChangesUnderPacemaker(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	suites(t, func(t *testing.T, suite string) {
		nodes := freshNodes(t, suite+" managers", 4)
		n1, n2, n3, n4 := nodes[0], nodes[1], nodes[2], nodes[3]
		fiveCommands(t, nodes)
		installManagers(n1, "pcs")
		installManagers(n2, "crmsh")
		installManagers(n3, "")
		unaffected := pinResources(n1, n2)

		n3.run("systemctl stop corosync")
		admit(n2, n4)
		installManagers(n4, "")
		online(n1, "n1 n2 n4")
		n3.run("systemctl start pacemaker")
		converged(nodes...)
		online(n1, "n1 n2 n3 n4")
		unaffected("adding n4 while n3 was down", "3")

		addLink(nodes)
		unaffected("adding a link", "3")
		n3.run("cp /etc/corosync/authkey /root && corosyncctl key rotate && ! cmp /etc/corosync/authkey /root/authkey")
		converged(nodes...)
		unaffected("rotating the key", "3")

		for _, s := range []*system{n4, n3} {
			t.Log(n1.run("corosyncctl remove " + s.name + " && ! cibadmin -Q -o nodes | grep -w " + s.name))
			s.await("the end of its services", time.Minute, func() bool {
				out, _ := s.try("systemctl is-active corosync pacemaker")
				return out == "inactive\ninactive\n"
			})
		}
		converged(n1, n2)
		// Pacemaker has no fence device here, so quorum needs both nodes.
		expect(n2, n2.run("corosync-quorumtool -s | tr -s ' '"), "Total votes: 2\nQuorum: 2 \nFlags: Quorate \n")
		unaffected("shrinking to two", "3 4 3")

		besideManagers(n1, n2)
		unaffected("changes by pcs and crmsh", "3 4 3")
	})
}

func installManagers(s *system, shell string) {
	s.t.Helper()
	s.run("DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends pacemaker pacemaker-cli-utils " + shell + " && systemctl start pacemaker")
}

// pinResources runs a clone on all nodes and a primitive on the first. The returned function checks that these nodes have
// since restarted nothing, kept quorum, and seen only the nodes with the given IDs leave.
func pinResources(nodes ...*system) func(step, departed string) {
	first := nodes[0]
	resource(first)
	first.run(`set -e; cibadmin -C -o constraints -X '<rsc_location id="pin" rsc="work" node="n1" score="INFINITY"/>'
cibadmin -C -o resources -X '<clone id="all"><primitive id="each" class="ocf" provider="pacemaker" type="Dummy"/></clone>'`)
	online(first, "n1 n2 n3")
	const settle = "crm_resource --wait --timeout 60s"
	const state = "set -e; systemctl show -p InvocationID corosync; pidof pacemaker-controld; stat -c '%n %i %y' /run/Dummy-*.state"
	first.run(settle)
	before, since := map[*system]string{}, strings.TrimSpace(first.run("date +@%s"))
	for _, s := range nodes {
		before[s] = s.run(state)
	}
	return func(step, departed string) {
		first.t.Helper()
		first.run(settle)
		for _, s := range nodes {
			if now := s.run(state); now != before[s] {
				s.t.Fatalf("%s: %s has restarted something:\n%s\nbefore:\n%s", s.name, step, now, before[s])
			}
			journal := "journalctl -o cat -u corosync --since " + since
			left := strings.Fields(s.run(journal + " | sed -n 's/.*A new membership.* left: //p'"))
			if log := s.run(journal); strings.Join(left, " ") != departed || strings.Contains(log, "non-primary") {
				s.t.Fatalf("%s: %s has cost quorum or a member; %v have left, want %s:\n%s", s.name, step, left, departed, log)
			}
		}
	}
}

func addLink(nodes []*system) {
	command := "corosyncctl config set"
	for i, s := range nodes {
		s.run(fmt.Sprintf("ip addr add 10.98.0.%d/24 dev eth0", i+1))
		command += fmt.Sprintf(" node.%s.ring1_addr=10.98.0.%d", s.name, i+1)
	}
	first := nodes[0]
	first.t.Log(first.run(command))
	converged(nodes...)
	expect(first, first.run("corosync-cfgtool -s -b -i 10.98.0.1"), "LINK ID 1", "n333")
}

// besideManagers lets pcs and crmsh read and rewrite the file. Each change survives the next one of corosyncctl.
func besideManagers(pcs, crmsh *system) {
	const conf = "/etc/corosync/corosync.conf"
	expect(pcs, pcs.run("pcs cluster config show"), "n2", "10.98.0.2", "aes256")
	expect(crmsh, crmsh.run("crm corosync get nodelist.node.ring1_addr"), "10.98.0.1", "10.98.0.2")
	for i, c := range []struct {
		editor, peer  *system
		command, want string
	}{
		{pcs, crmsh, "pcs cluster config update totem token=4000 --corosync_conf " + conf, "token: 4000"},
		{crmsh, pcs, "crm corosync set totem.token 5000", "token: 5000"},
	} {
		c.editor.run(c.command)
		// In place of pcsd and ssh.
		c.peer.run("cat >" + conf + " <<'END'\n" + c.editor.run("cat "+conf) + "END\ncorosync-cfgtool -R")
		c.peer.t.Log(c.peer.run(fmt.Sprint("corosyncctl config set totem.token_warning=", 80+i)))
		converged(pcs, crmsh)
		expect(c.editor, c.editor.run("cat "+conf), c.want, fmt.Sprint("token_warning: ", 80+i))
	}
}
