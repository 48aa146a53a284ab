//go:build system

package packages

import (
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// fetchTests leaves a system without cluster software. It has the sources of corosync and of what is tested with it, and the
// packages that their tests ask for. Debian's mirrors lack some of the sources now and then. The tests are in Debian's own part.
const fetchTests = `apt-get -qq purge -y --autoremove corosync pacemaker pacemaker-cli-utils resource-agents libcpg4
sed -i 's/^Types: deb$/& deb-src/' /etc/apt/sources.list.d/*
apt-get -qq update
mkdir /srv/tests
cd /srv/tests
for s in corosync pacemaker crmsh pcs booth corosync-qdevice sbd; do
    apt-get -qq source $s || { mkdir $s-0 && tar -C $s-0 -xf ${s}_*.debian.tar.*; } || { rm -r $s-0; echo "no source of $s"; }
done
rm -f *.tar.* *.dsc
apt-get -qq install -y --no-install-recommends --download-only corosync corosync-doc corosync-notifyd corosync-vqsim libcpg-dev libcmap-dev libcfg-dev \
    libquorum-dev libvotequorum-dev libsam-dev libcorosync-common-dev logrotate pacemaker pacemaker-cli-utils pacemaker-dev pkg-config crmsh fence-virt \
    openssh-server python3-pytest pcs booth booth-pacemaker corosync-qdevice corosync-qnetd sbd resource-agents
apt-get -qq build-dep -y --no-install-recommends --download-only booth`

// fillAddresses is for booth 1.0. It asks the kernel for the list of addresses, and waits for the end in a message of its own. Kernels of
// today put that behind the last addresses, if there is room. With these there is none.
const fillAddresses = `for n in $(seq 50); do ip addr add fd00::$n dev lo nodad; done; ip addr add fd00::1000 peer fd00::1001 dev lo nodad`

// autopkgtests are tests of Debian's source packages that a cluster is needed for.
var autopkgtests = []struct{ source, test string }{
	{"corosync", "cfgtool"},
	{"corosync", "quorumtool"},
	{"corosync", "logrotate"},
	{"pacemaker", "pacemaker"},
	{"pacemaker", "pkg-config"},
	{"crmsh", "pacemaker-basic-resource.sh"},
	{"crmsh", "pacemaker-node-status.sh"},
	{"pcs", "status"},
	{"pcs", "setup"},
	{"booth", "pacemaker"},
}

// Debian's own tests say of our packages what they say of Debian's. Each runs unchanged in a new system, in which autopkgtest
// installs what the test asks for.
func TestAutopkgtest(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	base(t, "bookworm autopkgtest")
	allowMemlock(t)
	for _, a := range autopkgtests {
		t.Run(a.source+"/"+a.test, func(t *testing.T) {
			var results [2]string
			t.Run("on", func(t *testing.T) {
				for i, side := range []string{"theirs", "ours"} {
					t.Run(side, func(t *testing.T) {
						t.Parallel()
						results[i] = autopkgtest(t, side == "ours", a.source, a.test)
					})
				}
			})
			t.Logf("Debian's: %s, ours: %s", results[0], results[1])
			if results[1] != results[0] && results[1] != "PASS" {
				t.Errorf("%s on Debian's corosync, %s on ours", results[0], results[1])
			}
		})
	}
}

// autopkgtest runs one test, and returns its result.
func autopkgtest(t *testing.T, withOurs bool, source, test string) string {
	s := start(t, "bookworm autopkgtest", "node1", nil)
	if withOurs {
		offer(s)
		s.run("sed -i 's/ main$/ main libraries/' /etc/apt/sources.list.d/ours.list")
		update(s, "ours.list")
	}
	if _, err := s.try("ls -d /srv/tests/" + source + "-[0-9]*"); err != nil {
		t.Skipf("Debian's mirror had no source of %s", source)
	}
	// autopkgtest builds the source if one of its tests needs that. Where Debian's mirror had a part of the source only, these are left out.
	control := "/srv/tests/" + source + "-0/debian/tests/control"
	if _, err := s.try("test -e " + control); err == nil {
		s.run("awk 'BEGIN { RS = \"\"; ORS = \"\\n\\n\" } !/build-needed/' " + control + " >/tmp/control && cp /tmp/control " + control)
	}
	if source == "booth" {
		s.run(fillAddresses)
	}
	// Containers are asked for because the tests change the system. It is one.
	out, _ := s.try("echo 127.0.0.1 node1 >>/etc/hosts; autopkgtest --no-built-binaries --ignore-restrictions=isolation-container" +
		" --timeout-test=400 --test-name=" + test + " --output-dir=/root/out /srv/tests/" + source + "-[0-9]* -- null")
	result := regexp.MustCompile(`(?m)^`+regexp.QuoteMeta(test)+` +(PASS|FAIL|SKIP|FLAKY)`).FindAllStringSubmatch(out, -1)
	if result == nil {
		t.Fatalf("no result:\n%s", out)
	}
	// Some tests need its headers only.
	if v, err := s.try("dpkg-query -W corosync"); err == nil && withOurs != strings.Contains(v, "+go") {
		t.Errorf("tested with another corosync: %s", v)
	}
	last := result[len(result)-1][1]
	if last != "PASS" {
		t.Log(out)
	}
	return last
}
