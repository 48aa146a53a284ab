//go:build system

package packages

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/manual"
)

const fetchWitness = "apt-get -qq install -y --download-only corosync-qdevice corosync-qnetd"

// TestWitness follows two-nodes.md on fresh systems, where the daemon operates corosync-qdevice from inside its sandbox.
func TestWitness(t *testing.T) {
	t.Parallel()
	systems := freshNodes(t, "bookworm witness", 3)
	nodes := map[string]*system{}
	for i, s := range systems {
		name := fmt.Sprint("node", i+1)
		nodes[name] = s
		s.run(fmt.Sprintf("hostname %s; ip addr add 192.0.2.1%d/24 dev eth0", name, i+1))
	}
	run := func(node, script string) (string, error) { return nodes[node].try(offlineApt + script) }
	page, first, second, witness := manual.Read(t, "../../docs/two-nodes.md"), systems[0], systems[1], systems[2]
	page.Follow(t, run, "Two nodes and a witness", "Sites")
	second.run("systemctl is-enabled corosync-qdevice && systemctl is-active corosync-qdevice")
	expect(witness, witness.run("systemctl restart corosync-qnetd && systemctl is-enabled corosync-qnetd && corosync-qnetd-tool -s"), "Required")
	if key := "sha256sum /etc/corosync/authkey"; witness.run(key) == first.run(key) {
		t.Error("the witness has the cluster's key")
	}
	votes := func() bool {
		_, err := first.try("corosyncctl witness status | grep -c ': voting' | grep -x 2")
		return err == nil
	}
	first.await("the votes after a restart of the witness", time.Minute, votes)

	second.run("systemctl stop corosync") // which stops corosync-qdevice, but does not start it again
	first.run("corosync-quorumtool -s")
	second.run("systemctl start corosync")
	first.await("the vote of the restarted node", time.Minute, votes)

	page.Follow(t, run, "Replacing or removing the witness")
	expect(second, second.run("systemctl show -p ActiveState -p UnitFileState corosync-qdevice"), "=inactive", "=disabled")
	converged(first, second)
}
