//go:build system

package replication

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

// A member of a release before 0.4.0 prevents a restore, and reads the files that one has left.
func TestRestoreWithRelease(t *testing.T) {
	t.Parallel()
	for _, commit := range []string{release.Second, release.Third} {
		t.Run(commit, func(t *testing.T) {
			d, file, released := startDurableCluster(t, 3), t.TempDir()+"/backup", release.Program(t, commit, kvPackage)
			d.Node(3).Exec(d.cfgtool, "--replace", "kv", released)
			d.verifyAll()
			snapshot(t, d.Node(1), "save", "kv", file)
			expectRefusal(t, d.Node(1), "upgrade the service on all nodes", "restore", "kv", file)
			expectRefusal(t, d.Node(3), "release without backups", "restore", "kv", file)
			want := d.Node(1).Exec(d.kv, "list")
			if d.verifyAll(); commit == release.Second { // it stores nothing
				return
			}
			d.Node(3).Exec(d.cfgtool, "--unload", "kv")
			d.awaitStatus(1, "members 2\n", "protocol 3\n")
			snapshot(t, d.Node(1), "restore", "kv", file)
			d.powerCut(1, 2, 3)
			for _, n := range d.Nodes {
				d.configure(strings.ReplaceAll(n.Exec("cat", "/etc/corosync/corosync.conf"), d.kv, released), n.ID)
			}
			d.Start()
			for _, n := range d.Nodes {
				d.awaitStatus(n.ID, "state running\n", "members 3\n", "protocol 2\n")
				if got := n.Exec(d.kv, "list"); got != want {
					t.Errorf("%s has %q, want %q", n.Name, got, want)
				}
			}
		})
	}
}
