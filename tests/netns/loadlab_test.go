//go:build cluster || system || timing

package netns

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
)

// timesLost counts how often node 2 has lost another one: its log tells each loss.
func timesLost(c *Cluster) int {
	return strings.Count(c.Node(2).ReadLog(), "Sync left[")
}

func size(t *testing.T, path string) int64 {
	st, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return st.Size()
}

// longestGap looks for the longest time between two deliveries in a recording, from an offset on.
func longestGap(t *testing.T, path string, from int64) (gap time.Duration) {
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	last := uint64(0)
	lines := strings.Split(string(b[from:]), "\n")
	for _, l := range lines[1 : len(lines)-1] {
		var at uint64
		var kind string
		if _, err := fmt.Sscan(l, &at, &kind); err != nil || kind != "D" {
			continue
		}
		if last != 0 {
			gap = max(gap, time.Duration(at-last)*time.Microsecond)
		}
		last = at
	}
	return gap
}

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
