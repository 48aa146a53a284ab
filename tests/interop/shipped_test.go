//go:build system

package interop

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// shipped writes a corosync.conf for a cluster as a program or a package does that we did not write.
type shipped struct {
	name  string
	nodes int
	links int
	write func(t *testing.T, c *netns.Cluster) string
}

// shippedKey is the key that encrypted files need; each node gets the same.
const shippedKey = "0123456789abcdef"

var shippedFiles = []shipped{
	{"debian", 1, 1, func(t *testing.T, _ *netns.Cluster) string {
		// The daemon's own directory is hidden in the node, not here.
		b, err := os.ReadFile("/etc/corosync/corosync.conf")
		if err != nil {
			t.Skipf("skip: the file of Debian's package: %v", err)
		}
		return string(b)
	}},
	{"pcs", 2, 2, func(t *testing.T, c *netns.Cluster) string {
		netns.Need(t, "pcs")
		file := filepath.Join(t.TempDir(), "corosync.conf")
		args := []string{"cluster", "setup", "lab", "--corosync_conf", file}
		for _, n := range c.Nodes {
			args = append(args, n.Name, "addr="+n.IP(0), "addr="+n.IP(1))
		}
		harness.Run(t, append([]string{"pcs"}, args...)...)
		return harness.ReadFile(t, file)
	}},
	// With two links crmsh of Debian 12 leaves out the names of the nodes, which C refuses, too.
	{"crmsh", 1, 1, func(t *testing.T, c *netns.Cluster) string {
		netns.Need(t, "crm", "python3")
		file := filepath.Join(t.TempDir(), "corosync.conf")
		script := fmt.Sprintf(`
import sys
sys.path.append("/usr/lib/python3/dist-packages")
from crmsh import corosync
corosync.conf = lambda: %q
corosync.create_configuration(ringXaddr=[%q], transport="knet")
`, file, c.Node(1).IP(0))
		// Debian's modules belong to Debian's interpreter.
		harness.Run(t, "/usr/bin/python3", "-c", script)
		return harness.ReadFile(t, file)
	}},
	// What corosync.conf(5) of 3.1 tells to write for a third node.
	{"manual", 3, 1, func(t *testing.T, c *netns.Cluster) string {
		var b strings.Builder
		b.WriteString("totem {\n    version: 2\n    cluster_name: lab\n}\nquorum {\n    provider: corosync_votequorum\n}\nnodelist {\n")
		for _, n := range c.Nodes {
			fmt.Fprintf(&b, "    node {\n        nodeid: %d\n        name: node%d\n        ring0_addr: %s\n    }\n", n.ID, n.ID, n.IP(0))
		}
		b.WriteString("}\n")
		return b.String()
	}},
}

// TestShippedConfigurations: the files that packages and cluster managers write start our daemon as they are, and all nodes
// that they name form one ring.
func TestShippedConfigurations(t *testing.T) {
	t.Parallel()
	netns.Need(t, "corosync-quorumtool")
	for _, s := range shippedFiles {
		t.Run(s.name, func(t *testing.T) {
			c := netns.New(t, netns.Options{Nodes: s.nodes, Links: s.links, Transport: netns.Knet, Daemon: netns.GoDaemon(t)})
			conf := s.write(t, c)
			for _, n := range c.Nodes {
				if err := n.WriteConf(conf); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(filepath.Join(n.Dir(), "etc/authkey"), []byte(strings.Repeat(shippedKey, 16)), 0o400); err != nil {
					t.Fatal(err)
				}
				if out, err := n.Try(n.Daemon.Path, "-t"); err != nil {
					t.Fatalf("corosync -t: %v\n%s\n%s", err, out, conf)
				} else if strings.Contains(out, "corosync.conf:") {
					t.Errorf("corosync -t warns:\n%s\n%s", out, conf)
				}
			}
			c.Start()
			c.WaitRing(20 * time.Second)
			c.WaitQuorate(20*time.Second, true)
			t.Logf("%d node(s), %d link(s):\n%s", s.nodes, s.links, c.Node(1).Exec("corosync-cfgtool", "-s"))
		})
	}
}
