package release

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// The released commits.
const (
	First  = "5f50e60"
	Second = "06049e7"
	Latest = "1bd4f04"
)

// All returns the releases, oldest first.
func All() []string { return []string{First, Second, Latest} }

// LiveUpgradable returns the releases that support live upgrades and replicated services, oldest first.
func LiveUpgradable() []string { return All()[1:] }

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
	need(t, "make", "gcc")
	if _, err := os.Stat("/usr/include/qb/qbhdb.h"); err != nil {
		t.Skipf("skip: the libraries of %s need the headers of libqb (Debian: libqb-dev)", commit)
	}
	return cached(t, commit+"-install-"+runtime.Version(), func(dir string) error {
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

func need(t testing.TB, programs ...string) {
	t.Helper()
	for _, p := range programs {
		if _, err := exec.LookPath(p); err != nil {
			t.Skipf("skip: %s is not installed, which is needed to build an earlier release", p)
		}
	}
}

func repository(t testing.TB, commit string) string {
	t.Helper()
	need(t, "git", "tar")
	root, err := exec.Command("git", "rev-parse", "--show-toplevel").Output()
	if err != nil || run("", "git", "cat-file", "-e", commit+"^{commit}") != nil {
		t.Skipf("skip: this checkout has no history back to release %s (git fetch --unshallow)", commit)
	}
	return strings.TrimSpace(string(root))
}

func run(dir string, argv ...string) error {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), BuildEnv...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", strings.Join(argv, " "), err, out)
	}
	return nil
}

// cached returns the cache directory of that name, and calls fill first if it does not exist.
func cached(t testing.TB, name string, fill func(dir string) error) string {
	t.Helper()
	base, err := os.UserCacheDir()
	if err != nil {
		base = t.TempDir()
	}
	dir := filepath.Join(base, "corosync-releases", name)
	if err := create(dir, fill); err != nil {
		t.Fatal(err)
	}
	return dir
}

func create(dir string, fill func(dir string) error) error {
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	lock, err := os.Create(dir + ".lock")
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX); err != nil {
		return fmt.Errorf("lock %s: %w", lock.Name(), err)
	}
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	partial := dir + ".partial"
	if err := errors.Join(os.RemoveAll(partial), os.Mkdir(partial, 0o755)); err != nil {
		return err
	}
	if err := fill(partial); err != nil {
		return err
	}
	return os.Rename(partial, dir)
}
