package node

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
)

func TestStoredServices(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"a.b.7/state-b.db": {}, "damaged.1/state-a.db.damaged": {}, "memory.1/record.db": {}, "file.1": {},
	})
	if err == nil {
		err = os.Symlink("absent", filepath.Join(dir, "unmounted.1"))
	}
	if err != nil {
		t.Fatal(err)
	}
	if got, err := storedServices(dir); err != nil || !slices.Equal(got, []string{"a.b", "damaged", "unmounted"}) {
		t.Errorf("got %q, %v", got, err)
	}
	if got, err := storedServices(filepath.Join(dir, "absent")); err != nil || got != nil {
		t.Errorf("a blank disk: %q, %v", got, err)
	}
	if _, err := storedServices(filepath.Join(dir, "file.1")); err == nil {
		t.Error("an unreadable directory counts as empty")
	}
}
