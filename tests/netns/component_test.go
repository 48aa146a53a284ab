//go:build cluster

package netns

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// A key-value store of the documentation runs beside the daemons: its nodes have the same values, a new
// version goes on with them, a crash costs its clients an error and nothing else.
func TestComponent(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool")
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	const example = "libcorosync-go/component/example/kv"
	kv, kv2 := BuildGo(t, example), filepath.Join(t.TempDir(), "kv2")
	harness.Run(t, "cp", harness.Program(t, example, "-ldflags=-X main.version=2"), kv2)
	c := New(t, Options{Nodes: 3, Daemon: GoDaemon(t)})
	c.Start()
	c.WaitRing(patience)
	on := func(id int, want string, argv ...string) {
		t.Helper()
		out, err := c.Node(id).Try(argv...)
		if out = strings.TrimSpace(out); err != nil || !strings.Contains(out, want) {
			t.Fatalf("%s: %q %v, want %q", strings.Join(argv, " "), out, err, want)
		}
	}
	for id := 1; id <= 3; id++ {
		on(id, "done: kv", cfgtool, "--load", "kv", kv)
	}
	on(1, "", kv, "set", "colour", "blue")
	on(2, "blue", kv, "set", "colour", "red")
	on(3, "", kv, "set", "shape", "round")
	for id := 1; id <= 3; id++ {
		on(id, "colour = red\nshape = round", kv, "list")
	}

	t.Log("a new version on node 1, while a client listens")
	watcher := c.Node(1).Spawn("watcher", kv, "watch")
	for id := 1; !strings.Contains(watcher.Output(), "size = small"); id = id%3 + 1 { // until it listens
		on(id, "", kv, "set", "size", "small")
	}
	on(1, "done: kv", cfgtool, "--replace", "kv", kv2)
	on(2, "", kv, "set", "after", "replacement")
	c.Eventually(patience, func() error {
		if !strings.Contains(watcher.Output(), "after = replacement") {
			return fmt.Errorf("the client hears nothing: %s", watcher.Output())
		}
		return nil
	})
	on(1, "red", kv, "get", "colour")
	row := func(id int) []string {
		for line := range strings.Lines(c.Node(id).Exec(cfgtool, "--components")) {
			if f := strings.Fields(line); f[0] == "kv" {
				return f
			}
		}
		t.Fatal("no line for kv")
		return nil
	}
	if r := row(1); r[1] != "2" || r[2] != "running" || r[4] != "3" {
		t.Errorf("node 1 shows %v", r)
	}

	t.Log("the service crashes on node 1")
	pid := row(1)[3]
	c.Node(1).Exec("sh", "-c", "kill -9 "+pid)
	if code, ok := watcher.Wait(patience); !ok || code == 0 {
		t.Errorf("the client has ended: %v, status %d", ok, code)
	}
	on(2, "", kv, "set", "after", "crash")
	c.Eventually(patience, func() error {
		if out, err := c.Node(1).Try(kv, "get", "after"); err != nil || strings.TrimSpace(out) != "crash" {
			return fmt.Errorf("%s %w", out, err)
		}
		return nil
	})
	if r := row(1); r[7] != "1" || r[3] == pid {
		t.Errorf("node 1 shows %v", r)
	}

	t.Log("the cluster breaks")
	c.Partition([]int{1}, []int{2, 3})
	c.WaitQuorate(patience, false, 1)
	c.WaitRing(patience, 2, 3)
	if out, err := c.Node(1).Try(kv, "set", "lonely", "yes"); err == nil || !strings.Contains(out, "no quorum") {
		t.Errorf("without quorum: %s %v", out, err)
	}
	on(2, "", kv, "set", "majority", "yes")
	c.Heal()
	c.WaitRing(patience)
	c.Eventually(patience, func() error {
		if out, err := c.Node(1).Try(kv, "get", "majority"); err != nil || strings.TrimSpace(out) != "yes" {
			return fmt.Errorf("%s %w", out, err)
		}
		return nil
	})

	t.Log("the daemon is replaced: the service does not notice")
	pid = row(1)[3]
	on(1, "starting", cfgtool, "--replace")
	if r := row(1); r[3] != pid || r[2] != "running" {
		t.Errorf("node 1 shows %v, its process was %s", r, pid)
	}

	before := ringLine(c.Node(1))
	for id := 1; id <= 3; id++ {
		on(id, "done: kv", cfgtool, "--unload", "kv")
		if out, err := c.Node(id).Try(kv, "get", "colour"); err == nil || !strings.Contains(out, "is not running on this node") {
			t.Errorf("after its end: %s %v", out, err)
		}
	}
	if ringLine(c.Node(1)) != before {
		t.Error("the ring has changed")
	}
}

// The daemons may be those of corosync 3. There nobody starts the service, so it is started by hand.
func TestComponentByHand(t *testing.T) {
	t.Parallel()
	Need(t, "corosync", "corosync-quorumtool")
	kv := BuildGo(t, "libcorosync-go/component/example/kv")
	c := New(t, Options{Nodes: 3, Daemon: CDaemon(), Daemons: []Daemon{CDaemon(), GoDaemon(t)}})
	c.Start()
	c.WaitRing(patience)
	for _, n := range c.Nodes {
		n.Spawn("kv", kv)
	}
	for _, n := range c.Nodes {
		c.Eventually(patience, func() error {
			_, err := n.Try(kv, "set", n.Name, "here")
			return err
		})
	}
	for _, n := range c.Nodes {
		if out := strings.TrimSpace(n.Exec(kv, "list")); out != "n1 = here\nn2 = here\nn3 = here" {
			t.Errorf("%s: %q", n.Name, out)
		}
	}
}
