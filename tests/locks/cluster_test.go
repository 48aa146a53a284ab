//go:build cluster

package locks

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	timeout = time.Minute
	service = "openais_lck"
)

func TestMain(m *testing.M) { netns.Main(m) }

// cluster runs the lock service on all nodes.
type cluster struct {
	*netns.Cluster
	t            *testing.T
	ctl, cfgtool string
	spawned      int
}

func newCluster(t *testing.T, nodes int) *cluster {
	netns.Need(t, "flock", "setsid")
	c := &cluster{t: t, ctl: netns.BuildGo(t, "daemon/cmd/corosyncctl"), cfgtool: netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")}
	c.Cluster = netns.New(t, netns.Options{
		Nodes: nodes, Daemon: netns.Daemon{Name: "go", Path: harness.DaemonWithServices(t)}, Tail: "service {\nname: " + service + "\n}\n",
		Totem: []netns.KV{{Key: "quarantine", Value: "off"}}, // it would delay the return of a node that fails repeatedly
	})
	c.UpAndFormed(timeout)
	c.awaitService()
	return c
}

func (c *cluster) awaitService() {
	c.t.Helper()
	for _, n := range c.Nodes {
		c.Eventually(timeout, func() error {
			_, err := n.Try(c.ctl, "lock", "-s", "-w5", "probe", "true")
			return err
		})
	}
}

// spawn starts corosyncctl lock as the leader of a process group.
func (c *cluster) spawn(node int, args ...string) *netns.Proc {
	c.spawned++
	return c.Node(node).Spawn(fmt.Sprint("lock", c.spawned), append([]string{"setsid", c.ctl, "lock", "--verbose"}, args...)...)
}

func (c *cluster) prints(p *netns.Proc, want string) {
	c.t.Helper()
	c.Eventually(timeout, func() error {
		if out := p.Output(); !strings.Contains(out, want) {
			return fmt.Errorf("%s has printed %q, want %q", p.Name, out, want)
		}
		return nil
	})
}

func (c *cluster) exits(p *netns.Proc, want int) {
	c.t.Helper()
	if code, ok := p.Wait(timeout); !ok || code != want {
		c.t.Fatalf("%s: exited: %v, with %d, want %d:\n%s", p.Name, ok, code, want, p.Output())
	}
}

// fails runs corosyncctl lock on node 1.
func (c *cluster) fails(code int, message string, args ...string) {
	c.t.Helper()
	p := c.spawn(1, args...)
	c.exits(p, code)
	c.prints(p, message)
}
