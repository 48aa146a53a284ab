//go:build system

package netns

import (
	"strings"
	"testing"
)

// Pacemaker's test suite kills the daemon by its command line. The node has its own PID namespace.
func TestCrashNotifierSurvivesPkill(t *testing.T) {
	Need(t, "pgrep", "pkill")
	t.Parallel()
	c := New(t, Options{Nodes: 2, Daemon: GoDaemon(t)})
	c.UpAndFormed(formTimeout)
	if out := c.Node(2).Exec("pgrep", "-a", "-f", "corosync"); strings.Contains(out, "totem-guardian") {
		t.Fatalf("the pattern matches the crash notifier:\n%s", out)
	}
	c.Node(2).Exec("pkill", "-9", "-f", "corosync")
	c.Node(1).WaitLog("n2 left: daemon crash", 0, patience)
}
