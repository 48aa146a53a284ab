//go:build system || timing

package interop

import (
	"os"
	"path/filepath"
	"testing"
)

var (
	upgradedPrograms = []string{
		"daemon/cmd/corosync", "libcorosync-go/cmd/corosync-cfgtool", "libcorosync-go/cmd/corosync-plugin", "libcorosync-go/component/example/kv",
	}
	upgradedServices = []string{"clm", "ckpt", "evt", "lck", "msg", "tmr"}
)

// installPrograms replaces the programs in dir the way a package manager does: by renaming new files over them.
func installPrograms(t *testing.T, dir string, build func(pkg string) string) {
	t.Helper()
	for _, pkg := range upgradedPrograms {
		path := filepath.Join(dir, filepath.Base(pkg))
		writeProgram(t, path+".new", readProgram(t, build(pkg)))
		if err := os.Rename(path+".new", path); err != nil {
			t.Fatal(err)
		}
	}
}

func readProgram(t *testing.T, path string) []byte {
	t.Helper()
	program, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

func writeProgram(t *testing.T, path string, program []byte) {
	t.Helper()
	if err := os.WriteFile(path, program, 0o755); err != nil {
		t.Fatal(err)
	}
}
