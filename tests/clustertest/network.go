package clustertest

import (
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
)

// baseDelay is the one-way latency of the healthy network.
const baseDelay = 100 * time.Microsecond

// Partition lets packets pass only within each group of node IDs. The nodes that are not listed form one more group.
// It replaces an earlier partition, and returns before the nodes have noticed; see [Cluster.Wait].
func (c *Cluster) Partition(groups ...[]int) {
	c.t.Helper()
	c.groups = map[int]int{}
	for i, group := range groups {
		for _, id := range group {
			if c.groups[c.Node(id).id] != 0 {
				c.t.Fatalf("clustertest: the partition lists node %d twice", id)
			}
			c.groups[id] = i + 1
		}
	}
	hosts := make([][]simnet.ID, len(groups)+1)
	for _, n := range c.nodes {
		hosts[c.groups[n.id]] = append(hosts[c.groups[n.id]], simnet.ID(n.id))
	}
	c.log.printf("test: partition %v", groups)
	c.world.do(func() { c.network.Partition(hosts...) })
}

// Degrade drops a fraction of all packets, from 0 to 1, and delays the others. The ring stays intact only while a
// rotation of the token takes well below Options.Token.
func (c *Cluster) Degrade(loss float64, delay time.Duration) {
	c.t.Helper()
	if valid := loss >= 0 && loss <= 1 && delay >= 0; !valid {
		c.t.Fatalf("clustertest: the loss (%v) must be 0 to 1, and the delay (%v) must not be negative", loss, delay)
	}
	c.log.printf("test: loss %v, delay %v", loss, delay)
	c.world.do(func() { c.network.SetConditions(simnet.Conditions{Loss: loss, Delay: baseDelay + delay}) })
}

// Heal ends the partition, the loss and the delay. It restarts no node.
func (c *Cluster) Heal() {
	c.groups = nil
	c.log.printf("test: heal")
	c.world.do(func() {
		c.network.Heal()
		c.network.SetConditions(simnet.Conditions{Delay: baseDelay})
	})
}
