package nodestate

import (
	"errors"
	"io/fs"
	"os"
	"testing"
)

// TestReplaceKeepsMode also checks the exception: a secret does not become world-readable.
func TestReplaceKeepsMode(t *testing.T) {
	for _, x := range []struct{ old, asked, want fs.FileMode }{{0o640, 0o644, 0o640}, {0o440, 0o400, 0o440}, {0o644, 0o600, 0o600}} {
		path := t.TempDir() + "/file"
		var b Backup
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chmod(path, x.old), b.Replace(path, []byte("new"), x.asked)); err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(path); err != nil || info.Mode() != x.want {
			t.Errorf("%+v: %v, %v", x, info, err)
		}
	}
}
