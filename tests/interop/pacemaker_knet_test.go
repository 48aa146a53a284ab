//go:build system

package interop

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestPacemakerKnet replaces the C daemon on each node with ours, and ours with C's again, on two encrypted links:
//
//	n1 ==== two switches ==== n2
//	             ||
//	             n3
//
// Pacemaker is in maintenance mode, and stopped on one node at a time. The resource is never stopped: the state that its agent has left
// on the node stays the same file.
func TestPacemakerKnet(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	needPacemaker(t)
	netns.Need(t, "crm_attribute")
	key := strings.Repeat("0123456789abcdef", 8)
	p := pacemaker{netns.New(t, netns.Options{Nodes: 3, Links: 2, Transport: netns.Knet, Totem: []netns.KV{
		{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: key}}}), t, ""}
	p.UpAndFormed(pacemakerTimeout)
	for id := 1; id <= 3; id++ {
		p.start(id)
	}
	p.waitOnline(true, 1, 2, 3)
	p.Node(1).Exec("crm_attribute", "--type", "crm_config", "-n", "stonith-enabled", "-v", "false")
	p.Node(1).Exec("cibadmin", "-C", "-o", "resources", "-X", dummyXML)
	on := p.waitStarted("dummy", func(int) bool { return true }, 1, 2, 3)
	first := p.started(on)
	maintenance := func(v string) {
		p.Node(1).Exec("crm_attribute", "--type", "crm_config", "-n", "maintenance-mode", "-v", v)
	}
	maintenance("true")
	for _, d := range []netns.Daemon{netns.GoDaemon(t), netns.CDaemon()} {
		for id := 1; id <= 3; id++ {
			rest := []int{id%3 + 1, (id+1)%3 + 1}
			slices.Sort(rest)
			n := p.Node(id)
			p.stop(id)
			p.waitOnline(true, rest...)
			n.Stop()
			p.WaitRing(pacemakerTimeout, rest...)
			n.Daemon = d
			n.Start()
			p.WaitRing(pacemakerTimeout)
			p.start(id)
			p.waitOnline(true, 1, 2, 3)
			p.waitStarted("dummy", func(id int) bool { return id == on }, 1, 2, 3)
		}
	}
	maintenance("false")
	p.waitStarted("dummy", func(id int) bool { return id == on }, 1, 2, 3)
	if now := p.started(on); now != first {
		t.Errorf("dummy was started again on n%d: its state is %q, was %q", on, now, first)
	}
}

// stop ends Pacemaker on a node in order.
func (p pacemaker) stop(id int) {
	p.t.Helper()
	p.Node(id).Exec("sh", "-c", "kill -TERM $(pidof pacemakerd)")
	p.Eventually(pacemakerTimeout, func() error {
		if out, err := p.Node(id).Try("pidof", "pacemakerd"); err == nil {
			return fmt.Errorf("n%d: pacemakerd runs on: %s", id, out)
		}
		return nil
	})
}
