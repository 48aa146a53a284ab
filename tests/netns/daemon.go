//go:build linux

package netns

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// GoDaemon is ours: COROSYNC_GO_DAEMON if set, otherwise built from the tree.
func GoDaemon(t testing.TB) Daemon {
	t.Helper()
	if p := os.Getenv("COROSYNC_GO_DAEMON"); p != "" {
		return Daemon{Name: "go", Path: p}
	}
	return Daemon{Name: "go", Path: BuildGo(t, "daemon/cmd/corosync")}
}

// BuildGo compiles a main package of this module, given by its directory relative to the module's root, and returns the
// executable. All test processes share it.
func BuildGo(t testing.TB, pkg string) string {
	t.Helper()
	return harness.Program(t, pkg)
}

// Build is BuildGo for callers without a test.
func Build(pkg string) (string, error) { return harness.EarlyProgram(pkg) }

// BuildC compiles one C file against the installed client libraries.
// It skips the test where there is no compiler or no header.
func BuildC(t testing.TB, src string, libs ...string) string {
	t.Helper()
	for _, l := range libs {
		Need(t, "/usr/include/corosync/"+l+".h")
	}
	return compileC(t, src, nil, libs)
}

// BuildLibraries makes the C libraries of this tree and returns their directory, which every user
// may read. COROSYNC_LIBRARIES names one that is there already. It skips the test where there is no compiler.
func BuildLibraries(t testing.TB) string {
	t.Helper()
	if dir := os.Getenv("COROSYNC_LIBRARIES"); dir != "" {
		abs, err := filepath.Abs(dir)
		if err != nil {
			t.Fatal(err)
		}
		return abs
	}
	return BuildLibrariesWith(t)
}

// BuildLibrariesWith is BuildLibraries with variables for make, such as RUNTIME=unpatched. It ignores COROSYNC_LIBRARIES.
func BuildLibrariesWith(t testing.TB, variables ...string) string {
	t.Helper()
	return harness.Make(t, append([]string{"libs"}, variables...)...)
}

// Need skips the test unless each program is in PATH.
func Need(t testing.TB, programs ...string) {
	t.Helper()
	harness.Require(t, programs...)
}
