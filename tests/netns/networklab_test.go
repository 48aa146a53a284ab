//go:build cluster || system || timing

package netns

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// needTBF checks the result of adding a tbf qdisc, and skips the test if the kernel lacks it.
func needTBF(t *testing.T, err error) {
	t.Helper()
	if errors.Is(err, unix.ENOENT) || errors.Is(err, unix.EOPNOTSUPP) {
		t.Skipf("the kernel has no tbf qdisc: %v", err)
	}
	if err != nil {
		t.Fatalf("add tbf qdisc: %v", err)
	}
}

// switchPortIndex is the index of the bridge port that leads to the node's first interface.
func switchPortIndex(n *Node) int { return n.Link("eth0").Attrs().ParentIndex }

// shortenQueue puts a 100 Mbit/s link with a queue of limit bytes into the node or into its switch port.
func shortenQueue(t *testing.T, n *Node, place string, limit uint32) {
	const rate = 100_000_000 / 8
	add, index := netlink.QdiscAdd, switchPortIndex(n)
	if place == "node" {
		add, index = n.Netlink().QdiscAdd, n.Link("eth0").Attrs().Index
	}
	needTBF(t, add(&netlink.Tbf{
		QdiscAttrs: netlink.QdiscAttrs{LinkIndex: index, Parent: netlink.HANDLE_ROOT},
		Rate:       rate, Limit: limit, Buffer: netlink.Xmittime(rate, 3000),
	}))
}

const oldKey, newKey = "0000000000000000000000000000000000000001", "0000000000000000000000000000000000000002"

func encrypt(cipher, hash, key string) []KV {
	return []KV{{Key: "crypto_cipher", Value: cipher}, {Key: "crypto_hash", Value: hash}, {Key: "key", Value: strings.Repeat(key, 4)}}
}

// patience bounds each wait of these tests. Programs that ask daemons take many seconds on a machine with twenty busy processes.
const patience = time.Minute

// ringOf makes daemons of a word: c is the distribution's, g ours.
func ringOf(t *testing.T, word string) []Daemon {
	var ds []Daemon
	for _, k := range word {
		if k == 'c' {
			ds = append(ds, CDaemon())
		} else {
			ds = append(ds, GoDaemon(t))
		}
	}
	return ds
}

// linksUp waits until all nodes say that both links to both others are connected.
func (c *Cluster) linksUp() {
	c.t.Helper()
	for _, n := range c.Nodes {
		c.EventuallyLogged(patience, func() error {
			out, err := n.Try("corosync-cfgtool", "-s")
			if err != nil || strings.Count(out, ":\tconnected") != c.Opt.Links*(len(c.Nodes)-1) {
				return fmt.Errorf("%s: links are not up: %v\n%s", n.Name, err, out)
			}
			return nil
		})
	}
}

// Silence makes one node unheard by another: it sends to a hardware address that nobody has. Frames to one address only, so
// not with multicast.
func (c *Cluster) Silence(from, to int) {
	c.t.Helper()
	c.Node(from).misdirect(c.Node(to))
}
