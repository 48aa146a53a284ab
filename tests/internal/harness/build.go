package harness

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// keepBuilds is the age from which the build of other sources is removed, unless a test process uses it.
const keepBuilds = time.Hour

// buildDir has all that is built from the present sources with the present compilers.
var buildDir = sync.OnceValues(func() (string, error) {
	shared, err := sharedDir()
	if err != nil {
		return "", err
	}
	key, err := hashSources(os.DirFS(Top))
	if err != nil {
		return "", err
	}
	gcc, _ := Try("gcc", "--version") // optional
	key = append(key, runtime.Version()+gcc...)
	for _, variable := range []string{"GOFLAGS", "GOFIPS140", "GOEXPERIMENT", "CFLAGS", "LDFLAGS"} {
		key = fmt.Appendf(key, "%q", os.Getenv(variable))
	}
	return useBuild(fmt.Sprintf("%s/build-%.6x", shared, sha256.Sum256(key)))
})

// useBuild reserves dir until the process exits, and removes old builds beside it.
func useBuild(dir string) (string, error) {
	unlock, err := lock(filepath.Dir(dir)+"/builds.lock", unix.LOCK_EX)
	if err != nil {
		return "", err
	}
	defer unlock()
	others, _ := filepath.Glob(filepath.Dir(dir) + "/build-*")
	for _, other := range others {
		if info, err := os.Stat(other); err != nil || other == dir || time.Since(info.ModTime()) < keepBuilds {
			continue
		}
		if unlock, err := lock(other+"/in-use", unix.LOCK_EX|unix.LOCK_NB); err == nil {
			_ = os.RemoveAll(other) // the next run tries again
			unlock()
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	if _, err := lock(dir+"/in-use", unix.LOCK_SH); err != nil {
		return "", err
	}
	return dir, os.Chmod(dir, 0o755)
}

// Out stands for the output directory in the command of a build.
const Out = "<out>"

// build runs a command in Top, once for all test processes, and returns its output directory.
func build(argv ...string) (string, error) {
	dir, err := buildDir()
	if err != nil {
		return "", err
	}
	dir = fmt.Sprintf("%s/%.6x", dir, sha256.Sum256(fmt.Appendf(nil, "%q", argv)))
	return dir, Cache(dir, func(partial string) error {
		command := []string{"sh", "-c", `umask 022 && cd "$0" && exec env CGO_ENABLED=0 MAKEFLAGS= "$@"`, Top}
		for _, word := range argv {
			command = append(command, strings.ReplaceAll(word, Out, partial))
		}
		_, err := Try(command...)
		return err
	})
}

// Build runs a command that compiles files of this tree into [Out], and returns that directory. All test processes share
// the result, so they must not change it. Every user can read it.
func Build(t testing.TB, argv ...string) string {
	t.Helper()
	Must(t, DependOnSources())
	dir, err := build(argv...)
	Must(t, err)
	return dir
}

// Program returns the executable of a main package, such as "daemon/cmd/corosync". It is alone in its directory.
func Program(t testing.TB, pkg string, flags ...string) string {
	t.Helper()
	Must(t, DependOnSources())
	path, err := EarlyProgram(pkg, flags...)
	Must(t, err)
	return path
}

// oneExecutable matches the tools that are installed as links to corosync-tools.
var oneExecutable = regexp.MustCompile(`^libcorosync-go/cmd/corosync-(blackbox|cpgtool|keygen|quorumtool)$`)

// EarlyProgram is [Program] for TestMain. The tests that use the result must call [DependOnSources].
func EarlyProgram(pkg string, flags ...string) (string, error) {
	if oneExecutable.MatchString(pkg) {
		tools, err := EarlyProgram("libcorosync-go/cmd/corosync-tools", flags...)
		if err != nil {
			return "", err
		}
		dir, err := build("ln", tools, Out+"/"+filepath.Base(pkg))
		return filepath.Join(dir, filepath.Base(pkg)), err
	}
	dir, err := build(slices.Concat([]string{"go", "build", "-ldflags=-w", "-o", Out + "/"}, flags, []string{"./" + pkg})...)
	return filepath.Join(dir, filepath.Base(pkg)), err
}

// Make is [Build] for a target of the Makefile, with variables such as RUNTIME=unpatched.
func Make(t testing.TB, args ...string) string {
	t.Helper()
	Require(t, "make", "gcc")
	return Build(t, append([]string{"make", "-s", "-j2", "CC=gcc", "BUILDDIR=" + Out}, args...)...)
}

// Installed returns the DESTDIR of make install.
func Installed(t testing.TB) string {
	t.Helper()
	return Make(t, "install", "LDFLAGS=-w", "PREFIX=/usr", "LIBDIR=/usr/lib", "DESTDIR="+Out+"/root") + "/root"
}

// DaemonWithServices returns a daemon that has corosync-plugin beside it, in a directory of this test.
func DaemonWithServices(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	Run(t, "cp", Program(t, "daemon/cmd/corosync"), Program(t, "lcr/cmd/corosync-plugin"), dir)
	return dir + "/corosync"
}
