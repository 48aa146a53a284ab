//go:build cluster

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/manual"
	"github.com/corosync-go/corosync/tests/netns"
)

// baseUtilities are the programs of Debian's essential packages that the pages and these tests use.
var baseUtilities = []string{"bash", "sh", "cat", "chrt", "cp", "date", "find", "grep", "gzip", "mkdir", "nsenter", "pidof", "rm", "sha256sum", "sleep", "tar"}

var packagedProgram = regexp.MustCompile(`(?m)^usr/s?bin/(\S+)$`)

// installedPath returns a directory with the programs of a node that has followed install.md: those of the package corosync, and
// baseUtilities. With it as PATH, a page cannot use another package, or a program that only the test host has.
func installedPath(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, match := range packagedProgram.FindAllStringSubmatch(harness.ReadFile(t, root+"/packaging/debian/corosync.install"), -1) {
		packages := []string{"daemon/cmd/" + match[1], "lcr/cmd/" + match[1], "libcorosync-go/cmd/" + match[1]}
		i := slices.IndexFunc(packages, func(pkg string) bool {
			_, err := os.Stat(filepath.Join(root, pkg, "main.go"))
			return err == nil
		})
		if i < 0 {
			t.Fatalf("the package has %s, but none of %q builds it", match[1], packages)
		}
		installPrograms(t, dir, packages[i])
	}
	for _, name := range baseUtilities {
		path, err := exec.LookPath(name)
		must(t, err)
		must(t, os.Symlink(path, filepath.Join(dir, name)))
	}
	return dir
}

func TestOperatingPages(t *testing.T) {
	t.Parallel()
	manual.FollowOperating(t, root+"/docs", exampleCluster(t))
}

func TestLabPage(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	node := netns.New(t, netns.Options{Daemon: netns.GoDaemon(t)}).Node(1)
	runtimeDir := t.TempDir()
	must(t, os.Chmod(runtimeDir, 0o700)) // corosync-lab requires that
	env := []string{"PATH=" + installedPath(t), "XDG_RUNTIME_DIR=" + runtimeDir}
	followed := 0
	for _, block := range manual.Read(t, root+"/docs/lab.md").Blocks {
		if manual.Elsewhere["lab.md: "+block.Section] != t.Name() {
			continue
		}
		followed++
		if out, err := runShell(node, env, "set -e\n"+block.Text); err != nil {
			t.Fatalf("%s: %v\n%s", block.Section, err, out)
		}
	}
	if followed == 0 {
		t.Error("the page has no commands for this test")
	}
}
