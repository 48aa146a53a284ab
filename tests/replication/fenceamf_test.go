//go:build system

package replication

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestFencingAMF keeps both sides of a cut waiting for longer than a lease. The active component stays, and the standby takes
// over only when the active one's node has been fenced. Meanwhile a client fills the queue of the checkpoint service.
func TestFencingAMF(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	const assignment = "active"
	f := newFencedCluster(t, 2, serviceSections(false)+fenceSection+"service {\nname: openais_amf\n}\n")
	nodes, units := "", ""
	for _, n := range f.Nodes {
		nodes += fmt.Sprintf("safAmfNode = %s {\nsaAmfNodeClmNode = %[1]s\n}\n", n.Name)
		units += fmt.Sprintf("safSu = u%s {\nsaAmfSUHostedByNode = %[1]s\nsafComp = p {\nsaAmfCompCsTypes {\nw\n}\n"+
			"saAmfCompInstantiateCmd = %s\nsaAmfCompInstantiateCmdArgv = %s %s\n}\n}\n", n.Name, f.self, componentCommand, filepath.Join(f.Dir(), assignment))
	}
	conf := "safAmfCluster = c {\nsaAmfClusterStartupTimeout = 60000\n" + nodes + "safApp = a {\nsafSg = g {\n" + units +
		"}\nsafSi = s {\nsafCsi = x {\nsaAmfCSTypeName = w\n}\n}\nsafCSType = w {\n}\n}\n}\n"
	for _, n := range f.Nodes {
		must(t, os.WriteFile(filepath.Join(n.Dir(), "etc/amf.conf"), []byte(conf), 0o600))
	}
	f.startLoad()
	awaitActive := func(grants int, nodes ...*netns.Node) (active *netns.Node) {
		f.Eventually(recoveryTimeout, func() error {
			for _, active = range nodes {
				if f.grants(assignment, active) == 1 && strings.Count(f.journal(assignment), "\n") == grants {
					return nil
				}
			}
			return fmt.Errorf("want %d assignments, got:\n%s", grants, f.journal(assignment))
		})
		return active
	}
	active := awaitActive(1, f.Nodes...)
	standby := f.Node(3 - active.ID)
	f.configure("delay: 1h\nprefer: "+standby.Name, labDevice)

	f.Partition([]int{1}, []int{2})
	request := f.expect(standby, active)
	if out, _ := standby.Try(f.self, floodCommand); !strings.Contains(out, "waiting for fencing, and its queue is full") {
		t.Errorf("a flood of changes: %s", out)
	}
	time.Sleep(2 * leaseDuration)
	awaitActive(1, active)
	if !isLocked(t, filepath.Join(f.Dir(), assignment)) {
		t.Error("the active component was killed while its node waited")
	}
	active.PowerOff()
	request.result <- nil
	awaitActive(2, standby)
	f.awaitProgress(standby)
	f.Heal()
	f.boot(active)
	f.awaitHealth()
	f.verify()
}

func isLocked(t *testing.T, path string) bool {
	file, err := os.Open(path)
	must(t, err)
	defer func() { _ = file.Close() }()
	return !tryLock(file)
}
