//go:build system

package compare

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/inject"
	"github.com/corosync-go/corosync/tests/netns"
)

// A clone with a member's address starts, stops and crashes. A static ARP entry keeps the member reachable.
func TestCloneIsIgnoredAndReported(t *testing.T) {
	t.Parallel()
	for _, s := range []faults.Scenario{{Transport: netns.Knet}, {Transport: netns.UDPU}} {
		t.Run(s.Transport, func(t *testing.T) {
			t.Parallel()
			s.Nodes, s.Token, s.Faults = 2, 5*time.Second, []fault.Fault{{Kind: fault.Clone, Node: 2, SameAddress: true}}
			status := netns.BuildGo(t, "libcorosync-go/cmd/corosync-status")
			c := inject.New(t, s, netns.GoDaemon(t))
			peer, original, clone := c.Node(1), c.Node(2), c.Node(3)
			if err := peer.Netlink().NeighSet(&netlink.Neigh{
				LinkIndex: peer.Link("eth0").Attrs().Index, State: netlink.NUD_PERMANENT,
				IP: net.ParseIP(original.IP(0)), HardwareAddr: original.Link("eth0").Attrs().HardwareAddr,
			}); err != nil {
				t.Fatal(err)
			}
			c.Start(1, 2)
			ring := c.WaitRing(formTimeout, 1, 2)

			c.StartFaults()
			peer.WaitLog("Two daemons are running as node 2", 0, formTimeout)
			c.Eventually(formTimeout, func() error {
				if out, _ := peer.Try(status, "--check", "--json"); !strings.Contains(out, "duplicate-node") {
					return fmt.Errorf("the duplicate is not reported: %s", out)
				}
				return nil
			})
			clone.Stop()
			clone.Start()
			c.Eventually(formTimeout, func() error {
				_, err := clone.Status()
				return err
			})
			clone.Kill()
			time.Sleep(time.Second) // for its crash notification
			if now := c.WaitRing(formTimeout, 1, 2); now != ring {
				t.Errorf("the ring has changed from %s to %s", ring, now)
			}
		})
	}
}
