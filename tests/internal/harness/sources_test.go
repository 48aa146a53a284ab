//go:build system

package harness

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// A test runs an executable that it does not import. The go command must not repeat its result after that has changed.
func TestChangedProgramInvalidatesCachedResult(t *testing.T) {
	tree := t.TempDir()
	Run(t, "env", "-C", Top, "cp", "-r", "--parents", "go.mod", "go.sum", "daemon", "tests/internal/harness", tree)
	Must(t, os.CopyFS(tree+"/tests", fstest.MapFS{
		"program/main.go": {Data: []byte("package main; func main() {}")},
		"user/user_test.go": {Data: []byte(`package user; import ("testing"; "github.com/corosync-go/corosync/tests/internal/harness")
			func Test(t *testing.T) { harness.Run(t, harness.Program(t, "tests/program")) }`)},
	}))
	Run(t, "find", tree, "-exec", "touch", "-d", "1 hour ago", "{}", "+") // results that depend on new files are not cached
	test := []string{"env", "GOFLAGS=" + strings.ReplaceAll(os.Getenv("GOFLAGS"), "-count=1", ""), "go", "test", "-C", tree, "./tests/user"}
	if out := Run(t, test...) + Run(t, test...); !strings.Contains(out, "(cached)") {
		t.Fatalf("nothing was cached:\n%s", out)
	}
	Must(t, os.WriteFile(tree+"/tests/program/broken.go", []byte(`package main; func init() { panic("broken") }`), 0o644))
	if out, err := Try(test...); err == nil || !strings.Contains(out, "panic: broken") {
		t.Errorf("got %v:\n%s", err, out)
	}
}
