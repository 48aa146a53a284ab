//go:build timing

package bench

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

func requireDisk(t *testing.T) {
	var fs unix.Statfs_t
	if err := unix.Statfs(diskDir, &fs); err != nil || fs.Type == unix.TMPFS_MAGIC {
		t.Skipf("skip: %s is not on a disk (%v)", diskDir, err)
	}
}

// newServiceCluster returns three stopped nodes that are configured to run the services.
func newServiceCluster(t *testing.T, build func(testing.TB, string) string, durable bool, services ...string) *netns.Cluster {
	return netns.New(t, withServices(t, netns.Options{Nodes: 3, TokenMS: -1}, build, durable, services...))
}

func withServices(t *testing.T, opt netns.Options, build func(testing.TB, string) string, durable bool, services ...string) netns.Options {
	dir := t.TempDir()
	netns.Install(t, dir, build(t, daemonPackage), build(t, pluginPackage))
	opt.Dir, opt.Daemon = diskDir, netns.Daemon{Name: "go", Path: filepath.Join(dir, "corosync")}
	for _, name := range services {
		opt.Tail += "service {\nname: " + name + "\n"
		if name == kvService {
			opt.Tail += "program: " + build(t, "libcorosync-go/component/example/kv") + "\n"
		}
		if durable {
			opt.Tail += "durable: yes\n"
		}
		opt.Tail += "}\n"
	}
	return opt
}

// awaitService waits until the service runs on exactly the given nodes.
func awaitService(c *netns.Cluster, name string, durable bool, nodes []*netns.Node) {
	c.T().Helper()
	client := netns.BuildGo(c.T(), "tests/safclient")
	for _, n := range nodes {
		c.Eventually(2*time.Minute, func() error {
			status, _ := n.Try(client, "status", name) // the output has the error
			if !strings.Contains(status, "\nstate running\n") || !strings.Contains(status, fmt.Sprintf("\nmembers %d\n", len(nodes))) ||
				strings.Contains(status, "\ndurable yes\n") != durable {
				return fmt.Errorf("%s: the status of %s is %q", n.Name, name, status)
			}
			return nil
		})
	}
}

func startServiceCluster(t *testing.T, build func(testing.TB, string) string, durable bool, services ...string) *netns.Cluster {
	c := newServiceCluster(t, build, durable, services...)
	startServices(c, durable, services...)
	return c
}

func startServices(c *netns.Cluster, durable bool, services ...string) {
	c.UpAndFormed(formTimeout)
	for _, name := range services {
		awaitService(c, name, durable, c.Nodes)
	}
}

// placement is a way to run a load: the clients are divided among the nodes.
type placement struct {
	name  string
	nodes []*netns.Node
	argv  func(*netns.Node) []string // the program, then flags and mode
}

func onNodes(name string, nodes []*netns.Node, argv ...string) placement {
	return placement{name, nodes, func(*netns.Node) []string { return argv }}
}

func runLoad(n *netns.Node, argv ...string) (result, error) {
	out, err := n.TryTimeout(loadTimeout, "", argv...)
	if err != nil {
		return nil, fmt.Errorf("%s: %v: %w: %s", n.Name, argv, err, out)
	}
	return parseResult(out)
}

// rate returns the operations per second of all clients together.
func (p placement) rate(t *testing.T, s settings, clients int) (sum float64) {
	nodes := p.nodes[:min(clients, len(p.nodes))]
	results, errs := make([]result, len(nodes)), make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		share := (clients + i) / len(nodes)
		argv := slices.Insert(slices.Clone(p.argv(n)), 1, fmt.Sprint("-clients=", share), "-time="+s.length.String(), "-prefix="+n.Name+".")
		all.Go(func() { results[i], errs[i] = runLoad(n, argv...) })
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	for _, r := range results {
		sum += r["rate"]
	}
	return sum
}

// compareRates adds a row with alternating measurements of a reference and of this tree.
func (tab *table) compareRates(t *testing.T, s settings, name string, clients int, reference, current placement, target float64) {
	var theirs, ours []float64
	for range s.reps {
		theirs, ours = append(theirs, reference.rate(t, s, clients)), append(ours, current.rate(t, s, clients))
	}
	tab.add(name, "op/s", theirs, ours, ratios(ours, theirs), target)
}

// report prints and publishes the table. A missed target fails the test only in strict mode.
func (tab *table) report(t *testing.T, s settings) {
	t.Log("\n" + tab.String())
	tab.publish(t, s)
	for _, r := range tab.missed() {
		if s.strict {
			t.Errorf("%s: ratio %.2f, want %.2f", r.name, r.ratio, r.target)
		}
	}
}

// TestReleasedServices compares in-memory checkpoints and locks with the latest release: its daemon, services and client library.
func TestReleasedServices(t *testing.T) {
	s := readSettings(t)
	oldLoad, newLoad := releasedLoad(t, release.Latest), netns.BuildGo(t, svcloadPackage)
	before := startServiceCluster(t, releasedProgram, false, checkpointService, "openais_lck")
	after := startServiceCluster(t, netns.BuildGo, false, checkpointService, "openais_lck")
	tab := table{heads: [2]string{release.Number(release.Latest), "current"}}
	for _, mode := range []string{"ckpt", "lock"} {
		for _, clients := range []int{1, 64} {
			if name := fmt.Sprintf("%s in memory, clients: %d", mode, clients); s.rows.MatchString(name) {
				tab.compareRates(t, s, name, clients, onNodes("", before.Nodes, oldLoad, mode), onNodes("", after.Nodes, newLoad, mode), 0.85)
			}
		}
	}
	tab.report(t, s)
}

func releasedProgram(t testing.TB, pkg string) string { return release.Program(t, release.Latest, pkg) }

// releasedLoad builds this tree's svcload in the module of the release.
func releasedLoad(t *testing.T, commit string) string {
	dir, err := filepath.Abs("internal/svcload")
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(dir + "/*.go") // the pattern is valid
	files = slices.DeleteFunc(files, func(f string) bool { return filepath.Base(f) == "store.go" })
	program := filepath.Join(t.TempDir(), "svcload")
	cmd := exec.Command("go", append([]string{"build", "-trimpath", "-buildvcs=false", "-o", program}, files...)...)
	cmd.Dir = release.Source(t, commit)
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return program
}
