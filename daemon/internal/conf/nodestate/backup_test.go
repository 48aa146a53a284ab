package nodestate

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestBackupKeepsAndRestores(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := func(err error, contents map[string]string) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		for path, want := range contents {
			if got, _ := os.ReadFile(path); string(got) != want {
				t.Errorf("%s has %q, want %q", path, got, want)
			}
		}
	}
	original := map[string]string{"key": "old", "key.before.1": "older", "cib/xml": "resources"}
	for path, text := range original {
		expect(WriteFile(path, []byte(text), 0o400), nil)
	}
	var b Backup
	expect(errors.Join(b.Replace("key", []byte("new"), 0o400), b.Replace("conf", []byte("new"), 0o644), b.Empty("cib")),
		map[string]string{"key": "new", "key.before.2": "old", "conf": "new", "cib/xml": "", "cib.before.1/xml": "resources"})
	expect(b.Restore(), original)
	if names, _ := filepath.Glob("*"); !slices.Equal(names, []string{"cib", "key", "key.before.1"}) {
		t.Errorf("files after Restore: %v", names)
	}
}
