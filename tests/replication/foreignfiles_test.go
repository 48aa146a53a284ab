//go:build system

package replication

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

// writtenByRelease returns a stopped cluster whose files have no identity. Node 1 has missed so many restarts of node 3's service.
func writtenByRelease(t *testing.T, restarts int) *durableCluster {
	d, old := newDurableCluster(t, 3), release.Program(t, release.Third, kvPackage)
	d.configure(strings.Replace(d.Opt.Conf(), d.kv, old, 1), 1, 2, 3)
	d.Start()
	d.verifyAll()
	if restarts > 0 {
		d.Node(1).Stop()
	}
	for range restarts {
		d.Node(3).Exec(d.cfgtool, "--replace", "kv", old)
		d.write(3)
	}
	for _, n := range d.Nodes {
		if n.Running() {
			n.Stop()
		}
	}
	d.configure(d.Opt.Conf(), 1, 2, 3)
	return d
}

func TestForeignFilesOfRelease(t *testing.T) {
	t.Parallel()
	own, other := writtenByRelease(t, 0), writtenByRelease(t, 20)
	own.Node(3).Exec("rm", "-r", "/var/lib/corosync/services")
	own.Node(3).Exec("cp", "-a", other.Node(3).Dir()+"/lib/services", "/var/lib/corosync")
	own.Start(1, 3)
	own.awaitStatus(1, "members 2\n")
	own.expectWaiting(1)
	own.Start(2)
	own.verifyAll()
	foreign := other.keys[len(other.keys)-1]
	own.awaitStatus(3, "\ndiverged ")
	if strings.Contains(own.Node(3).Exec(own.kv, "list"), foreign) || !own.onDisk(3, "diverged-*", foreign) {
		t.Errorf("%s was not set aside", foreign)
	}

	// A copy that lags by many sessions is not foreign.
	other.Start(1, 3)
	other.verify(1, 3)
}
