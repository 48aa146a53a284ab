//go:build system

package packages

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Programs that are built with the development packages of one side run on the libraries of the other. The programs are
// those of tests/capi. Each says what its calls gave, and must say the same four times: built with ours and with the
// distribution's, on ours and on the distribution's. Their packages, with the relations that dpkg-shlibdeps finds, install too.
func TestLibraries(t *testing.T) {
	t.Parallel()
	for _, suite := range []string{"bookworm", "trixie"} {
		t.Run(suite, func(t *testing.T) {
			harness.Require(t, harness.Long)
			s := start(t, suite+" development", "n1", nil)
			offer(s)
			old := distribution(s)
			s.run("systemctl disable --now pacemaker")
			cluster(s, configuration(0))
			// Pacemaker is in the way here. One that is asked to stop while it starts may never do so.
			s.run("systemctl stop --no-block pacemaker; systemctl kill -s KILL pacemaker; systemctl stop pacemaker")
			sources, err := filepath.Abs("../capi/testdata/api")
			if err != nil {
				t.Fatal(err)
			}
			s.put("/srv", sources)

			build := func(who string) {
				t.Helper()
				s.run("set -e; mkdir -p /srv/" + who + "/debian /srv/" + who + "/deb/DEBIAN; cd /srv/" + who + `
for p in libcmap/cmap_get libcmap/cmap_track_add libcpg/cpg_iteration_next libcpg/cpg_membership_get libcpg/cpg_zcb_mcast_joined \
    libquorum/quorum_trackstart libvotequorum/votequorum_getinfo libcfg/corosync_cfg_get_node_addrs libcfg/corosync_cfg_node_status_get \
    libsam/sam_data_restore libsam/sam_register libcorosync_common/cs_strerror; do
    gcc -D_GNU_SOURCE -I/srv/api -o ${p#*/} /srv/api/${p#*/}.c $(pkg-config --cflags --libs ${p%/*})
done
printf 'Source: client\n\nPackage: client\nArchitecture: any\n' >debian/control
depends=$(dpkg-shlibdeps -O c* q* s* v*)
printf 'Package: client\nVersion: 1\nArchitecture: amd64\nMaintainer: nobody <nobody@localhost>\nDescription: client\nDepends: %s\n' "${depends#*=}" >deb/DEBIAN/control
dpkg-deb -b deb client.deb`)
			}
			say := func(who string) string {
				t.Helper()
				s.run("dpkg -i /srv/" + who + "/client.deb && dpkg --purge client")
				return s.run("cd /srv/" + who + "; for p in c[mops]* q* s* v*; do echo \"= $p\"; timeout 60 ./$p live; echo \"exit status $?\"; done 2>&1")
			}
			const libraries = "libcpg4 libcmap4 libcfg7 libquorum5 libvotequorum8 libsam4 libcorosync-common4 libcpg-dev libcmap-dev libcfg-dev libquorum-dev libvotequorum-dev libsam-dev libcorosync-common-dev"

			build("theirs")
			want := say("theirs")
			if strings.Count(want, "exit status 0") != 12 {
				t.Fatalf("not all programs run with the distribution's packages alone:\n%s", want)
			}
			same := func(what, who string) {
				t.Helper()
				if got := say(who); got != want {
					t.Errorf("programs %s say:\n%s\nand with the distribution's packages alone:\n%s", what, got, want)
				}
			}
			s.run("sed -i 's/ main$/ main libraries/' /etc/apt/sources.list.d/ours.list")
			update(s, "ours.list")
			s.run("apt-get install -y " + libraries)
			if v := s.run("dpkg-query -W -f='${Version}\n' " + libraries); strings.Count(v, ours+"+go") != len(strings.Fields(libraries)) {
				t.Fatalf("libraries are not ours:\n%s", v)
			}
			same("of the distribution on our libraries", "theirs")
			build("ours")
			same("of ours on our libraries", "ours")
			s.run("apt-get install -y --allow-downgrades " + strings.ReplaceAll(libraries+" ", " ", "="+old+" "))
			same("of ours on the distribution's libraries", "ours")
		})
	}
}
