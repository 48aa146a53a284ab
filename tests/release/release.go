package release

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// The released commits.
const (
	First  = "5f50e60"
	Second = "06049e7"
	Third  = "1bd4f04"
	Fourth = "445cb52"
	Latest = Fourth
)

// Number returns the version number of a released commit.
func Number(commit string) string {
	return map[string]string{First: "0.1.0", Second: "0.2.0", Third: "0.3.0", Fourth: "0.4.0"}[commit]
}

// All returns the releases, oldest first.
func All() []string { return []string{First, Second, Third, Fourth} }

// LiveUpgradable returns the releases that support live upgrades and replicated services, oldest first.
func LiveUpgradable() []string { return All()[1:] }

// PatchesRuntime reports whether the C libraries of a release need [harness.UnpatchRuntime] to build.
func PatchesRuntime(commit string) bool { return commit == First || commit == Second }

// BuildEnv is added to the environment to build a source tree. The variables of an outer make, and a repository around
// the tree, must not affect the build. The compiler flags are those of .ci/run: all trees then share the build cache
// for the packages that they have in common.
var BuildEnv = []string{"CGO_ENABLED=0", "MAKEFLAGS=", "GOFLAGS=-buildvcs=false -trimpath -gcflags=all=-dwarf=false"}

// Source returns a directory with the files of a commit. It skips the test in a checkout without that commit.
func Source(t testing.TB, commit string) string {
	t.Helper()
	root := repository(t, commit)
	return cached(t, commit+"-src", func(dir string) error {
		archive := filepath.Join(dir, "source.tar")
		if err := run(root, "git", "archive", "-o", archive, commit); err != nil {
			return err
		}
		return errors.Join(run(dir, "tar", "--no-same-owner", "-xf", archive), os.Remove(archive))
	})
}

// Installed returns the DESTDIR of `make install PREFIX=/usr LIBDIR=/usr/lib` for a commit.
func Installed(t testing.TB, commit string) string {
	t.Helper()
	source := Source(t, commit)
	harness.Require(t, "make", "gcc", "/usr/include/qb/qbhdb.h")
	return cached(t, commit+"-install-"+runtime.Version(), func(dir string) error {
		if PatchesRuntime(commit) {
			copied := t.TempDir()
			harness.Run(t, "cp", "-a", source+"/.", copied)
			harness.UnpatchRuntime(t, copied)
			source = copied
		}
		return run(source, "make", "install", "CC=gcc", "BUILDDIR="+t.TempDir(), "DESTDIR="+dir, "PREFIX=/usr", "LIBDIR=/usr/lib")
	})
}

// Program builds one main package of a commit, such as "daemon/cmd/corosync", and returns the executable.
func Program(t testing.TB, commit, pkg string) string {
	t.Helper()
	source, name := Source(t, commit), filepath.Base(pkg)
	dir := cached(t, commit+"-"+strings.ReplaceAll(pkg, "/", "-")+"-"+runtime.Version(), func(dir string) error {
		return run(source, "go", "build", "-trimpath", "-o", filepath.Join(dir, name), "./"+pkg)
	})
	return filepath.Join(dir, name)
}

func repository(t testing.TB, commit string) string {
	t.Helper()
	harness.Require(t, "git", "tar")
	root, err := exec.Command("git", "rev-parse", "--show-toplevel").Output()
	if err != nil || run(".", "git", "cat-file", "-e", commit+"^{commit}") != nil {
		t.Skipf("skip: this checkout has no history back to release %s (git fetch --unshallow)", commit)
	}
	return strings.TrimSpace(string(root))
}

func run(dir string, argv ...string) error {
	_, err := harness.Try(slices.Concat([]string{"env", "-C", dir}, BuildEnv, argv)...)
	return err
}

// cached returns the cache directory of that name, and calls fill first if it does not exist.
func cached(t testing.TB, name string, fill func(dir string) error) string {
	t.Helper()
	base, err := os.UserCacheDir()
	if err != nil {
		base = t.TempDir()
	}
	dir := filepath.Join(base, "corosync-releases", name)
	if err := harness.Cache(dir, fill); err != nil {
		t.Fatal(err)
	}
	return dir
}
