//go:build system

package packages

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Two releases of one commit have the same bytes. The second is built in another directory, and compiles all anew.
func TestReproducible(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	key := signingKey(t)
	first := sums(t, buildRelease(t, key, "ARCH=amd64 arm64"))
	second := sums(t, buildRelease(t, key, "ARCH=amd64 arm64", "GOCACHE="+t.TempDir(), "CFLAGS=-O0", "TZ=Asia/Tokyo"))
	for f, sum := range first {
		if second[f] != sum {
			t.Errorf("%s differs", f)
		}
	}
	// Each architecture has more than 45 packages, and there are more than 20 indexes and archives.
	if len(first) != len(second) || len(first) < 2*45+20 {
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
