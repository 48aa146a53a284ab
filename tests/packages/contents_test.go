//go:build system

package packages

import (
	"debug/buildinfo"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// packageFiles returns all our packages for "apt" or "dnf".
func packageFiles(t *testing.T, manager string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repository(t, manager), map[string]string{"apt": "pool/*/*.deb", "dnf": "*/*.rpm"}[manager]))
	if err != nil || len(files) == 0 {
		t.Fatalf("no packages: %v", err)
	}
	return files
}

func TestDebContents(t *testing.T) {
	t.Parallel()
	checkContents(t, "apt", `dpkg-deb -x "$0" "$1"`, "usr/share/doc/*/copyright")
}

func TestRPMContents(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long, "cpio")
	checkContents(t, "dnf", `rpm2cpio "$0" | cpio --quiet -idD "$1"`, "usr/share/licenses/*/NOTICES")
}

// checkContents checks that each package has the notices of the modules in it, and that SELinux can label its executables.
func checkContents(t *testing.T, manager, unpack, noticeFiles string) {
	t.Helper()
	modules, labelled := 0, 0
	for _, file := range packageFiles(t, manager) {
		root := t.TempDir()
		harness.Run(t, "sh", "-ec", unpack, file, root)
		notices := ""
		if paths, _ := filepath.Glob(filepath.Join(root, noticeFiles)); len(paths) > 0 {
			notices = harness.ReadFile(t, paths[0])
		}
		for _, m := range linkedModules(t, root) {
			if modules++; !strings.Contains(notices, m) {
				t.Errorf("%s lacks the notice of %s", filepath.Base(file), m)
			}
		}
		for _, name := range []string{"corosync", "corosync-cfgtool", "corosync-cmapctl", "corosync-notifyd"} {
			if info, err := os.Lstat(root + "/usr/sbin/" + name); err == nil && info.Mode().IsRegular() {
				labelled++
			}
		}
		if target, _ := filepath.EvalSymlinks(root + "/usr/sbin/corosync-keygen"); target != "" && filepath.Base(target) != "corosync-tools" {
			t.Errorf("corosync-keygen has the label of %s", target)
		}
		harness.Must(t, os.RemoveAll(root))
	}
	if modules == 0 || labelled != 4 {
		t.Errorf("found %d modules; %d of 4 executables with a label of their own are regular files", modules, labelled)
	}
}

func linkedModules(t *testing.T, root string) (modules []string) {
	t.Helper()
	harness.Must(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		if info, err := buildinfo.ReadFile(path); err == nil {
			modules = append(modules, "The Go runtime")
			for _, dep := range info.Deps {
				modules = append(modules, dep.Path+" "+dep.Version)
			}
		}
		return nil
	}))
	return modules
}

func TestLintian(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long, "lintian")
	harness.Run(t, append([]string{"lintian", "--fail-on", "error,warning"}, packageFiles(t, "apt")...)...)
}

func TestRpmlint(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long, "rpmlint")
	harness.Run(t, append([]string{"rpmlint", "--strict", "--config", "../../packaging/rpm/rpmlint.toml"}, packageFiles(t, "dnf")...)...)
}
