//go:build system

package packages

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Each architecture has its packages in both repositories, with a daemon that runs, and with relations that
// distributions with glibc 2.28 and other package names can satisfy.
func TestOtherArchitectures(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	harness.Require(t, "git", "cpio", "qemu-aarch64", "qemu-ppc64le", "qemu-s390x")
	dir := t.TempDir()
	out, err := exec.Command("sh", "-ec", `git clone -q ../.. "$0"; GPG_KEY= make -s -C "$0" package FORMAT= ARCH="arm64 ppc64le s390x"`, dir).CombinedOutput()
	if err != nil && missingTool.Match(out) {
		t.Skip(string(out))
	} else if err != nil {
		t.Fatalf("%v: %s", err, out[max(0, len(out)-4000):])
	}
	newGlibc := regexp.MustCompile(`GLIBC_2\.(29|[3-9]\d)|libc6 \(>= 2\.(29|[3-9]\d)`)
	for debian, rpm := range map[string]string{"arm64": "aarch64", "ppc64el": "ppc64le", "s390x": "s390x"} {
		one := func(pattern string) string {
			files, _ := filepath.Glob(filepath.Join(dir, "dist", pattern))
			if len(files) != 1 {
				t.Fatalf("%s matches %v", pattern, files)
			}
			return files[0]
		}
		daemonRPM := one("dnf/main/corosync-3*." + rpm + ".rpm")
		fromDeb, fromRPM := t.TempDir(), t.TempDir()
		harness.Run(t, "dpkg-deb", "-x", one("apt/pool/main/corosync_*_"+debian+".deb"), fromDeb)
		harness.Run(t, "sh", "-ec", `cd "$0"; rpm2cpio "$1" | cpio --quiet -id`, fromRPM, daemonRPM)
		for _, root := range []string{fromDeb, fromRPM} {
			if v := harness.Run(t, "qemu-"+rpm, root+"/usr/sbin/corosync", "-v"); !strings.Contains(v, "corosync-go") {
				t.Errorf("%s: %s", debian, v)
			}
		}
		index := harness.Run(t, "cat", one("apt/dists/stable/libraries/binary-"+debian+"/Packages"))
		requires := harness.Run(t, "rpm", "-qpR", one("dnf/libraries/corosynclib-3*."+rpm+".rpm"), one("dnf/main/corosync-plugin-3*."+rpm+".rpm"))
		if !strings.Contains(index, "Package: libcpg4\n") || !strings.Contains(requires, "GLIBC_2.") || newGlibc.MatchString(index+requires) {
			t.Errorf("%s: the libraries are missing, or need %s", debian, newGlibc.FindString(index+requires))
		}
		if requires := harness.Run(t, "rpm", "-qpR", daemonRPM); strings.Contains(requires, "corosynclib") || !strings.Contains(requires, "libcpg.so.4()(64bit)") {
			t.Errorf("%s requires:\n%s", rpm, requires)
		}
	}
}
