//go:build system

package netns

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/seed"
)

// chaosHeal bounds what follows the last fault: one ring, one group, all that was sent delivered.
const chaosHeal = 60 * time.Second

// chaosRings are the rings that seeds choose from: g is a daemon of ours, c the distribution's.
var chaosRings = []string{"ggg", "gcg", "cgc", "ggggg", "cgg", "gcc", "gcgcg", "ggc", "ccg", "cggc", "ggg", "ccc"}

var chaosChoices = []faults.Choice{
	{Kind: fault.Kill, Weight: 4, Min: 50 * time.Millisecond, Max: 5 * time.Second},
	{Kind: fault.Leave, Weight: 2, Min: 50 * time.Millisecond, Max: 4 * time.Second},
	{Kind: fault.Pause, Weight: 4, Min: 100 * time.Millisecond, Max: 5 * time.Second},
	{Kind: fault.PowerOff, Weight: 2, Min: 200 * time.Millisecond, Max: 5 * time.Second},
	{Kind: fault.Partition, Weight: 4, Min: 200 * time.Millisecond, Max: 8 * time.Second},
	{Kind: fault.Isolate, Weight: 2, Min: 200 * time.Millisecond, Max: 7 * time.Second},
	{Kind: fault.Cut, Weight: 1, Min: 200 * time.Millisecond, Max: 7 * time.Second},
	{Kind: fault.InterfaceDown, Weight: 3, Min: 100 * time.Millisecond, Max: 5 * time.Second},
	{Kind: fault.Disconnect, Weight: 2, Min: 100 * time.Millisecond, Max: 5 * time.Second},
	{Kind: fault.Narrow, Weight: 2, Min: 500 * time.Millisecond, Max: 7 * time.Second},
	{Kind: fault.DiskFull, Weight: 2, Min: 1000 * time.Millisecond, Max: 8 * time.Second},
	{Kind: fault.SharedMemoryFull, Weight: 2, Min: 1000 * time.Millisecond, Max: 8 * time.Second},
	{Kind: fault.KillClients, Weight: 3, Min: 50 * time.Millisecond, Max: 2 * time.Second},
	{Kind: fault.PauseClients, Weight: 2, Min: 500 * time.Millisecond, Max: 7 * time.Second},
	{Kind: fault.CrashLoop, Weight: 2},
	{Kind: fault.Reload, Weight: 1},
}

// TestChaos injects random faults into rings of our daemons, the distribution's, and both, with clients under load on every
// node, and checks what the clients recorded. One seed decides the ring, the transport, the load and the faults, but not the
// timing. DURATION is the total time of faults, a minute for each ring; the long tier draws its seeds.
func TestChaos(t *testing.T) {
	t.Parallel()
	total := harness.Duration(t, harness.Pick(harness.Long, 40*time.Second, 20*time.Minute))
	episode := min(total, harness.Pick(harness.Long, 20*time.Second, time.Minute))
	seed.Each(t, harness.Pick(harness.Long, 1, rand.Uint64N(1e9)), uint64(total/episode), func(t *testing.T, seed uint64) {
		t.Parallel()
		newChaos(t, seed).run(episode)
	})
}

// chaos is one ring under a sequence of faults.
type chaos struct {
	*Cluster
	t       *testing.T
	faults  faults.Sequence
	loads   []Load            // of each node
	known   map[string]int    // C daemons that ended in a way of theirs
	clients map[int]*Recorder // the one of each node
	leaving []*Recorder
	starved map[*Proc]bool // daemons that exited while a file system was full
}

func newChaos(t *testing.T, seed uint64) *chaos {
	r, ring := rand.New(rand.NewPCG(seed, 0)), chaosRings[seed%uint64(len(chaosRings))]
	opt := Options{Nodes: len(ring), Daemons: ringOf(t, ring), Transport: []string{UDP, UDPU, UDPU, Knet, Knet, Knet, UDPU}[seed%7]}
	if opt.Transport == Knet {
		if opt.Links = 1 + r.IntN(2); r.IntN(3) > 0 {
			opt.Totem = encrypt("aes256", "sha256", oldKey)
		}
	}
	opt.Logging = []KV{{Key: "to_stderr", Value: "yes"}} // a file that the faults do not fill
	opt.Totem = append(opt.Totem, KV{Key: "token_coefficient", Value: "0"})
	t.Logf("%s over %s", ring, opt.Transport)
	c := &chaos{Cluster: New(t, opt), t: t, clients: map[int]*Recorder{}, known: map[string]int{}, starved: map[*Proc]bool{}}
	c.faults = faults.Sequence{Seed: seed, Nodes: opt.Nodes, Choices: chaosChoices, Start: c.inject,
		Gap: func(r *rand.Rand) time.Duration { return time.Duration(r.ExpFloat64() * float64(time.Second)) }}
	t.Cleanup(c.keepLogs)
	for _, n := range c.Nodes {
		c.loads = append(c.loads, Load{Rate: 50 + r.IntN(250), Window: 4 + r.IntN(40), Again: true,
			Size: []string{"64", "64:300", "64:4000", "1300:1500", "64:60000"}[r.IntN(5)]})
		n.LimitShm("64m")
		n.Exec("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", "/var/lib/corosync")
		n.Exec("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", "/var/log/corosync")
	}
	return c
}

// keepLogs brings the logs out of the node's own file system before it ends.
func (c *chaos) keepLogs() {
	if !c.t.Failed() {
		return
	}
	for _, n := range c.Nodes {
		if text, err := n.Try("cat", "/var/log/corosync/corosync.log"); err == nil {
			_ = os.WriteFile(filepath.Join(n.dir, "log/corosync/corosync.log"), []byte(text), 0o644) // only for the reader of the failure
		}
	}
}

func (c *chaos) run(d time.Duration) {
	for _, n := range c.Nodes {
		n.Start()
	}
	c.whole()
	for _, n := range c.Nodes {
		c.connect(n)
		n.Watch()
	}
	c.WaitGroup(formTimeout)
	for begin := time.Now(); time.Since(begin) < d; time.Sleep(10 * time.Millisecond) {
		c.supervise()
		c.faults.Step(time.Since(begin))
	}
	c.Eventually(chaosHeal, c.faults.RepairAll)
	over := time.Now()
	c.logf("the faults are over")
	c.whole()
	healed := time.Since(over)
	for _, r := range c.leaving {
		if _, ok := r.proc.Wait(chaosHeal); !ok {
			c.t.Fatalf("%s: a client that leaves does not end", r.Node.Name)
		}
	}
	c.WaitGroup(chaosHeal)
	c.Settle(chaosHeal)
	delivered := c.JudgeBut(history.Options{Settled: true}, c.excused)
	told := c.JudgeWatchers(chaosHeal)
	c.t.Logf("%d deliveries, %d decisions and node lists, one ring after %.1f s; faults: %v; known exits of C daemons: %v",
		delivered, told, healed.Seconds(), c.faults.Counts, c.known)
}

// whole waits for the ring of all.
func (c *chaos) whole() {
	c.t.Helper()
	c.Eventually(chaosHeal, func() error {
		c.supervise()
		ring := ""
		for _, n := range c.Nodes {
			st, err := n.Status()
			switch {
			case err != nil:
				return err
			case len(st.Members) != len(c.Nodes) || ring != "" && ring != st.RingID:
				return fmt.Errorf("%s sees members %v in ring %s", n.Name, st.Members, st.RingID)
			}
			ring = st.RingID
		}
		return nil
	})
}

// supervise fails the test when a daemon has ended that nobody has ended.
func (c *chaos) supervise() {
	c.t.Helper()
	for _, n := range c.Nodes {
		if n.Running() || !c.faults.Healthy(n.ID) {
			continue
		}
		code, _ := n.proc.Wait(time.Second)
		if name := knownEnd(n, code); name != "" {
			c.logf("%s: daemon has ended (%d): %s", n.Name, code, name)
			c.known[name]++
			n.restart()
			continue
		}
		if c.starved[n.proc] = c.starved[n.proc] || c.isFull(n); c.starved[n.proc] {
			if !c.isFull(n) {
				n.restart()
			}
			continue
		}
		c.t.Fatalf("%s: daemon has ended (%d): %s", n.Name, code, tail(n.proc.Log, 5))
	}
}

// connect starts the client of a node.
func (c *chaos) connect(n *Node) { c.clients[n.ID] = n.Record(c.loads[n.ID-1]) }

// isFull reports whether a file system of the node is full. A daemon may then refuse to run.
func (c *chaos) isFull(n *Node) bool {
	return !c.faults.Free(fault.Fault{Kind: fault.DiskFull, Node: n.ID}) || !c.faults.Free(fault.Fault{Kind: fault.SharedMemoryFull, Node: n.ID})
}

// inject adds the faults of clients and file systems to those of the cluster.
func (c *chaos) inject(f fault.Fault, r *rand.Rand) faults.Repair {
	n, client := c.Node(f.Node), c.clients[f.Node]
	switch f.Kind {
	case fault.Leave:
		if !n.Running() {
			return nil
		}
		daemon, full, repair := n.proc, c.isFull(n), c.Inject(f)
		return func() bool {
			if !repair() {
				return false
			}
			// The signal may have come before the daemon was ready for it.
			if code, _ := daemon.Wait(chaosHeal); code != 0 && code != -int(unix.SIGTERM) && !full {
				c.t.Fatalf("%s: daemon exited with %d on SIGTERM", n.Name, code)
			}
			return true
		}
	case fault.CrashLoop:
		steps, next := 2*(3+r.IntN(5)), time.Now()
		return func() bool {
			if time.Now().After(next) {
				[]func(){n.Kill, n.restart}[steps%2]()
				next = time.Now().Add(time.Duration(20+r.IntN([]int{200, 1500}[steps%2])) * time.Millisecond)
				steps--
			}
			return steps == 0
		}
	case fault.PowerOff:
		repair := c.Inject(f)
		return atOnce(func() { repair(); c.connect(n); n.Watch() })
	case fault.DiskFull:
		return c.fill(n, "/var/lib/corosync/filler", "/var/log/corosync/filler")
	case fault.SharedMemoryFull:
		return c.fill(n, "/dev/shm/filler")
	case fault.KillClients:
		if m := client.scan(); n.Daemon.Name == CDaemon().Name && (m.end || m.view == "") {
			return nil // the C daemon can keep a client in its group for ever that exits while it joins
		}
		if r.IntN(2) == 0 {
			c.logf("%s: client leaves", n.Name)
			client.proc.Signal(unix.SIGTERM)
			c.leaving = append(c.leaving, client)
		} else {
			c.logf("%s: client is killed", n.Name)
			client.Crash()
		}
		return atOnce(func() { c.connect(n) })
	case fault.PauseClients:
		c.logf("%s: client pauses", n.Name)
		client.proc.Stop()
		return atOnce(client.proc.Continue)
	}
	return c.Inject(f)
}

func (c *chaos) fill(n *Node, files ...string) faults.Repair {
	for _, file := range files {
		n.Exec("sh", "-c", "! cat /dev/zero >"+file)
	}
	return atOnce(func() {
		n.Exec(append([]string{"rm", "-f"}, files...)...)
		c.starved[n.proc] = !n.Running()
	})
}
