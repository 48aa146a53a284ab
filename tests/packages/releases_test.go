//go:build system

package packages

import (
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

// packageVersions are those of the releases that support live upgrades.
var packageVersions = map[string]string{
	release.Second: "3.2.0+go20261224.083958", release.Third: "3.2.0+go20261228.085040", release.Fourth: "3.2.0+gov0.4.0+1438",
}

// releasePackages returns the dist directory of `make package` for a released commit. It is cached beside the base systems.
func releasePackages(t *testing.T, commit string) string {
	t.Helper()
	dist := filepath.Join(filepath.Dir(base(t, "bookworm")), "packages-"+commit)
	harness.Must(t, harness.Cache(dist, func(partial string) error {
		release.Source(t, commit) // skips without history
		harness.Require(t, "dh", "mandoc", "apt-ftparchive", "rpmbuild", "createrepo_c")
		// The recipe takes its version and its list of files from git, so it needs a clone.
		clone := t.TempDir()
		harness.Run(t, "sh", "-ec", `git clone -q --shared --no-checkout ../.. "$0"; git -C "$0" checkout -q "$1"`, clone, commit)
		if release.PatchesRuntime(commit) {
			harness.UnpatchRuntime(t, clone)
		}
		harness.Run(t, "sh", "-ec", `cd "$0"; git diff --name-only | git update-index --assume-unchanged --stdin
unset ARCH COMMIT GPG_KEY MAKEFLAGS SOURCE_DATE_EPOCH
make package; mv dist/* "$1"`, clone, partial)
		return nil
	}))
	return dist
}

// offerRelease adds the repository of a release to apt's sources, and returns its package version.
func offerRelease(s *system, commit string) string {
	s.t.Helper()
	s.put("/srv/"+commit, releasePackages(s.t, commit)+"/apt")
	s.run("echo 'deb [trusted=yes] file:/srv/" + commit + "/apt stable main' >/etc/apt/sources.list.d/release.list")
	update(s, "release.list")
	return packageVersions[commit]
}

// buildGo builds a main package of the working tree under the given name.
func buildGo(t *testing.T, name, pkg string, flags ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	harness.Run(t, "cp", harness.Program(t, pkg, flags...), path)
	return path
}
