//go:build system

package packages

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// rpmSystem boots a system that runs a stand-in for Fedora's corosync, with our repositories in /srv/dnf.
func rpmSystem(t *testing.T) *system {
	t.Helper()
	harness.Require(t, harness.Long)
	harness.Require(t, "rpmbuild", "createrepo_c")
	const suite = "bookworm rpm"
	root := base(t, suite)
	ourRepo := repository(t, "dnf")
	// What the system's C library provides, as rpm names it.
	libc := strings.Fields(harness.Run(t, "sh", "-ec", `cd "$0"/usr/lib/*-linux-gnu
"$(rpm -E %_rpmconfigdir)/elfdeps" --provides ld*.so.? libc.so.6 libdl.so.2 libpthread.so.0 libgcc_s.so.1`, root))
	fedora := filepath.Join(t.TempDir(), "fedora")
	build := exec.Command("rpmbuild", "-bb", "--quiet", "--define", "_topdir "+t.TempDir(), "--define", "_rpmdir "+fedora,
		"--define", "system "+root, "--define", "libc "+strings.Join(libc, " "), "testdata/fedora.spec")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	harness.Run(t, "createrepo_c", "-q", fedora)

	s := start(t, suite, "n1", nil)
	s.put("/srv", fedora)
	s.put("/srv", ourRepo)
	s.run("systemctl stop pacemaker; rm /etc/logrotate.d/corosync; mkdir -p /etc/yum.repos.d\n" + dnfRepository("fedora", "fedora"))
	s.run("dnf install -y corosync corosynclib-devel pacemaker pcs dlm sbd corosync-qdevice")
	cluster(s, configuration(0))
	s.run("systemctl enable corosync")
	return s
}

func dnfRepository(name, path string) string {
	return "printf '[" + name + "]\\nname=" + name + "\\nbaseurl=file:///srv/" + path + "\\ngpgcheck=0\\n' >/etc/yum.repos.d/" + name + ".repo\n"
}

// dnf puts our daemon in the place of Fedora's, and back. The packages that need corosync stay, and so does the service.
func TestDnf(t *testing.T) {
	t.Parallel()
	s := rpmSystem(t)
	state := func(release string) {
		t.Helper()
		if v := s.run("corosync -v | head -1; rpm -q corosync"); !strings.Contains(v, "'"+release) {
			t.Errorf("want %s, have %s", release, v)
		}
		if out, err := s.try("rpm -V corosync"); err != nil {
			t.Errorf("rpm -V: %s", out)
		}
		s.run("systemctl is-enabled corosync && systemctl is-active corosync && systemctl restart corosync && corosync-quorumtool -s")
	}
	pid := s.run("pidof corosync")
	s.run(dnfRepository("ours", "dnf/main") + "dnf upgrade -y corosync")
	if now := s.run("pidof corosync"); now != pid {
		t.Errorf("the upgrade has restarted the daemon")
	}
	state(ours)
	s.run("dnf downgrade -y corosync")
	state(theirs)
	s.run(dnfRepository("ours-libraries", "dnf/libraries") + "dnf upgrade -y")
	state(ours)
	if out := s.run("rpm -q corosynclib corosynclib-devel pacemaker pcs dlm sbd corosync-qdevice"); strings.Contains(out, "not installed") ||
		strings.Count(out, "-3.2.0+go") != 2 {
		t.Errorf("after an upgrade of all:\n%s", out)
	}
}
