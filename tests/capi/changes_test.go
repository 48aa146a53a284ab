//go:build system

package capi

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestRuntimeChanges leaves out one change to the Go runtime after the other: libcorosync-go/core/overlay names a test for each, which
// must fail then.
func TestRuntimeChanges(t *testing.T) {
	harness.Require(t, harness.Long)
	libs := needLibraries(t)
	list, err := exec.Command("go", "run", "../../libcorosync-go/core/overlay", "-list").Output()
	if err != nil {
		t.Fatal(err)
	}
	for i, change := range strings.Split(strings.TrimSpace(string(list)), "\n") {
		test, why, _ := strings.Cut(change, "\t")
		t.Run(why, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(libs)); err != nil {
				t.Fatal(err)
			}
			make := exec.Command("make", "-C", "../..", "libs-core", "RUNTIME=patched", "BUILDDIR="+dir, fmt.Sprintf("WITHOUT=%d", i))
			if out, err := make.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			again := exec.Command(os.Args[0], "-test.v", "-test.timeout", "2m", "-test.run", test)
			again.Env = append(os.Environ(), "COROSYNC_LIBRARIES="+dir)
			out, err := again.CombinedOutput()
			if err == nil {
				t.Errorf("%s passes without it", test)
			}
			t.Logf("%s: %v\n%.2000s", test, err, out)
		})
	}
}
