//go:build linux

package netns

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Cluster is a set of nodes on one or more networks.
type Cluster struct {
	Opt   Options
	Nodes []*Node // Nodes[i] has id i+1

	t        testing.TB
	dir      string
	hosts    *lab.Cluster
	start    time.Time
	recs     []*Recorder
	watchers []*Watcher
	sawC     bool // a daemon of C has been a member

	shaping   []*fault.Fault
	shapeSeed uint64
}

// New builds the namespaces, links and files of a cluster; no daemon runs yet.
// Everything ends with the test. On failure the logs are saved to a directory
// named in the test's output.
func New(t testing.TB, opt Options) *Cluster {
	t.Helper()
	harness.Require(t, harness.Namespaces)
	opt.Fill()
	for i := range opt.Nodes {
		harness.Require(t, opt.DaemonOf(i+1).Path)
	}
	if testing.Testing() { // the demo is no test
		harness.Admit(t)
	}
	hosts, err := lab.New(opt)
	if err != nil {
		t.Fatal(err)
	}
	c := &Cluster{Opt: opt, t: t, hosts: hosts, dir: hosts.Dir(), start: time.Now()}
	for _, h := range hosts.Nodes {
		c.Nodes = append(c.Nodes, &Node{ID: h.ID, Name: h.Name, Daemon: opt.DaemonOf(h.ID), host: h, c: c, dir: h.Dir()})
	}
	t.Cleanup(c.close)
	return c
}

// T returns the test the cluster belongs to.
func (c *Cluster) T() testing.TB { return c.t }

// Dir is a directory for files of the test; it ends with the cluster.
func (c *Cluster) Dir() string { return c.dir }

// Node returns the node with id (1..).
func (c *Cluster) Node(id int) *Node { return c.Nodes[id-1] }

// logf echoes what is done to the cluster, with the time since it was built.
func (c *Cluster) logf(format string, args ...any) {
	c.t.Helper()
	c.t.Logf("%7.3f "+format, append([]any{time.Since(c.start).Seconds()}, args...)...)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// close ends every process of the cluster, saves logs if the test failed and
// removes links and files.
func (c *Cluster) close() {
	for _, n := range c.Nodes {
		n.killProcs()
	}
	c.hosts.Shutdown()
	if c.t.Failed() {
		c.saveLogs()
	}
	c.hosts.Close()
}

// saveLogs copies what the nodes left behind to COROSYNC_TEST_ARTIFACTS, or to a
// new temporary directory, and prints the end of each log.
func (c *Cluster) saveLogs() {
	dst := harness.LogDir(c.t)
	for _, n := range c.Nodes {
		out := filepath.Join(dst, n.Name)
		for _, sub := range []string{"log", "etc", "rec"} {
			if src := filepath.Join(n.dir, sub); exists(src) {
				_ = os.CopyFS(filepath.Join(out, sub), os.DirFS(src)) // sockets and the like are left out
			}
		}
		for _, f := range []string{"log/corosync/corosync.log", "log/daemon.out"} {
			if s := tail(filepath.Join(n.dir, f), 12); s != "" {
				c.t.Logf("%s %s ends:\n%s", n.Name, f, s)
			}
		}
	}
}

// Start starts the daemons of the given nodes, or of all, without waiting.
func (c *Cluster) Start(ids ...int) {
	c.t.Helper()
	for _, n := range c.pick(ids) {
		n.Start()
	}
}

func (c *Cluster) pick(ids []int) []*Node {
	if len(ids) == 0 {
		return c.Nodes
	}
	var out []*Node
	for _, id := range ids {
		out = append(out, c.Node(id))
	}
	return out
}

// Partition splits all networks into the given groups of node ids: members of
// one group hear each other and nobody else. A node in no group hears nobody.
func (c *Cluster) Partition(groups ...[]int) {
	c.t.Helper()
	c.logf("partition %v", groups)
	if err := c.hosts.Partition(groups...); err != nil {
		c.t.Fatal(err)
	}
}

// PartitionLink is Partition for one network.
func (c *Cluster) PartitionLink(link int, groups ...[]int) {
	c.t.Helper()
	c.logf("partition of link %d %v", link, groups)
	if err := c.hosts.PartitionLink(link, groups...); err != nil {
		c.t.Fatal(err)
	}
}

// Heal ends every partition.
func (c *Cluster) Heal() {
	c.t.Helper()
	c.logf("heal")
	if err := c.hosts.Heal(); err != nil {
		c.t.Fatal(err)
	}
}

// SetLink takes the cable of a node out of one network, or puts it back; unlike
// in a partition the node sees its carrier go.
func (c *Cluster) SetLink(link, id int, up bool) {
	c.t.Helper()
	c.logf("link %d of node %d up=%v", link, id, up)
	if err := c.hosts.SetLink(link, id, up); err != nil {
		c.t.Fatal(err)
	}
}
