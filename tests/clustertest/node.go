package clustertest

import (
	"context"
	"net/netip"
	"path/filepath"
	"strconv"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

// Node is one machine of a cluster.
type Node struct {
	cluster      *Cluster
	id           int
	ctx          context.Context
	socketPrefix string
	stateDir     string
	host         *simnet.Host
	ringID       ringStore
	daemon       *daemon    // the latest one
	services     []*service // those that have been started and not reaped
}

func (c *Cluster) newNode(ctx context.Context, id int, socketPrefix, dir string) *Node {
	n := &Node{cluster: c, id: id, socketPrefix: socketPrefix, stateDir: filepath.Join(dir, strconv.Itoa(id))}
	n.ctx = hostio.WithInstance(ctx, socketPrefix, n.log)
	n.host = c.network.AddHost(simnet.ID(id), netip.PrefixFrom(n.addr(), 24))
	return n
}

// Context returns a context with which all client packages connect to this node. It survives a crash, and is cancelled
// when the cluster ends.
func (n *Node) Context() context.Context { return n.ctx }

// Crash ends the daemon and its services without notifying the other nodes. Its clients are disconnected. Files keep
// what was written, even without a flush. Crash does nothing if the node is down.
func (n *Node) Crash() {
	c := n.cluster
	c.t.Helper()
	c.world.do(n.daemon.kill)
	c.must(n.reapServices())
}

// Restart starts the node with its files, after a [Node.Crash] if it is running. It returns before the node serves
// clients; see [Cluster.Wait].
func (n *Node) Restart() {
	n.cluster.t.Helper()
	n.Crash()
	n.cluster.must(n.boot())
	n.startServices()
}

func (n *Node) addr() netip.Addr { return netip.AddrFrom4([4]byte{192, 0, 2, byte(n.id)}) }

func (n *Node) log(source, text string) { n.cluster.log.printf("node %d: [%s] %s", n.id, source, text) }
