package server

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestTryLogfile(t *testing.T) {
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	if err := errors.Join(os.WriteFile(path("conf"), nil, 0o600), os.WriteFile(path("old"), nil, 0o600), syscall.Mkfifo(path("pipe"), 0o600),
		os.Symlink(path("conf"), path("alias")), os.Symlink(path("absent/log"), path("dangling"))); err != nil {
		t.Fatal(err)
	}
	for file, usable := range map[string]bool{
		path("old"): true, path("new"): true, "/dev/null": true, dir: false, path("new") + "/": false, path("absent/log"): false,
		path("old/log"): false, path("alias"): false, path("dangling"): false, path("pipe"): false, "/proc/log": false,
	} {
		if err := tryLogfile(file, path("conf")); (err == nil) != usable {
			t.Errorf("%s: %v", file, err)
		}
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 5 {
		t.Errorf("the check has left files behind: %v", entries)
	}
}
