package clustertest

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"testing"
	"time"
	"weak"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/libcorosync-go/component"
)

const (
	defaultNodes, maxNodes = 3, 32
	defaultToken           = 200 * time.Millisecond
)

// Options describe a cluster. The zero value means three nodes without services.
type Options struct {
	// Nodes is the number of nodes, up to 32. Their IDs start at 1, and each has one vote.
	Nodes int
	// Services names the bundled services that each node runs: "corosync_kv", or an SA Forum service other than AMF.
	// Locks and elections need "openais_lck".
	Services []string
	// Servers are your own services. Each function is called at each start of each node, and must return a new server
	// with an empty state. A temporary directory replaces its StateDir.
	Servers []func() *component.Server
	// Token is totem.token: at least 200 ms, which is the default. Failure detection and leases grow with it.
	Token time.Duration
}

// Cluster is a running cluster. Its methods and those of its nodes can call t.Fatal, so they belong to the test's
// goroutine. Any goroutine may get the context of an existing node.
type Cluster struct {
	t       testing.TB
	options Options
	nodes   []*Node
	servers []weak.Pointer[component.Server] // all that have been used
	log     logBuffer
	world   *world
	network *simnet.Network // owned by world
	groups  map[int]int     // by node ID; nodes with the same value are connected
}

// New starts a cluster, and returns when it has quorum and all services are ready. The cluster ends with the test, and
// prints its log if that has failed.
func New(t testing.TB, o Options) *Cluster {
	t.Helper()
	o.Nodes, o.Token = cmp.Or(o.Nodes, defaultNodes), cmp.Or(o.Token, defaultToken)
	if o.Nodes < 1 || o.Nodes > maxNodes {
		t.Fatalf("clustertest: Nodes is %d, but must be 1 to %d", o.Nodes, maxNodes)
	}
	if o.Token < defaultToken {
		t.Fatalf("clustertest: Token is %v, but must be at least %v", o.Token, defaultToken)
	}
	c, dir := &Cluster{t: t, options: o}, t.TempDir()
	var err error
	c.world, err = newWorld()
	c.must(err)
	t.Cleanup(c.close)
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	c.network = simnet.New(c.world.sim, mathrand.Uint64(), simnet.Conditions{Delay: baseDelay})
	name := rand.Text()[:10]
	for id := 1; id <= o.Nodes; id++ {
		c.nodes = append(c.nodes, c.newNode(ctx, id, fmt.Sprintf("%s.%d.", name, id), dir))
	}
	for _, n := range c.nodes {
		c.must(n.boot())
	}
	c.await(c.checkRing) // a lock service that starts without some nodes waits for their leases
	for _, n := range c.nodes {
		n.startServices()
	}
	c.Wait()
	return c
}

// Node returns the node with an ID.
func (c *Cluster) Node(id int) *Node {
	c.t.Helper()
	if id < 1 || id > len(c.nodes) {
		c.t.Fatalf("clustertest: there is no node %d; the IDs are 1 to %d", id, len(c.nodes))
	}
	return c.nodes[id-1]
}

func (c *Cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("clustertest: %v", err)
	}
}

func (c *Cluster) close() {
	c.t.Helper()
	log := c.log.String() // without the shutdown
	c.world.do(func() {
		for _, d := range c.world.daemons {
			d.kill()
		}
	})
	for _, n := range c.nodes {
		if err := n.reapServices(); err != nil {
			c.t.Errorf("clustertest: %v", err)
		}
	}
	c.world.close()
	if c.t.Failed() && log != "" {
		c.t.Logf("clustertest: log of the cluster:\n%s", log)
	}
}
