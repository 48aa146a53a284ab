//go:build linux

package netns

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
)

// stallLimit is the longest interruption of delivery that a path failure may cause.
const stallLimit = 1500 * time.Millisecond

// loadedCluster is an encrypted knet cluster in which every node sends.
type loadedCluster struct {
	*Cluster
	ring      string
	recorders []*Recorder
	offsets   []int64
}

func encryptedKnet(t *testing.T, nodes int, totem ...KV) Options {
	return Options{Nodes: nodes, TokenMS: -1, Transport: Knet, Daemon: GoDaemon(t), Totem: append(encrypt("aes256", "sha256", oldKey), totem...)}
}

func newLoadedCluster(t *testing.T, opt Options, load Load) *loadedCluster {
	c := &loadedCluster{Cluster: New(t, opt)}
	c.ring = c.UpAndFormed(formTimeout)
	c.recorders = c.RecordAll(load)
	c.WaitGroup(formTimeout)
	c.awaitDelivery(1)
	for _, r := range c.recorders {
		c.offsets = append(c.offsets, size(t, r.Path))
	}
	c.awaitDelivery(2) // the first gap needs a start
	return c
}

func (c *loadedCluster) awaitDelivery(messages int) {
	for _, r := range c.recorders {
		if r.Node.Running() {
			r.WaitDelivered(messages, formTimeout)
		}
	}
}

// longestStall is the longest time without a delivery on any node.
func (c *loadedCluster) longestStall(t *testing.T) (stall time.Duration) {
	for i, r := range c.recorders {
		stall = max(stall, longestGap(t, r.Path, c.offsets[i]))
	}
	return stall
}

// verify checks that the ring is the first one, and the history. It returns the number of events.
func (c *loadedCluster) verify(t *testing.T) int {
	t.Helper()
	if now := c.WaitRing(formTimeout); now != c.ring {
		t.Errorf("ring %s has replaced %s", now, c.ring)
	}
	c.Settle(formTimeout)
	return c.Judge(history.Options{})
}

// awaitRelay waits until corosync-cfgtool on a node shows a relay, and returns it.
func (n *Node) awaitRelay() (via int) {
	cfgtool := BuildGo(n.c.t, "libcorosync-go/cmd/corosync-cfgtool")
	n.c.Eventually(formTimeout, func() error {
		out := n.Exec(cfgtool, "-n")
		_, rest, _ := strings.Cut(out, "RELAY: through nodeid ")
		if _, err := fmt.Sscan(rest, &via); err != nil {
			return fmt.Errorf("%s shows no relay:\n%s", n.Name, out)
		}
		return nil
	})
	return via
}

// The path between two of four nodes fails. It is relayed across a live upgrade and the death of the relay, and then returns.
func TestRelay(t *testing.T) {
	t.Parallel()
	cfgtool, status := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), BuildGo(t, "libcorosync-go/cmd/corosync-status")
	c := newLoadedCluster(t, encryptedKnet(t, 4), Load{Rate: 100, Size: "64:20000"})
	n1, n2 := c.Node(1), c.Node(2)
	c.Silence(1, 2)
	c.Silence(2, 1)
	relay := c.Node(n1.awaitRelay())
	n2.awaitRelay()
	c.Eventually(formTimeout, func() error {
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
	for _, mode := range []string{"off", "auto"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			opt := encryptedKnet(t, 3, KV{Key: "knet_relay", Value: mode})
			opt.TokenMS = 1000
			c := New(t, opt)
			c.UpAndFormed(formTimeout)
			if mode == "auto" {
				c.Node(3).Record(Load{Rate: 1, Group: "dlm:controld"})
			}
			c.Silence(1, 2)
			c.Silence(2, 1)
			c.WaitRing(formTimeout, 1, 3)
		})
	}
}

// A minute of each topology in which a third node connects every pair, under load.
func TestRelayTopologies(t *testing.T) {
	needTime(t)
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
	needTime(t)
	t.Parallel()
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
	needTime(t)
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
