//go:build system

package netns

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Three nodes on two encrypted links, all sending:
//
//	n1 ==== two switches ==== n2
//	             ||
//	             n3
//
// Faults that leave a way between all nodes cost neither the ring nor a message. Then nodes and whole networks fail, and the
// group comes together again. All see one order.
func TestKnetFaults(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool", "corosync-cfgtool", "nft")
	rings := []string{"cgg"}
	if harness.Has(harness.Long) {
		rings = []string{"ccc", "ccg", "cgc", "gcc", "cgg", "gcg", "ggc", "ggg"}
	}
	for _, ring := range rings {
		t.Run(ring, func(t *testing.T) { // one at a time: with their priority, several would starve all other tests
			knetFaults(t, ringOf(t, ring))
		})
	}
}

func knetFaults(t *testing.T, ds []Daemon) {
	// A link of C is patient when it is new, or was down: the token has to be so, too.
	timers := ""
	for l := range 2 {
		timers += fmt.Sprintf("interface {\nlinknumber: %d\nknet_ping_timeout: 600\nknet_ping_interval: 200\n}\n", l)
	}
	// Other tests must not starve a node of CPU time: it would be quarantined during the stalls that the loss causes.
	c := New(t, Options{Nodes: 3, Links: 2, Transport: Knet, TokenMS: 10000, Daemons: ds, TotemText: timers,
		System: []KV{{Key: "priority", Value: "-15"}},
		Totem:  append(encrypt("aes256", "sha256", oldKey), KV{Key: "token_coefficient", Value: "0"})})
	ring := c.UpAndFormed(patience)
	recs := c.RecordAll(Load{Rate: 50, Size: "64:6000", Again: true})
	c.WaitGroup(patience)
	flows := func() {
		t.Helper()
		for _, r := range recs {
			r.WaitDelivered(40, patience)
		}
	}
	stays := func(what string, fault, cure func()) {
		t.Helper()
		c.linksUp()
		c.logf("%s", what)
		fault()
		flows()
		cure()
		flows()
		if now := c.WaitRing(patience); now != ring {
			t.Fatalf("%s: ring %s, was %s", what, now, ring)
		}
	}
	everywhere := func(drop ...string) func() {
		return func() {
			for _, n := range c.Nodes {
				n.Filter(drop...)
			}
		}
	}
	for l := range 2 {
		stays(fmt.Sprintf("link %d is cut", l), func() { c.PartitionLink(l, []int{1}, []int{2}, []int{3}) }, c.Heal)
	}
	for id := 1; id <= 3; id++ {
		n, from := c.Node(id), c.Node(id%3+1)
		stays(fmt.Sprintf("%s does not hear %s on link 0", n.Name, from.Name), func() { n.Filter("ip saddr " + from.IP(0)) }, func() { n.Filter() })
	}
	stays("links flap in turn", func() {
		for i := range 12 {
			c.SetLink(i%2, i%3+1, false)
			time.Sleep(250 * time.Millisecond)
			c.SetLink(i%2, i%3+1, true)
		}
	}, func() {})
	stays("one packet of twenty is lost", everywhere("numgen random mod 20 == 0"), everywhere())
	// C looks for another size for minutes when packets are encrypted. So only what ours send is lost.
	var large []string
	for _, n := range c.Nodes {
		if n.Daemon.Name == "go" {
			large = append(large, "ip saddr "+n.IP(0)+" meta length > 1000", "ip saddr "+n.IP(1)+" meta length > 700")
		}
	}
	for _, n := range c.Nodes {
		for l := range 2 {
			// The filter would otherwise see many small datagrams of one call as a large one.
			n.configured("gso_max_segs 1", n.Netlink().LinkSetGSOMaxSegs(n.Link(fmt.Sprintf("eth%d", l)), 1))
		}
	}
	stays("large packets are lost", everywhere(large...), everywhere())
	stays("another key", func() {
		c.rewrite(func(o *Options) { o.Totem = append(encrypt("aes256", "sha256", newKey), o.Totem[3:]...) })
	}, func() {})

	c.Opt.TokenMS = 1000
	c.rewrite(func(*Options) {})
	whole := func() {
		t.Helper()
		c.WaitRing(patience)
		c.WaitGroup(patience)
		flows()
	}
	for id := 1; id <= 3; id++ {
		one, rest := []int{id}, []int{id%3 + 1, (id+1)%3 + 1}
		c.Node(id).Kill()
		c.WaitRing(patience, rest...)
		c.Node(id).Start()
		whole()
		c.Partition(one, rest)
		c.WaitRing(patience, rest...)
		c.WaitRing(patience, one...)
		c.Heal()
		whole()
	}
	c.Settle(patience)
	c.Judge(history.Options{Settled: true})
}
