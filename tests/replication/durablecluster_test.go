//go:build cluster || system

package replication

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	kvPackage = "libcorosync-go/component/example/kv"
	// observation is how long a service must keep refusing requests. It spans several of its retries.
	observation = 2 * time.Second
)

// durableCluster runs the durable kv example, and remembers the acknowledged keys.
type durableCluster struct {
	*netns.Cluster
	t                   *testing.T
	kv, client, cfgtool string
	keys                []string
}

func durableSection(name, program string) string {
	return "service {\nname: " + name + "\ndurable: yes\nprogram: " + program + "\n}\n"
}

// newDurableCluster starts nothing.
func newDurableCluster(t *testing.T, nodes int) *durableCluster {
	d := &durableCluster{t: t, kv: netns.BuildGo(t, kvPackage), client: netns.BuildGo(t, clientPackage), cfgtool: netns.BuildGo(t, cfgtoolPackage)}
	d.Cluster = netns.New(t, netns.Options{Nodes: nodes, Daemon: netns.GoDaemon(t), Tail: durableSection("kv", d.kv)})
	t.Cleanup(func() {
		for _, n := range d.Nodes {
			if n.Proc() != nil {
				checkNoPanic(t, n)
			}
		}
	})
	return d
}

// startDurableCluster returns a cluster in which each node has written a key.
func startDurableCluster(t *testing.T, nodes int) *durableCluster {
	d := newDurableCluster(t, nodes)
	d.Start()
	d.verifyAll()
	return d
}

// awaitOutput repeats a command until its output has all the texts.
func awaitOutput(c *netns.Cluster, n *netns.Node, argv []string, texts ...string) {
	c.T().Helper()
	c.Eventually(recoveryTimeout, func() error {
		out, err := n.Try(argv...)
		if slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) }) {
			return fmt.Errorf("%s: %v printed %q (%v), want %q", n.Name, argv, out, err, texts)
		}
		return nil
	})
}

func (d *durableCluster) awaitStatus(id int, texts ...string) {
	d.t.Helper()
	awaitOutput(d.Cluster, d.Node(id), []string{d.client, "status", "kv"}, texts...)
}

// write adds a key through a node, and returns it.
func (d *durableCluster) write(id int) string {
	d.t.Helper()
	key := fmt.Sprintf("key%03d", len(d.keys))
	d.Eventually(recoveryTimeout, func() error {
		if out, err := d.Node(id).Try(d.kv, "set", key, "x"); err != nil {
			return fmt.Errorf("n%d: %w: %s", id, err, out)
		}
		return nil
	})
	d.keys = append(d.keys, key)
	return key
}

// verify checks that the nodes accept a write and have all keys.
func (d *durableCluster) verify(ids ...int) {
	d.t.Helper()
	for _, id := range ids {
		d.write(id)
		awaitOutput(d.Cluster, d.Node(id), []string{d.kv, "list"}, d.keys...)
	}
}

// verifyAll waits until all nodes are members, and verifies them.
func (d *durableCluster) verifyAll() {
	d.t.Helper()
	for _, n := range d.Nodes {
		d.awaitStatus(n.ID, "state running\n", fmt.Sprintf("members %d\n", len(d.Nodes)))
		d.verify(n.ID)
	}
}

// expectWaiting checks that a quorate node neither reads nor writes.
func (d *durableCluster) expectWaiting(id int) {
	d.t.Helper()
	d.awaitStatus(id, "state waiting\n")
	time.Sleep(observation)
	for _, argv := range [][]string{{d.kv, "list"}, {d.kv, "set", "refused", "x"}} {
		if out, err := d.Node(id).Try(argv...); err == nil || !strings.Contains(out, "waiting") {
			d.t.Fatalf("n%d: %v printed %q (%v), but the service should wait", id, argv[1:], out, err)
		}
	}
}

// powerCut ends the nodes without letting one notice the end of another.
func (d *durableCluster) powerCut(ids ...int) {
	for _, id := range ids {
		signalAll(d.Node(id).ServicePIDs("kv"), unix.SIGSTOP)
	}
	for _, id := range ids {
		d.Node(id).PowerOff()
	}
}

// files returns the files of the service on a node.
func (d *durableCluster) files(id int, pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(d.Node(id).Dir(), "lib/services/kv.*", pattern))
	must(d.t, err)
	return paths
}

// onDisk reports whether any file of a node has a text.
func (d *durableCluster) onDisk(id int, pattern, text string) bool {
	return slices.ContainsFunc(d.files(id, pattern), func(path string) bool {
		content, _ := os.ReadFile(path) // a running service may have removed it
		return bytes.Contains(content, []byte(text))
	})
}

// configure writes corosync.conf on the nodes.
func (d *durableCluster) configure(text string, ids ...int) {
	for _, id := range ids {
		must(d.t, d.Node(id).WriteConf(text))
	}
}

func signalAll(pids []int, signal unix.Signal) {
	for _, pid := range pids {
		_ = unix.Kill(pid, signal) // it may have exited
	}
	if signal == unix.SIGSTOP {
		_ = await.Poll(2*time.Second, await.Stopped(pids...)) // a thread on a frozen disk never stops
	}
}
