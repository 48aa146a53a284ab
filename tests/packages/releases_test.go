package packages

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

// releaseVersion is the package version of release.Second.
const releaseVersion = "3.2.0+go20261224.083958"

// releasePackages returns the dist directory of `make package` for a released commit. It is cached beside the base systems.
func releasePackages(t *testing.T, commit string) string {
	t.Helper()
	dist := filepath.Join(filepath.Dir(base(t, "bookworm")), "packages-"+commit)
	if _, err := os.Stat(dist); err == nil {
		return dist
	}
	release.Source(t, commit) // skips without history
	for _, p := range []string{"dh", "mandoc", "apt-ftparchive", "rpmbuild", "createrepo_c"} {
		if _, err := exec.LookPath(p); err != nil {
			t.Skipf("needs %s to build the packages of %s", p, commit)
		}
	}
	// The recipe takes its version and its list of files from git, so it needs a clone.
	onHost(t, "sh", "-ec", `git clone -q --shared --no-checkout ../.. "$0"; cd "$0"; git checkout -q "$1"
unset ARCH COMMIT GPG_KEY MAKEFLAGS SOURCE_DATE_EPOCH
nice make package; rm -rf "$2.new"; mv dist "$2.new"; mv "$2.new" "$2"`, t.TempDir(), commit, dist)
	return dist
}

// offerRelease adds the repository of release.Second to apt's sources.
func offerRelease(s *system) {
	s.t.Helper()
	s.put("/srv/release", releasePackages(s.t, release.Second)+"/apt")
	s.run("echo 'deb [trusted=yes] file:/srv/release/apt stable main' >/etc/apt/sources.list.d/release.list")
	update(s, "release.list")
}

func onHost(t *testing.T, argv ...string) {
	t.Helper()
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", argv, err, out)
	}
}

// buildGo builds a main package of the working tree under the given name.
func buildGo(t *testing.T, name, pkg string, flags ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	onHost(t, append(append([]string{"go", "build", "-o", path}, flags...), "../../"+pkg)...)
	return path
}
