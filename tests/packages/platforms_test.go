//go:build system

package packages

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// All packages install, and their units start, under the systemd and the glibc of each supported Debian release.
func TestDebianReleases(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	for _, suite := range []string{"bullseye", "bookworm", "trixie"} {
		t.Run(suite, func(t *testing.T) {
			s := start(t, suite, "n1", nil)
			t.Log(s.run("systemctl --version | head -1; getconf GNU_LIBC_VERSION"))
			offer(s)
			cluster(s, configuration(0))
			s.run("sed -i 's/main$/main libraries/' /etc/apt/sources.list.d/ours.list")
			update(s, "ours.list")
			s.run("apt-get install -y corosync corosync-{notifyd,exporter,plugin,vqsim} lib{cpg4,cmap4,cfg7,quorum5,votequorum8,corosync-common4}")
			const units = "corosync corosync-notifyd corosync-exporter pacemaker"
			s.run("systemctl restart " + units)
			resource(s)
			online(s, "n1")
			if out := s.run("corosync -v"); !strings.Contains(out, "corosync-go") {
				t.Errorf("not our daemon: %s", out)
			}
			s.run("grep -q libcorosync-go.so /proc/$(pidof pacemaker-controld)/maps")
			s.run("/usr/lib/corosync/corosync-plugin-host 2>&1 | grep -q 'internal helper'")
			s.await("metrics", 10*time.Second, func() bool {
				out, _ := s.try(`exec 3<>/dev/tcp/127.0.0.1/10405; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; cat <&3`)
				return strings.Contains(out, "corosync_up 1")
			})

			const ring = "corosync-quorumtool | grep 'Ring ID'"
			before := s.run(ring)
			s.run("corosync-cfgtool --replace && systemctl reload corosync")
			if after := s.run(ring); after != before {
				t.Errorf("a live upgrade has changed %s to %s", before, after)
			}
			s.run("for unit in " + units + "; do systemctl is-active $unit || exit; done; systemctl stop corosync")
			if result := s.run("systemctl show -p Result corosync"); result != "Result=success\n" {
				t.Errorf("stopped with %s", result)
			}
		})
	}
}

// The script names all missing tools before it builds anything, and asks only for those of the chosen format.
func TestMissingTools(t *testing.T) {
	t.Parallel()
	path := t.TempDir()
	for _, name := range []string{"dirname", "uname", "awk", "sed"} {
		found, err := exec.LookPath(name)
		if err != nil {
			t.Skipf("needs %s", name)
		}
		if err := os.Symlink(found, filepath.Join(path, name)); err != nil {
			t.Fatal(err)
		}
	}
	const deb, rpm = "dh mandoc apt-ftparchive", "rpmbuild createrepo_c"
	for format, c := range map[string]struct{ named, others string }{"": {deb + " " + rpm, ""}, "deb": {deb, rpm}, "rpm": {rpm, deb}} {
		cmd := exec.Command("../../packaging/packages", "all")
		cmd.Env = []string{"PATH=" + path, "FORMAT=" + format, "ARCH=ppc64le s390x"}
		out, _ := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != 2 || !missingTool.Match(out) || strings.Count(string(out), "-linux-gnu-gcc not found") == 0 {
			t.Errorf("FORMAT=%s: %v\n%s", format, cmd.ProcessState, out)
		}
		for _, tool := range strings.Fields(c.named + " " + c.others) {
			if strings.Contains(string(out), " "+tool+" not found") != strings.Contains(c.named, tool) {
				t.Errorf("FORMAT=%s is wrong about %s:\n%s", format, tool, out)
			}
		}
	}
}
