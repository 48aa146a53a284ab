//go:build timing

package netns

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// stallLimit is the longest interruption of delivery that a path failure may cause.
const stallLimit = 1500 * time.Millisecond

// A minute of each topology in which a third node connects every pair, under load.
func TestRelayTopologies(t *testing.T) {
	harness.Admit(t)
	both := func(pairs ...[2]int) (cuts [][2]int) {
		for _, p := range pairs {
			cuts = append(cuts, p, [2]int{p[1], p[0]})
		}
		return cuts
	}
	for name, cuts := range map[string][][2]int{
		"pair":    both([2]int{1, 2}),
		"one way": {{1, 2}},
		"square":  both([2]int{1, 2}, [2]int{3, 4}),
		"star":    both([2]int{2, 3}, [2]int{2, 4}, [2]int{3, 4}),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newLoadedCluster(t, encryptedKnet(t, 4), Load{Rate: 200, Size: "64:8000"})
			// The wait for a direct path follows its round trip, and daemons that start together answer their first pings late.
			time.Sleep(15 * time.Second)
			for _, cut := range cuts {
				c.Silence(cut[0], cut[1])
			}
			time.Sleep(time.Minute)
			for _, cut := range cuts {
				c.Node(cut[0]).endMisdirect(c.Node(cut[1]))
			}
			time.Sleep(2 * time.Second)
			stall := c.longestStall(t)
			if t.Logf("longest stall %v; %d deliveries checked", stall, c.verify(t)); stall >= stallLimit {
				t.Errorf("the limit is %v", stallLimit)
			}
		})
	}
}

// The relay's host fails without notice.
func TestRelayPowerOff(t *testing.T) {
	harness.Admit(t)
	c := newLoadedCluster(t, encryptedKnet(t, 4), Load{Rate: 200, Size: "64:8000"})
	c.Silence(1, 2)
	c.Silence(2, 1)
	relay := c.Node(c.Node(1).awaitRelay())
	relay.PowerOff()
	c.WaitRing(formTimeout, 1, 2, 3+4-relay.ID)
	c.awaitDelivery(1000)
	if n := timesLost(c.Cluster); n != 1 {
		t.Errorf("node 2 has lost members %d times", n)
	}
	c.Settle(formTimeout)
	c.Judge(history.Options{})
}

// A firewall rejects all of one node's packets for 0.3 s. The stall does not depend on the token timeout.
func TestRejectingFirewall(t *testing.T) {
	harness.Admit(t)
	Need(t, "nft")
	for name, rate := range map[string]int{"busy": 200, "mostly idle": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			opt := encryptedKnet(t, 3)
			opt.TokenMS = 30000
			c := newLoadedCluster(t, opt, Load{Rate: rate})
			for i, with := range []string{"port-unreachable", "admin-prohibited", "host-unreachable"} {
				c.Node(i+1).Exec("sh", "-ec", `nft 'add table inet wall; add chain inet wall in { type filter hook input priority 0; };
					add rule inet wall in meta l4proto udp reject with icmpx type `+with+`'; sleep 0.3; nft delete table inet wall`)
				time.Sleep(3 * time.Second)
			}
			c.awaitDelivery(2)
			stall := c.longestStall(t)
			if t.Logf("longest stall %v; %d deliveries checked", stall, c.verify(t)); stall >= stallLimit {
				t.Errorf("the limit is %v", stallLimit)
			}
		})
	}
}
