//go:build system

package netns

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/history"
)

// The path between two of four nodes fails. It is relayed across a live upgrade and the death of the relay, and then returns.
func TestRelay(t *testing.T) {
	t.Parallel()
	cfgtool, status := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), BuildGo(t, "libcorosync-go/cmd/corosync-status")
	c := newLoadedCluster(t, encryptedKnet(t, 4), Load{Rate: 100, Size: "64:20000"})
	n1, n2 := c.Node(1), c.Node(2)
	c.Silence(1, 2)
	c.Silence(2, 1)
	n2.awaitRelay()
	var relay *Node
	c.Eventually(formTimeout, func() error {
		relay = c.Node(n1.awaitRelay()) // one that responds late is replaced
		if out, _ := relay.Try(status, "--check"); !strings.Contains(out, "relaying to n2 through "+relay.Name) {
			return fmt.Errorf("the status does not name the path:\n%s", out)
		}
		return nil
	})
	n1.Exec(cfgtool, "--replace")
	c.awaitDelivery(50)
	if now := c.WaitRing(formTimeout); now != c.ring {
		t.Errorf("ring %s has replaced %s", now, c.ring)
	}

	relay.Kill()
	survivors := []int{1, 2, 3 + 4 - relay.ID}
	ring := c.WaitRing(formTimeout, survivors...)
	c.awaitDelivery(50)

	offset := len(n1.ReadLog())
	n1.endMisdirect(n2)
	n2.endMisdirect(n1)
	n1.WaitLog(`direct path to node 2 \(n2\) is in use again`, offset, formTimeout)
	if now := c.WaitRing(formTimeout, survivors...); now != ring || timesLost(c.Cluster) != 1 {
		t.Errorf("ring %s has replaced %s; node 2 has lost members %d times", now, ring, timesLost(c.Cluster))
	}
	c.Settle(formTimeout)
	c.Judge(history.Options{})
}

// With relaying off, or with auto and dlm_controld's process group, the clique rule evicts a node.
func TestRelayOff(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"off", "auto"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			opt := encryptedKnet(t, 3, KV{Key: "knet_relay", Value: mode})
			opt.TokenMS = 1000
			c := New(t, opt)
			c.UpAndFormed(formTimeout)
			if mode == "auto" {
				// The group must be in use before the cut. If a relay is withdrawn instead, either end of the path may be evicted.
				c.Node(3).Record(Load{Rate: 1, Group: "dlm:controld"}).WaitDelivered(3, formTimeout)
			}
			c.Silence(1, 2)
			c.Silence(2, 1)
			c.WaitRing(formTimeout, 1, 3)
		})
	}
}
