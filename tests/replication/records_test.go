//go:build system

package replication

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

const queueName = "records"

// records adds numbered records to the kv store and to a message queue, through each node in turn.
type records struct {
	t          *testing.T
	cluster    *netns.Cluster
	kv, client string
	stop       func()

	mu           sync.Mutex
	stored, sent []string // acknowledged records
}

func startRecords(t *testing.T, c *netns.Cluster) *records {
	r := &records{t: t, cluster: c, kv: release.Program(t, release.Second, kvPackage), client: netns.BuildGo(t, clientPackage)}
	c.Node(1).Exec(r.client, "drain", queueName)
	ctx, cancel := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			r.add(c.Nodes[i%len(c.Nodes)], fmt.Sprintf("r%05d", i))
			time.Sleep(20 * time.Millisecond)
		}
	})
	r.stop = func() { cancel(); writer.Wait() }
	t.Cleanup(r.stop)
	return r
}

func (r *records) add(n *netns.Node, record string) {
	_, storeErr := n.Try(r.kv, "set", record, "x")
	_, sendErr := n.Try(r.client, "send", queueName, record)
	r.mu.Lock()
	defer r.mu.Unlock()
	if storeErr == nil {
		r.stored = append(r.stored, record)
	}
	if sendErr == nil {
		r.sent = append(r.sent, record)
	}
}

func (r *records) acknowledged() (stored, sent []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stored, r.sent
}

func (r *records) awaitProgress() {
	stored, sent := r.acknowledged()
	r.cluster.Eventually(recoveryTimeout, func() error {
		a, b := r.acknowledged()
		if min(len(a)-len(stored), len(b)-len(sent)) < len(r.cluster.Nodes) {
			return fmt.Errorf("only %d new keys and %d new messages", len(a)-len(stored), len(b)-len(sent))
		}
		return nil
	})
}

// checkStore checks that each node has all acknowledged keys. A read is local, so a write goes first as a barrier.
func (r *records) checkStore() {
	stored, _ := r.acknowledged()
	for _, n := range r.cluster.Nodes {
		n.Exec(r.kv, "set", "barrier", "x")
		list := n.Exec(r.kv, "list")
		for _, record := range stored {
			if !strings.Contains(list, record) {
				r.t.Fatalf("%s has lost the key %s:\n%s", n.Name, record, list)
			}
		}
	}
}

// checkQueue checks that the queue has each acknowledged message once, in order.
func (r *records) checkQueue(n *netns.Node) {
	_, sent := r.acknowledged()
	received := strings.Fields(n.Exec(r.client, "drain", queueName))
	received = slices.DeleteFunc(received, func(record string) bool { return !slices.Contains(sent, record) })
	if !slices.Equal(received, sent) {
		r.t.Errorf("%s received\n%v\nbut these were acknowledged:\n%v", n.Name, received, sent)
	}
}
