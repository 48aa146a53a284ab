//go:build cluster || system || timing

package netns

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// kvCluster runs the example service on some nodes.
type kvCluster struct {
	*Cluster
	kv, cfgtool string
}

func newKVCluster(t *testing.T, o Options, durable string) kvCluster {
	kv := BuildGo(t, "libcorosync-go/component/example/kv")
	o.Daemon, o.TokenMS = GoDaemon(t), 500
	o.Totem = append(o.Totem, KV{Key: "token_coefficient", Value: "0"})
	o.Tail = fmt.Sprintf("service {\n\tname: kv\n\tprogram: %s\n\tdurable: %s\n}\n", kv, durable)
	c := kvCluster{New(t, o), kv, BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")}
	c.Start()
	c.WaitRing(patience)
	c.waitMembers(o.Nodes, 1)
	return c
}

// expect repeats a command until its output contains want.
func (c kvCluster) expect(id int, want string, argv ...string) {
	c.t.Helper()
	c.Eventually(patience, func() error {
		if out, err := c.Node(id).Try(argv...); !strings.Contains(out, want) || want == "" && err != nil {
			return fmt.Errorf("node %d: %v: %q (%v), want %q", id, argv[1:], out, err, want)
		}
		return nil
	})
}

// waitMembers waits until the service runs on a node, and has so many members.
func (c kvCluster) waitMembers(count, id int) {
	c.t.Helper()
	c.Eventually(patience, func() error {
		out, err := c.Node(id).Try(c.cfgtool, "--components")
		for line := range strings.Lines(out) {
			if f := strings.Fields(line); len(f) > 4 && f[0] == "kv" && f[2] == "running" && f[4] == fmt.Sprint(count) {
				return nil
			}
		}
		return fmt.Errorf("node %d: %s (%v)", id, out, err)
	})
}

// withPlugins is our daemon with the program beside it that has the services of 1.x.
func withPlugins(t *testing.T) Daemon {
	return Daemon{Name: "go", Path: harness.DaemonWithServices(t)}
}

// says waits until a program has said something.
func says(c *Cluster, p *Proc, want string) {
	c.t.Helper()
	c.Eventually(patience, func() error {
		if out := p.Output(); !strings.Contains(out, want) {
			return fmt.Errorf("want %q, it says %q", want, out)
		}
		return nil
	})
}

const (
	runnerPackage = "libcorosync-go/cmd/corosync-plugin"
	kvPackage     = "libcorosync-go/component/example/kv"
)

// serviceLab is a single node, so no peer can restore a lost state. Its daemon cannot use /proc/self/map_files.
type serviceLab struct {
	*Cluster
	node         *Node
	bin, cfgtool string
}

func (l serviceLab) pid(service string) string {
	l.t.Helper()
	for line := range strings.Lines(l.node.Exec(l.cfgtool, "--components")) {
		if f := strings.Fields(line); f[0] == service {
			return f[3]
		}
	}
	l.t.Fatalf("%s is not loaded", service)
	return ""
}
