//go:build linux

package lab

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

func TestMain(m *testing.M) { os.Exit(Stage(m.Run)) }

func TestShadowDir(t *testing.T) {
	if ok, why := Supported(); !ok {
		t.Skip("skip: " + why)
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, onOverlay := t.TempDir(), t.TempDir()
	check(os.Mkdir(dir+"/sub", 0o755))
	check(os.WriteFile(dir+"/sub/file", []byte("text"), 0o644))
	check(os.WriteFile(dir+"/file", []byte("text"), 0o644))
	check(os.Symlink("sub/file", dir+"/link"))
	check(shadowDir(onOverlay, t.TempDir()+"/scratch"))
	defer func() { check(unix.Unmount(onOverlay, unix.MNT_DETACH)) }()

	// Scratch space on an overlay forces the bind mounts.
	for _, scratch := range []string{t.TempDir(), onOverlay} {
		check(shadowDir(dir, scratch+"/scratch"))
		check(os.Mkdir(dir+"/new", 0o755))
		for _, name := range []string{"file", "sub/file", "link"} {
			if text, err := os.ReadFile(dir + "/" + name); string(text) != "text" {
				t.Errorf("scratch in %s: %s contains %q: %v", scratch, name, text, err)
			}
		}
		check(unix.Unmount(dir, unix.MNT_DETACH))
		if diskfile.Exists(dir + "/new") {
			t.Fatalf("scratch in %s: the original directory changed", scratch)
		}
	}
}
