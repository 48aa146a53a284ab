//go:build linux

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Install copies executables into dir. Like a package manager, it renames each new file over the old one.
func Install(t testing.TB, dir string, executables ...string) {
	t.Helper()
	for _, executable := range executables {
		path := filepath.Join(dir, filepath.Base(executable))
		// A separate process writes the file: a concurrent fork of this one would inherit the descriptor, and cause ETXTBSY.
		harness.Run(t, "cp", executable, path+".new")
		if err := os.Rename(path+".new", path); err != nil {
			t.Fatal(err)
		}
	}
}

// ServicePIDs returns the processes that run a service on this node, in the hub's PID namespace.
// There are two during a replacement.
func (n *Node) ServicePIDs(name string) []int {
	n.c.t.Helper()
	namespace, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/pid", n.InitPID()))
	if err != nil {
		n.c.t.Fatal(err)
	}
	var pids []int
	dirs, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range dirs {
		// A process that has exited meanwhile does not match.
		if link, _ := os.Readlink(dir + "/ns/pid"); link != namespace {
			continue
		}
		environment, _ := os.ReadFile(dir + "/environ")
		if slices.Contains(strings.Split(string(environment), "\x00"), "COROSYNC_COMPONENT="+name) {
			pid, _ := strconv.Atoi(filepath.Base(dir))
			pids = append(pids, pid)
		}
	}
	return pids
}
