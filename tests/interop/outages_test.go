//go:build system

package interop

import (
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/inject"
	"github.com/corosync-go/corosync/tests/netns"
)

// libknet keeps a link down for seconds after an outage, so one stall lasts into the next outage.
func TestShortOutagesBesideCQuarantineNobody(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	s := faults.Scenario{Nodes: 4, CNodes: []int{2}, Transport: netns.Knet, Token: 3 * time.Second, Duration: 90 * time.Second,
		Faults: []fault.Fault{{Kind: fault.Flap, Node: 3, Down: 2 * time.Second, Period: 5 * time.Second}}}
	c := inject.New(t, s, netns.GoDaemon(t))
	c.UpAndFormed(time.Minute)
	stop := c.StartFaults()
	time.Sleep(s.Duration)
	stop()
	c.WaitRing(time.Minute)
	for _, n := range c.Nodes {
		if strings.Contains(n.ReadLog(), "Quarantining node") {
			t.Errorf("node %d has imposed a quarantine", n.ID)
		}
	}
}
