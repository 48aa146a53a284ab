//go:build system

package netns

import (
	"fmt"
	"testing"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// dropSegmentedSends makes the switch drop segmented sends of more than 12 kB. On a veth pair such a send is still one packet,
// which does not fit the queue. The rate is so high that single datagrams do not wait there.
func dropSegmentedSends(t *testing.T, c *Cluster) {
	const rate = 4_000_000_000
	for _, n := range c.Nodes {
		needTBF(t, netlink.QdiscAdd(&netlink.Tbf{
			QdiscAttrs: netlink.QdiscAttrs{LinkIndex: switchPortIndex(n), Parent: netlink.HANDLE_ROOT},
			Rate:       rate, Limit: 12000, Buffer: netlink.Xmittime(rate, 16<<20),
		}))
	}
}

// exchangeLargeMessages checks that all nodes deliver each other's 128 kB messages without a membership change. The load
// continues until node 1 has logged a line that matches logged.
func exchangeLargeMessages(t *testing.T, c *Cluster, logged string) {
	ring := c.UpAndFormed(patience)
	recorders := c.RecordAll(Load{Rate: 30, Size: "131072", Window: 1})
	c.WaitGroup(patience)
	for _, r := range recorders {
		r.WaitDelivered(5, patience)
	}
	if logged != "" {
		c.Node(1).WaitLog(logged, 0, patience)
	}
	c.Settle(patience)
	c.Judge(history.Options{Settled: true})
	if now := c.WaitRing(patience); now != ring {
		t.Errorf("ring %s has replaced %s", now, ring)
	}
}

func TestSegmentedSendsAreLost(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{Knet, UDPU, UDP} {
		t.Run(transport, func(t *testing.T) {
			c := New(t, Options{Nodes: 3, TokenMS: -1, Transport: transport, Daemon: GoDaemon(t)})
			dropSegmentedSends(t, c)
			exchangeLargeMessages(t, c, "Disabling UDP segmentation offload")
		})
	}
}

func TestShortQueues(t *testing.T) {
	t.Parallel()
	limits := []uint32{32000}
	if harness.Has(harness.Long) {
		limits = append(limits, 64000, 100000)
	}
	for _, transport := range []string{Knet, UDPU, UDP} {
		for _, place := range []string{"node", "switch"} {
			for _, limit := range limits {
				t.Run(fmt.Sprintf("%s-%s-%d", transport, place, limit), func(t *testing.T) {
					c := New(t, Options{Nodes: 3, TokenMS: -1, Transport: transport, Daemon: GoDaemon(t)})
					for _, n := range c.Nodes {
						shortenQueue(t, n, place, limit)
					}
					exchangeLargeMessages(t, c, "")
				})
			}
		}
	}
}
