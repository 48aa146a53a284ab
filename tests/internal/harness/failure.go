package harness

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Command returns the shell command that repeats a test, with the build tags of this executable.
func Command(pkg, test string) string {
	command := "go test -count=1 -timeout 0"
	if len(tags) > 0 {
		command += " -tags " + strings.Join(tags, ",")
	}
	if test != "" {
		command += " -run '^" + strings.NewReplacer("/", "$/^", "'", `'\''`).Replace(regexp.QuoteMeta(test)) + "$'"
	}
	return command + " " + pkg
}

// LogDir creates a directory that outlives the test, in COROSYNC_TEST_ARTIFACTS or else in the temporary directory.
func LogDir(t testing.TB) string {
	t.Helper()
	base := cmp.Or(os.Getenv("COROSYNC_TEST_ARTIFACTS"), os.TempDir())
	if !filepath.IsAbs(base) { // each package has another working directory
		base = filepath.Join(Top, base)
	}
	Must(t, os.MkdirAll(base, 0o755))
	test, _, _ := strings.Cut(t.Name(), "/")
	dir, err := os.MkdirTemp(base, "corosync-"+test+"-")
	Must(t, err)
	t.Logf("logs of %s saved in %s", t.Name(), dir)
	return dir
}

// Tail returns the last lines of a file, or nothing if it cannot be read.
func Tail(path string, count int) string {
	content, _ := os.ReadFile(path)
	lines := strings.Split(strings.TrimRight(string(content), "\n"), "\n")
	return strings.Join(lines[max(0, len(lines)-count):], "\n")
}
