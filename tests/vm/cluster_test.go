//go:build vm

package vm

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// cluster is a set of guests that share a network and three disks.
type cluster []*guest

// bootCluster boots n new guests, which run until the test ends.
func bootCluster(t *testing.T, n int) cluster {
	t.Helper()
	requireImage(t)
	selectAccelerator(t)
	step(t, "boot")
	c := newCluster(t, n)
	c.boot(t)
	return c
}

func newCluster(t *testing.T, n int) (c cluster) {
	img, net := requireImage(t), newNetwork(t)
	dir, disks := t.TempDir(), t.TempDir()
	t.Cleanup(func() {
		for _, g := range c {
			g.cutPower()
		}
		if t.Failed() {
			c.printLogs(t)
			must(t, os.CopyFS(harness.LogDir(t), os.DirFS(dir)))
		}
	})

	shared := []string{disks + "/gfs2", disks + "/ocfs2", disks + "/sbd"} // vdb, vdc, vdd
	for _, disk := range shared {
		must(t, os.WriteFile(disk, nil, 0o600))
		must(t, os.Truncate(disk, 512<<20))
	}
	for id := 1; id <= n; id++ {
		g := &guest{id: id, image: img, network: net, sharedDisks: shared}
		g.dir, g.rootDisk = filepath.Join(dir, g.String()), filepath.Join(disks, g.String())
		must(t, os.Mkdir(g.dir, 0o755))
		harness.Run(t, "qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", img.disk, g.rootDisk)
		g.write(t, "address", g.address())
		c = append(c, g)
	}
	return c
}

func (c cluster) boot(t *testing.T) {
	t.Helper()
	for _, g := range c {
		g.powerOn(t, *accelerator)
	}
	for _, g := range c {
		g.awaitFile(t, "ready")
	}
}

func (c cluster) without(g *guest) cluster {
	return slices.DeleteFunc(slices.Clone(c), func(other *guest) bool { return other == g })
}

// run executes a script on all guests in parallel and returns their outputs.
func (c cluster) run(t *testing.T, script string) []string {
	t.Helper()
	var jobs, outputs []string
	for _, g := range c {
		jobs = append(jobs, g.start(t, script))
	}
	for i, g := range c {
		outputs = append(outputs, g.finish(t, jobs[i]))
	}
	return outputs
}

// unchanged runs a script now, and returns a check that its output is still the same on the given guests.
func (c cluster) unchanged(t *testing.T, script string) (check func(cluster)) {
	t.Helper()
	before := c.run(t, script)
	return func(subset cluster) {
		t.Helper()
		for i, got := range subset.run(t, script) {
			if want := before[slices.Index(c, subset[i])]; got != want {
				t.Fatalf("%s: the output of %q changed from\n%s\nto\n%s", subset[i], script, want, got)
			}
		}
	}
}

// stayAlive checks that no guest resets and no workload fails for the given time.
func (c cluster) stayAlive(t *testing.T, d time.Duration) {
	t.Helper()
	poll(d, func() bool {
		for _, g := range c {
			g.checkAlive(t)
		}
		return false
	})
}

func (c cluster) printLogs(t *testing.T) {
	for _, g := range c {
		for _, name := range []string{"qemu.log", "console.log", "journal.log", "errors.log"} {
			if text := harness.Tail(g.path(name), 20); text != "" {
				t.Logf("%s, end of %s:\n%s", g, name, text)
			}
		}
	}
}

// step logs the next step of a scenario with the time in UTC, which the guests' journals use too.
func step(t *testing.T, what string) {
	t.Helper()
	t.Log(time.Now().UTC().Format(time.TimeOnly), what)
}
