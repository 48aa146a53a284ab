//go:build cluster

package netns

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Daemons are replaced one after the other, again and again, while every node sends. Nobody notices: no configuration change, no
// message lost or out of order, no client disconnected.
func TestReplace(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool")
	rounds := harness.Pick(harness.Long, 4, 30)
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	for _, ring := range []struct {
		name string
		opt  Options
	}{
		{"udpu", Options{Transport: UDPU}},
		{"knet", Options{Transport: Knet, Links: 2}},
	} {
		t.Run(ring.name, func(t *testing.T) {
			ring.opt.Nodes, ring.opt.Daemon = 3, GoDaemon(t)
			c := New(t, ring.opt)
			c.Start()
			c.WaitRing(patience)
			recorders := c.RecordAll(Load{Rate: 500, Size: "64:8000"})
			c.WaitGroup(patience)
			end := len(c.Node(1).ReadLog())
			before := ringLine(c.Node(1))
			for range rounds {
				for _, n := range c.Nodes {
					out := n.Exec(cfgtool, "--replace")
					if !strings.Contains(out, "done: ") {
						t.Fatalf("%s: %s", n.Name, out)
					}
				}
			}
			if log := c.Node(1).ReadLog()[end:]; strings.Contains(log, "A new membership") {
				t.Errorf("the membership has changed:\n%s", log)
			}
			if after := ringLine(c.Node(1)); after != before {
				t.Errorf("another ring:\n%s\nbefore:\n%s", after, before)
			}
			for _, r := range recorders {
				if !r.Proc().Running() {
					t.Errorf("the client on %s has ended", r.Node.Name)
				}
			}
			c.Settle(patience)
			c.Judge(history.Options{Settled: true})
			for _, r := range recorders {
				r.Pauses(3*rounds, false)
			}
		})
	}
}

// A replacement that fails, at whatever step, leaves the old daemon serving.
func TestReplaceFails(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool")
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	successor := BuildGo(t, "tests/netns/testdata/successor")
	c := New(t, Options{Nodes: 2, Daemon: GoDaemon(t)})
	c.Start()
	c.WaitRing(patience)
	c.RecordAll(Load{Rate: 200, Size: "64:8000"})
	c.WaitGroup(patience)
	n, before := c.Node(1), ringLine(c.Node(1))
	dir := t.TempDir()
	for _, x := range []struct{ step, want string }{
		{"is missing", "no such file"},
		{"is no program", "exec format error"},
		{"exits", "the new daemon exited"},
		{"refuses", "not to its taste"},
		{"talks nonsense", "unexpected message on the control socket"},
		{"dies with the node", "the new daemon exited"},
		{"hangs with the node", "did not respond within 333"},
		{"cannot restore", "has no such thing"},
		{"hangs", "did not respond within 20s"},
	} {
		path := filepath.Join(dir, "successor-"+x.step)
		var err error
		switch x.step {
		case "is missing":
		case "is no program":
			err = os.WriteFile(path, []byte("not a program"), 0o755)
		default:
			err = os.Link(successor, path)
		}
		if err != nil {
			t.Fatal(err)
		}
		if x.step == "hangs" && !harness.Has(harness.Long) {
			continue
		}
		out, err := n.Try(cfgtool, "--replace", path)
		if ExitCode(err) != 1 || !strings.Contains(out, "failed: ") || !strings.Contains(out, x.want) {
			t.Errorf("%s: %v: %s", x.step, err, out)
		}
		if strings.HasPrefix(x.step, "hangs") && !strings.Contains(out, " sleeping") {
			t.Errorf("%s: the state of the threads is missing: %s", x.step, out)
		}
		t.Logf("%-20s %s", x.step, strings.TrimSpace(out[strings.LastIndex(out, "failed"):]))
		if !n.Running() {
			t.Fatalf("%s: the daemon has ended", x.step)
		}
		if after := ringLine(n); after != before {
			t.Errorf("%s: ring %v, before %v", x.step, after, before)
		}
	}
	if out := n.Exec(cfgtool, "--replace"); !strings.Contains(out, "done: ") {
		t.Error(out)
	}
	c.Settle(patience)
	c.Judge(history.Options{Settled: true})
}

// ringLine is the line of corosync-quorumtool that names the ring.
func ringLine(n *Node) string {
	_, rest, _ := strings.Cut(n.Exec("corosync-quorumtool", "-s"), "Ring ID:")
	line, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(line)
}
