//go:build system

package capi

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// withoutLibqb returns compiler options for a copy of the system's include path that lacks the directory qb.
func withoutLibqb(t *testing.T) []string {
	t.Helper()
	out, err := exec.Command(compiler(t), "-x", "c", "-fsyntax-only", "-Wp,-v", os.DevNull).CombinedOutput()
	if err != nil {
		t.Fatalf("list the include path: %v\n%s", err, out)
	}
	options := []string{"-nostdinc"}
	for line := range strings.Lines(string(out)) {
		if !strings.HasPrefix(line, " /") {
			continue
		}
		dir, mirror := strings.TrimSpace(line), t.TempDir()
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			if entry.Name() == "qb" {
				continue
			}
			if err := os.Symlink(filepath.Join(dir, entry.Name()), filepath.Join(mirror, entry.Name())); err != nil {
				t.Fatal(err)
			}
		}
		options = append(options, "-isystem", mirror)
	}
	return options
}

// handleChecks must compile with and without libqb.
const handleChecks = `
#include <stdio.h>
_Static_assert(__builtin_types_compatible_p(hdb_handle_t, uint64_t), "hdb_handle_t is part of the ABI");
void show(hdb_handle_t h) { printf(HDB_D_FORMAT " " HDB_X_FORMAT " %d", h, h, (int)getpid()); }
`

func TestHeadersWithoutLibqb(t *testing.T) {
	options := append(withoutLibqb(t), "-fsyntax-only", "-Wall", "-Wextra", "-Werror")
	src := "#if __has_include(<qb/qbhdb.h>)\n#error libqb is still visible\n#endif\n" + all()
	for _, header := range headers1x {
		src += "#include <corosync/" + header + ">\n"
	}
	gcc(t, ourHeaders(), src+handleChecks, options...)
}

// Programs written for upstream's headers may use libqb without including it.
func TestHeadersPassOnLibqb(t *testing.T) {
	harness.Require(t, "/usr/include/qb/qbhdb.h")
	const program = `
DECLARE_HDB_DATABASE(database, NULL);
int main(void) {
	qb_handle_t handle;
	qb_array_free(qb_array_create(QB_MAX(1, 2), 8));
	return hdb_handle_create(&database, 8, &handle) || qb_hdb_handle_destroy(&database, handle);
}
`
	for _, header := range []string{"hdb.h", "cmap.h", "confdb.h", "evs.h"} {
		bin := filepath.Join(t.TempDir(), "program")
		gcc(t, ourHeaders(), "#include <corosync/"+header+">"+handleChecks+program, "-Wall", "-Werror", "-o", bin, "-Wl,--no-as-needed", "-lqb")
		if out, err := exec.Command(bin).CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", header, err, out)
		}
	}
}
