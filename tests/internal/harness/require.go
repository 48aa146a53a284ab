package harness

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab"
)

// Prerequisites of a test. Any other string is an absolute path, or an executable in PATH.
const (
	System     = "-tags system"
	Long       = "-tags long"
	Timing     = "-tags timing"
	Root       = "root"
	Namespaces = "namespaces"
)

// tags are the build tags of this executable.
var tags []string

// Has reports whether a prerequisite is met.
func Has(need string) bool { return unmet(need) == "" }

// Require skips the test unless all prerequisites are met.
func Require(t testing.TB, needs ...string) {
	t.Helper()
	for _, need := range needs {
		if reason := unmet(need); reason != "" {
			t.Skip(reason)
		}
	}
}

func unmet(need string) (reason string) {
	var met bool
	switch tag, isTag := strings.CutPrefix(need, "-tags "); {
	case isTag:
		met = slices.Contains(tags, tag)
	case need == Root: // not that of a user namespace, which has no other users
		ids, _ := os.ReadFile("/proc/self/uid_map")
		met = os.Geteuid() == 0 && !strings.HasSuffix(string(ids), " 1\n")
	case need == Namespaces:
		_, reason = lab.Supported()
		return reason
	case filepath.IsAbs(need):
		met = exists(need)
	default:
		_, err := exec.LookPath(need)
		met = err == nil
	}
	if met {
		return ""
	}
	return "needs " + need
}

// Pick returns the size of a test: small, or large if the prerequisite is met.
func Pick[T any](need string, small, large T) T {
	if Has(need) {
		return large
	}
	return small
}

// Peer returns the directory of a peer that no distribution packages. It skips the test unless COROSYNC_PEERS has that
// directory, with the given files.
func Peer(t testing.TB, name string, files ...string) string {
	t.Helper()
	peers := os.Getenv("COROSYNC_PEERS")
	if peers != "" && (!filepath.IsAbs(peers) || !exists(peers)) {
		t.Fatalf("COROSYNC_PEERS is %q, want the absolute path of a directory", peers)
	}
	for _, file := range append([]string{""}, files...) {
		if peers == "" || !exists(filepath.Join(peers, name, file)) {
			t.Skipf("needs %s in COROSYNC_PEERS", filepath.Join(name, file))
		}
	}
	return filepath.Join(peers, name)
}

// Duration returns how long an open-ended test runs: DURATION, or else the given time.
func Duration(t testing.TB, fallback time.Duration) time.Duration {
	t.Helper()
	text := os.Getenv("DURATION")
	if text == "" {
		return fallback
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		t.Fatalf("DURATION is %q, want a positive duration such as 30m", text)
	}
	return d
}

// Target logs a figure that depends on the load of the machine. The timing tier, which runs alone, also enforces its limit.
func Target[T ~int | ~int64](t testing.TB, what string, got, limit T) {
	t.Helper()
	if text := fmt.Sprintf("%s: %v, limit %v", what, got, limit); got > limit && Has(Timing) {
		t.Error(text)
	} else {
		t.Log(text)
	}
}
