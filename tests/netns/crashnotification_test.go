//go:build system

package netns

import (
	"strings"
	"testing"
)

// Beside a client that resets hosts, a daemon that crashes and restarts at once does not cost the other node its quorum.
func TestQuickRestartKeepsQuorum(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 2, TokenMS: 10000, Quorum: []KV{{Key: "two_node", Value: "0"}}, Daemon: GoDaemon(t)})
	c.UpAndFormed(formTimeout)
	c.Node(1).Record(Load{Rate: 1, Group: "sbd:cluster"}).WaitDelivered(3, formTimeout)
	before := len(c.Node(1).ReadLog())
	c.Node(2).Kill()
	c.Node(2).Start()
	c.WaitRing(formTimeout)
	if log := c.Node(1).ReadLog()[before:]; strings.Contains(log, "non-primary component") {
		t.Errorf("n1 has lost quorum:\n%s", log)
	}
}
