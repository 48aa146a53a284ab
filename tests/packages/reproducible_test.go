//go:build system

package packages

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Two builds of one commit give the same bytes: packages and repositories of both kinds, for both architectures. The second
// build is in another directory, and compiles all anew.
func TestReproducible(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	harness.Require(t, "git", "dh", "mandoc", "rpmbuild", "apt-ftparchive", "createrepo_c", "x86_64-linux-gnu-gcc", "aarch64-linux-gnu-gcc")
	build := func(dir string, environment ...string) map[string]string {
		t.Helper()
		cmd := exec.Command("sh", "-ec", `git clone -q ../.. "$0"; cd "$0"; exec packaging/packages all`, dir)
		cmd.Env = append(append(os.Environ(), "ARCH=amd64 arm64", "GPG_KEY="), environment...)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out[max(0, len(out)-4000):])
		}
		return sums(t, filepath.Join(dir, "dist"))
	}
	first := build(filepath.Join(t.TempDir(), "one"))
	second := build(filepath.Join(t.TempDir(), "elsewhere", "two"), "GOCACHE="+t.TempDir())
	for f, sum := range first {
		if second[f] != sum {
			t.Errorf("%s differs", f)
		}
	}
	// 19 debs for an architecture and one for all, 6 rpms, each once more in a repository.
	if len(first) != len(second) || len(first) < 2*(19*2+1+6*2) {
		t.Errorf("%d and %d files", len(first), len(second))
	}
	t.Logf("%d files are the same", len(first))
}

func sums(t *testing.T, dir string) map[string]string {
	t.Helper()
	s := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(filepath.Join(dir, path))
		s[path] = fmt.Sprintf("%x", sha256.Sum256(b))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}
