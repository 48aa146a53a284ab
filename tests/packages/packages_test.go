//go:build system

package packages

import (
	"flag"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

const (
	theirs = "3.1" // how the releases of the distributions' corosync begin
	ours   = "3.2.0"
)

var (
	dist         = flag.String("dist", "", "absolute path of the dist directory of an earlier make package")
	otherPackage = flag.String("other", "", "our corosync package from another commit, to upgrade to and back")
)

// builds has one build of the working tree for each format. They use separate directories, so they can overlap.
var builds = map[string]func() ([]byte, error){"apt": buildOnce("deb"), "dnf": buildOnce("rpm")}

func buildOnce(format string) func() ([]byte, error) {
	return sync.OnceValues(exec.Command("env", "FORMAT="+format, "../../packaging/packages", "all").CombinedOutput)
}

// repository returns the directory with our packages for "apt" or "dnf".
func repository(t *testing.T, manager string) string {
	t.Helper()
	if *dist != "" {
		return filepath.Join(*dist, manager)
	}
	if out, err := builds[manager](); err != nil && missingTool.Match(out) {
		t.Skip(strings.TrimSpace(string(out)))
	} else if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	dir, err := filepath.Abs("../../dist/" + manager)
	harness.Must(t, err)
	return dir
}

// missingTool matches how packaging/packages reports one. Its exit status does not tell, because a failed build can have any.
var missingTool = regexp.MustCompile(`(?m)^packages: \S+ not found; install`)

// offer makes our packages known to apt in the system, as a repository and nothing more.
func offer(s *system) {
	s.t.Helper()
	dir := repository(s.t, "apt")
	s.put("/srv", dir)
	s.run("echo 'deb [trusted=yes] file:/srv/" + filepath.Base(dir) + " stable main' >/etc/apt/sources.list.d/ours.list")
	update(s, "ours.list")
}

// update reads one list of sources. The others need a network.
func update(s *system, list string) {
	s.t.Helper()
	s.run("apt-get -qq update -o Dir::Etc::sourcelist=sources.list.d/" + list + " -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0")
}

// configuration is a cluster of the first n addresses of a network, or of the loopback address.
func configuration(n int) string {
	text := "totem {\nversion: 2\ncluster_name: test\ntransport: knet\ncrypto_cipher: aes256\ncrypto_hash: sha256\ntoken: 1000\n}\nquorum {\nprovider: corosync_votequorum\n}\n" +
		"logging {\nto_syslog: yes\nto_stderr: no\n}\nnodelist {\n"
	for i := range max(n, 1) {
		a := "127.0.0.1"
		if n > 0 {
			a = address(i + 1)
		}
		text += "node {\nring0_addr: " + a + "\nname: n" + string(rune('1'+i)) + "\nnodeid: " + string(rune('1'+i)) + "\n}\n"
	}
	return text + "}\n"
}

// key makes the key that all nodes of the tests have.
const key = "rm -f /etc/corosync/authkey; head -c 256 /dev/zero | tr '\\0' k >/etc/corosync/authkey\n"

// cluster lets the system run corosync and Pacemaker with a configuration.
func cluster(s *system, conf string) {
	s.t.Helper()
	s.run("cat >/etc/corosync/corosync.conf <<'END'\n" + conf + "END\n" + key + "systemctl restart corosync pacemaker")
}

// resource makes Pacemaker run something. Without dc-deadtime it waits for 20 s after each start.
func resource(s *system) {
	s.t.Helper()
	s.await("cluster manager", time.Minute, func() bool {
		_, err := s.try("crm_attribute -n dc-deadtime -v 2s && crm_attribute -n stonith-enabled -v false")
		return err == nil
	})
	s.run(`cibadmin -C -o resources -X '<primitive id="work" class="ocf" provider="pacemaker" type="Dummy"/>'`)
}

// online waits until Pacemaker runs the resource on a node and counts all nodes.
func online(s *system, nodes string) {
	s.t.Helper()
	s.await("resource on nodes "+nodes, 90*time.Second, func() bool {
		out, _ := s.try("crm_mon -1")
		return strings.Contains(out, "Online: [ "+nodes+" ]") && strings.Contains(out, "Started n")
	})
}

// packageList names what is installed, without versions.
func packageList(s *system) string {
	return s.run("dpkg-query -W -f='${db:Status-Abbrev}${Package}\n'")
}

// swap runs one apt command that leaves another corosync, and checks that nobody was asked, nothing else has changed, and
// the configuration is the one that was there.
func swap(s *system, command, release string) {
	s.t.Helper()
	before, conf := packageList(s), s.run("md5sum /etc/corosync/corosync.conf")
	out := s.run(command)
	if v := s.run("corosync -v | head -1"); !strings.Contains(v, "'"+release) {
		s.t.Fatalf("%s: corosync is %s\n%s", command, v, out)
	}
	if strings.Contains(out, "[Y/n]") || strings.Contains(out, "(Y/I/N/O/D/Z)") {
		s.t.Errorf("%s asked:\n%s", command, out)
	}
	if after := packageList(s); after != before {
		s.t.Errorf("%s has changed the list of packages:\n%s\nbefore:\n%s", command, after, before)
	}
	if now := s.run("md5sum /etc/corosync/corosync.conf"); now != conf {
		s.t.Errorf("%s has changed the configuration", command)
	}
}

// distribution is the version of corosync that the distribution has.
func distribution(s *system) string {
	s.t.Helper()
	v := regexp.MustCompile(`(?m)^[ *]+([0-9.]+-\S+) `).FindStringSubmatch(s.run("apt-cache policy corosync"))
	if v == nil {
		s.t.Fatal("apt knows no corosync of the distribution")
	}
	return v[1]
}

func terminal(command string) string { return `script -qec "` + command + `" /dev/null </dev/null` }

func suites(t *testing.T, test func(t *testing.T, suite string)) {
	for _, suite := range []string{"bookworm", "trixie"} {
		t.Run(suite, func(t *testing.T) {
			if suite != "bookworm" {
				harness.Require(t, harness.Long)
			}
			test(t, suite)
		})
	}
}

// One command puts our daemon under a running cluster, and one the old daemon. Pacemaker comes back by itself.
func TestSwap(t *testing.T) {
	t.Parallel()
	suites(t, func(t *testing.T, suite string) {
		s := start(t, suite, "n1", nil)
		offer(s)
		cluster(s, configuration(0))
		// Files that administrators change. dpkg would ask about each that both packages have.
		s.run("echo 'COROSYNC_OPTIONS=' >>/etc/default/corosync; sed -i 's/rotate 31/rotate 7/' /etc/logrotate.d/corosync; echo '# mine' >>/etc/init.d/corosync")
		resource(s)
		online(s, "n1")

		old := distribution(s)
		refused(s)
		swap(s, "apt-get install -y corosync", ours)
		online(s, "n1")
		if out := s.run("apt-get -s autoremove"); strings.Contains(out, "\nRemv") {
			t.Errorf("no longer needed:\n%s", out)
		}
		swap(s, terminal("apt-get install -y --allow-downgrades corosync="+old), theirs)
		online(s, "n1")
		swap(s, terminal("apt-get install -y corosync"), ours)
		online(s, "n1")
		newer(s, old)
		back := "apt-get install -y --allow-downgrades corosync=" + old
		if harness.Has(harness.Long) {
			// The way back with a later release, as docs/upgrading.md has it.
			s.run("printf 'Package: corosync corosync-notifyd\\nPin: version 3.1.99*\\nPin-Priority: 1001\\n' >/etc/apt/preferences.d/corosync")
			back = "apt-get upgrade -y --allow-downgrades"
		}
		swap(s, back, theirs)
		online(s, "n1")
		if out := s.run("cat /etc/default/corosync /etc/logrotate.d/corosync /etc/init.d/corosync; find /etc -name '*.dpkg-*'"); !strings.Contains(out, "COROSYNC_OPTIONS=\n") ||
			!strings.Contains(out, "rotate 7") || !strings.Contains(out, "# mine") || strings.Contains(out, ".dpkg-") {
			t.Errorf("changed files did not stay:\n%s", out)
		}
	})
}

// refused tries to install our package with a configuration that no daemon could start with. The old daemon runs on.
func refused(s *system) {
	s.t.Helper()
	const processes = "pidof corosync pacemakerd"
	before := s.run(processes)
	s.run("cp /etc/corosync/corosync.conf /root; sed -i 's/corosync_votequorum/corosync_nothing/' /etc/corosync/corosync.conf")
	out, err := s.try("apt-get install -y corosync")
	if err == nil || !strings.Contains(out, `quorum.provider is "corosync_nothing"`) {
		s.t.Errorf("installed with a configuration that cannot work: %v\n%s", err, out)
	}
	if after := s.run(processes); after != before {
		s.t.Errorf("processes were %s and are %s after a refusal:\n%s", before, after, out)
	}
	s.run("mv /root/corosync.conf /etc/corosync/")
	s.await("end of the refusal", 10*time.Second, func() bool {
		out, _ := s.try("systemctl show -P RefuseManualStop corosync")
		return out == "no\n"
	})
}

// offerNewer adds version 3.1.99-1 of the distribution's package to apt's sources.
func offerNewer(s *system, old string) {
	s.t.Helper()
	s.run(`set -e; cd /root; dpkg-deb -R /var/cache/apt/archives/corosync_` + old + `_*.deb next
sed -i 's/^Version: .*/Version: 3.1.99-1/' next/DEBIAN/control; mkdir /srv/next; dpkg-deb -Zgzip -b next /srv/next/corosync_3.1.99-1_amd64.deb >/dev/null
cd /srv/next; { cat /root/next/DEBIAN/control; echo "Filename: ./corosync_3.1.99-1_amd64.deb"; stat -c 'Size: %s' *.deb; sha256sum *.deb | sed 's/ .*//; s/^/SHA256: /'; } >Packages
echo 'deb [trusted=yes] file:/srv/next ./' >/etc/apt/sources.list.d/next.list`)
	update(s, "next.list")
	if out := s.run("apt-cache policy corosync"); !strings.Contains(out, "3.1.99-1") {
		s.t.Fatalf("apt does not see the next release:\n%s", out)
	}
}

// newer lets the distribution bring a release after the one that was installed. Ours stays.
func newer(s *system, old string) {
	s.t.Helper()
	offerNewer(s, old)
	for _, c := range []string{"apt-get upgrade -y", "apt-get full-upgrade -y", "apt-get autoremove -y"} {
		swap(s, c, ours)
	}
	online(s, "n1")
}

// Three nodes change to our daemon and back, one at a time, by apt alone. The cluster keeps quorum, and its resource.
func TestRoll(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	net := newNetwork(t)
	var nodes [3]*system
	for i := range nodes {
		nodes[i] = start(t, "bookworm", "n"+string(rune('1'+i)), net)
		offer(nodes[i])
		cluster(nodes[i], configuration(len(nodes)))
	}
	resource(nodes[0])
	online(nodes[0], "n1 n2 n3")
	old := distribution(nodes[0])
	for _, step := range []struct{ command, release string }{
		{"apt-get install -y corosync", ours},
		{"apt-get install -y --allow-downgrades corosync=" + old, theirs},
	} {
		for i, n := range nodes {
			swap(n, step.command, step.release)
			for _, o := range nodes {
				online(o, "n1 n2 n3")
			}
			t.Logf("n%d has %s", i+1, step.release)
		}
	}
	for _, n := range nodes {
		if out, _ := n.try("journalctl --no-pager -u corosync | grep non-primary"); out != "" {
			t.Errorf("%s was without quorum:\n%s", n.name, out)
		}
	}
}

// A node that never had corosync.
func TestFirst(t *testing.T) {
	t.Parallel()
	s := start(t, "bookworm", "n1", nil)
	offer(s)
	s.run("apt-get purge -y pacemaker corosync && ! ls /etc/corosync/corosync.conf /var/lib/corosync")
	old := distribution(s)

	t.Run("Proxmox VE", func(t *testing.T) {
		s.run("mkdir /etc/pve && apt-get install -y corosync")
		if out, _ := s.try("ls /etc/corosync; systemctl is-active corosync; systemctl is-failed corosync"); out != "uidgid.d\ninactive\ninactive\n" {
			t.Errorf("a lone node has a configuration, or a service that tries:\n%s", out)
		}
		s.run("apt-get purge -y corosync && rmdir /etc/pve")
	})
	t.Run("purge", func(t *testing.T) {
		s.run("apt-get install -y corosync && systemctl is-active corosync && corosync-quorumtool && apt-get remove -y corosync")
		s.run("ls /etc/corosync/corosync.conf /var/lib/corosync && apt-get purge -y corosync")
		if out, err := s.try("ls -d /etc/corosync /var/lib/corosync /var/log/corosync /etc/logrotate.d/corosync /etc/init.d/corosync 2>/dev/null"); err == nil {
			t.Errorf("left behind: %s", out)
		}
	})
	t.Run("own configuration", func(t *testing.T) {
		s.run("apt-get install -y corosync")
		s.run("cat >/etc/corosync/corosync.conf <<'END'\n" + configuration(0) + "END")
		swap(s, "apt-get install -y --allow-downgrades corosync="+old, theirs)
		swap(s, "apt-get install -y corosync", ours)
		s.run("apt-get purge -y corosync")
		s.run("rm -rf /etc/corosync && apt-get install -y corosync && echo '# edited' >>/etc/corosync/corosync.conf")
		s.run("apt-get purge -y corosync && ls /etc/corosync/authkey && apt-get install -y corosync && apt-get purge -y corosync")
		s.run("mkdir -p /etc/corosync\n" + key + "cat >/etc/corosync/corosync.conf <<'END'\n" + configuration(0) + "END")
		s.run("apt-get install -y corosync && apt-get purge -y corosync")
		s.run("grep -q 'cluster_name: test' /etc/corosync/corosync.conf")
	})
	t.Run("hardened", func(t *testing.T) { hardened(t, s) })
	t.Run("sandbox", func(t *testing.T) { sandbox(t, s) })
}

// hardened looks whether the unit forbids what the daemon must be able to do besides what Pacemaker asks for: feed the
// watchdog of the machine, and serve users that the administrator has admitted.
func hardened(t *testing.T, s *system) {
	program := filepath.Join(t.TempDir(), "watchdog")
	harness.Run(t, "go", "build", "-o", program, "./testdata/watchdog")
	s.put("/srv", program)
	s.run("set -e; mknod /dev/fuse c 10 229; touch /dev/watchdog; systemd-run -q /srv/watchdog /dev/watchdog /root/fed; until findmnt /dev/watchdog; do sleep 0.1; done")
	s.run("set -e; printf 'resources {\nwatchdog_device: /dev/watchdog\nwatchdog_timeout: 2\n}\n' >>/etc/corosync/corosync.conf; apt-get install -y corosync")
	s.await("food for the watchdog", 10*time.Second, func() bool {
		out, _ := s.try("cat /root/fed")
		return strings.Contains(out, "open\ntimeout 2\n") && strings.Contains(out, "alive\n")
	})
	s.run("! runuser -u nobody -- corosync-cpgtool && printf 'uidgid {\nuid: nobody\n}\n' >/etc/corosync/uidgid.d/nobody && systemctl restart corosync && runuser -u nobody -- corosync-cpgtool")
	s.run("systemctl stop corosync")
	if out := s.run("cat /root/fed"); !strings.HasSuffix(out, "write \"V\"\nclose\n") {
		t.Errorf("the watchdog was not told that the daemon ends:\n%s", out)
	}
	exposure := regexp.MustCompile(`([0-9.]+) \w+`).FindStringSubmatch(s.run("systemd-analyze --no-pager security corosync.service | grep Overall"))
	if v, err := strconv.ParseFloat(exposure[1], 64); err != nil || v > 4.4 {
		t.Errorf("systemd-analyze security: %s", exposure)
	}
	t.Logf("systemd-analyze security: %s", exposure[0])
}
