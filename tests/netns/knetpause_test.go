//go:build timing

package netns

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// The ways to lose the link that carries the messages. Each takes another link of eight, as a link of C that has been down is
// patient for 9 seconds.
var losses = []struct {
	name string
	lose func(c *Cluster, link int)
}{
	{"cable", func(c *Cluster, l int) { c.SetLink(l, 2, false) }},
	{"port", func(c *Cluster, l int) { c.PartitionLink(l, []int{2}, []int{1, 3}) }},
	{"switch", func(c *Cluster, l int) { c.PartitionLink(l, []int{1}, []int{2}, []int{3}) }},
	{"hears nobody", func(c *Cluster, l int) { c.Node(2).Filter(fmt.Sprintf("iifname eth%d", l)) }},
	{"one way", func(c *Cluster, l int) {
		c.Node(2).Filter(fmt.Sprintf("iifname eth%d", l-1), fmt.Sprintf("ip saddr %s", c.Node(1).IP(l)))
	}},
	{"messages only", func(c *Cluster, l int) {
		// The token goes from node 1 to 2 to 3.
		c.Node(1).Filter(fmt.Sprintf("ip saddr %s", c.Node(2).IP(l)))
	}},
	{"interface", func(c *Cluster, l int) { c.Node(2).interfaceDown(fmt.Sprintf("eth%d", l)) }},
}

// pauses returns the longest time without a delivery on any node, for each loss.
func pauses(t *testing.T, daemons []Daemon) []time.Duration {
	c := New(t, Options{Nodes: 3, Links: 1 + len(losses), Transport: Knet, Daemons: daemons, Totem: append(encrypt("aes256", "sha256", oldKey), KV{Key: "token_coefficient", Value: "0"})})
	ring := c.UpAndFormed(formTimeout)
	recs := c.RecordAll(Load{Rate: 200, Size: "64:1000"})
	c.WaitGroup(formTimeout)
	time.Sleep(10 * time.Second) // until the links of C are not patient any more
	out := make([]time.Duration, len(losses))
	for i, l := range losses {
		begin := make([]int64, len(recs))
		for j, r := range recs {
			begin[j] = size(t, r.Path)
		}
		c.logf("loss %d: %s", i, l.name)
		l.lose(c, i)
		time.Sleep(2500 * time.Millisecond)
		for j, r := range recs {
			out[i] = max(out[i], longestGap(t, r.Path, begin[j]))
		}
	}
	if now := c.WaitRing(formTimeout); now != ring {
		t.Errorf("ring %s, was %s", now, ring)
	}
	c.Settle(formTimeout)
	c.Judge(history.Options{})
	return out
}

// When a link fails of several, clients notice less of it than with C: no membership changes, and the longest pause is no longer.
// Measured: 240 ms for 740.
func TestKnetPause(t *testing.T) {
	Need(t, "corosync-quorumtool", "nft")
	harness.Admit(t)
	longest := func(d Daemon) (longest time.Duration) {
		for i, p := range pauses(t, []Daemon{d, d, d}) {
			t.Logf("%s: %s: %v", d.Name, losses[i].name, p)
			longest = max(longest, p)
		}
		return longest
	}
	if c, ours := longest(CDaemon()), longest(GoDaemon(t)); ours > c {
		t.Errorf("a client waits for %v, with C for %v", ours, c)
	}
}
