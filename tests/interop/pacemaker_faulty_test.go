//go:build system

package interop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/inject"
	"github.com/corosync-go/corosync/tests/netns"
)

// One node loses half of its packets, or flaps, and is not fenced. The resources of the healthy nodes must never stop.
// A stalled cluster stops nothing either, so Pacemaker must also start a new resource while the fault lasts.
func TestPacemakerWithFaultyNode(t *testing.T) {
	harness.Require(t, harness.Long)
	needPacemaker(t)
	t.Parallel()
	for nodes, f := range map[int]fault.Fault{
		3: {Kind: fault.Loss, Node: 3, Percent: 50},
		4: {Kind: fault.Flap, Node: 1, Down: 6 * time.Second, Period: 8 * time.Second},
	} {
		t.Run(string(f.Kind), func(t *testing.T) {
			t.Parallel()
			pacemakerWithFaultyNode(t, faults.Scenario{Nodes: nodes, Transport: netns.Knet, Token: 3 * time.Second,
				Duration: 2 * time.Minute, Faults: []fault.Fault{f}})
		})
	}
}

func pacemakerWithFaultyNode(t *testing.T, s faults.Scenario) {
	cluster := inject.New(t, s, netns.GoDaemon(t))
	p, healthy := pacemaker{cluster.Cluster, t, ""}, s.Healthy()
	p.UpAndFormed(pacemakerTimeout)
	var all []int
	for _, n := range p.Nodes {
		all = append(all, n.ID)
		p.writeCIB(n.ID, quickCIB)
		p.start(n.ID)
	}
	p.waitOnline(true, all...)

	// The agent removes its state file when it stops.
	stateFile := func(id int) string {
		return p.Node(id).Exec("stat", "-c", "%i %w %z", fmt.Sprintf("/run/Dummy-on%d.state", id))
	}
	before := map[int]string{}
	for _, id := range healthy {
		p.startPinned(fmt.Sprint("on", id), id, pacemakerTimeout)
		before[id] = stateFile(id)
	}

	stop := cluster.StartFaults()
	end := time.Now().Add(s.Duration)
	time.Sleep(max(2*s.StallLimit(), contract.EarliestEviction(s)+s.StallLimit()))
	for i := 0; time.Now().Before(end); i++ {
		p.startPinned(fmt.Sprint("new", i), healthy[i%len(healthy)], 3*s.StallLimit())
		time.Sleep(15 * time.Second)
	}
	stop()
	p.WaitRing(3 * time.Minute)
	p.waitOnline(true, all...)
	for _, id := range healthy {
		if stateFile(id) != before[id] {
			t.Errorf("the resource of n%d was restarted", id)
		}
	}
}

// startPinned configures a resource for one node, and waits until its agent has started there.
func (p pacemaker) startPinned(name string, id int, timeout time.Duration) {
	p.t.Helper()
	update := fmt.Sprintf(`<configuration><resources>%s</resources><constraints>
<rsc_location id="pin-%s" rsc="%[2]s" node="n%d" score="INFINITY"/></constraints></configuration>`, strings.ReplaceAll(dummyXML, "dummy", name), name, id)
	began := time.Now()
	p.Eventually(timeout, func() error {
		// The update is idempotent. It is repeated because the election of a coordinator can discard it.
		out, err := p.Node(id).TryTimeout(timeout-time.Since(began), "", "cibadmin", "--modify", "--allow-create", "-o", "configuration", "-X", update)
		time.Sleep(2 * time.Second)
		if !p.active(name, id) {
			return fmt.Errorf("%s does not run on n%d; cibadmin: status %d %s", name, id, netns.ExitCode(err), out)
		}
		return nil
	})
	p.t.Logf("pacemaker: %s started on n%d within %.0f s", name, id, time.Since(began).Seconds())
}
