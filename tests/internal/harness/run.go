package harness

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Must ends the test if err is not nil.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// ReadFile returns the contents of a file that must exist.
func ReadFile(t testing.TB, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	Must(t, err)
	return string(data)
}

// Try runs a command on the host, and returns its standard output and error. An error includes both and the command.
func Try(argv ...string) (string, error) {
	out, err := exec.Command(argv[0], argv[1:]...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", strings.Join(argv, " "), err, out)
	}
	return string(out), err
}

// Run is [Try] for a command that must succeed.
func Run(t testing.TB, argv ...string) string {
	t.Helper()
	out, err := Try(argv...)
	Must(t, err)
	return out
}
