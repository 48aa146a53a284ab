//go:build system

package netns

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// A program of the documentation gives out numbers on three nodes. One of them dies, or is cut off. No number is given out twice, and the
// others go on.
func TestCounter(t *testing.T) {
	t.Parallel()
	t.Run("power", func(t *testing.T) { testCounter(t, func(c *Cluster) { c.Node(1).PowerOff() }) })
	t.Run("cable", func(t *testing.T) { testCounter(t, func(c *Cluster) { c.SetLink(0, 1, false) }) })
}

func testCounter(t *testing.T, fail func(*Cluster)) {
	cfgtool, counter := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), BuildGo(t, "libcorosync-go/ckpt/example/counter")
	c := New(t, Options{Nodes: 3, Daemon: withPlugins(t)})
	c.Start()
	c.WaitRing(patience)
	var running []*Proc
	for _, n := range c.Nodes {
		n.Exec(cfgtool, "--load", "openais_ckpt")
		running = append(running, n.Spawn("counter", counter, "tickets", "1000000"))
	}
	grows := func(p *Proc) {
		t.Helper()
		before := len(p.Output())
		c.Eventually(patience, func() error {
			if len(p.Output()) == before {
				return fmt.Errorf("no more numbers behind %d bytes", before)
			}
			return nil
		})
	}
	for _, p := range running {
		grows(p)
	}
	fail(c)
	for _, p := range running[1:] {
		grows(p)
		grows(p)
		if !p.Running() {
			t.Errorf("a counter has ended: %s", p.Output())
		}
	}
	last := c.Node(2).Exec(counter, "tickets")
	by := map[string]int{strings.TrimSpace(last): 0}
	for i, p := range running {
		p.kill()
		<-p.Done()
		lines := strings.Split(p.Output(), "\n")
		for _, number := range lines[:len(lines)-1] {
			if other, twice := by[number]; twice {
				t.Fatalf("counters %d and %d both have number %s", other, i+1, number)
			}
			by[number] = i + 1
		}
	}
	t.Logf("%d numbers", len(by))
}

// TestAnsweredWrites: nobody hears node 1 any more. Its daemon still gets the token once, and hands up what it sends then. The number in
// that message must not be given out: the others do not know of it.
func TestAnsweredWrites(t *testing.T) {
	t.Parallel()
	cfgtool, counter := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), BuildGo(t, "libcorosync-go/ckpt/example/counter")
	c := New(t, Options{Nodes: 3, Daemon: withPlugins(t)})
	c.Start()
	c.WaitRing(patience)
	for _, n := range c.Nodes {
		n.Exec(cfgtool, "--load", "openais_ckpt")
	}
	names := []string{"tickets", "orders", "invoices", "seats", "parcels", "patients"}
	const rounds = 4
	for round := range rounds {
		var running []*Proc
		for _, name := range names {
			running = append(running, c.Node(1).Spawn(name, counter, name, "1000000"))
		}
		more := func() {
			t.Helper()
			for _, p := range running {
				before := len(p.Output())
				c.Eventually(patience, func() error {
					if len(p.Output()) < before+50 {
						return fmt.Errorf("few more numbers: %q", p.Output()[before:])
					}
					return nil
				})
			}
		}
		more()
		if round == rounds-1 { // what is waited for goes on with the next daemon
			for range 5 {
				c.Node(1).Exec(cfgtool, "--replace")
			}
			more()
		}
		for _, peer := range c.Nodes[1:] {
			peer.DropInbound(DropRule{From: c.Node(1).IP(0), Percent: 100})
		}
		c.WaitQuorate(patience, false, 1)
		c.WaitQuorate(patience, true, 2)
		for i, p := range running {
			next := lastNumber(c.Node(2).Exec(counter, names[i]))
			p.kill()
			<-p.Done()
			if last := lastNumber(p.Output()); last >= next {
				t.Errorf("%s: node 1 gave out %d, and then node 2 gave out %d", names[i], last, next)
			}
		}
		if round < rounds-1 {
			for _, peer := range c.Nodes[1:] {
				peer.DropInbound()
			}
			c.WaitRing(patience)
		}
	}
}

// lastNumber reads the last line that is a number. An error message may follow.
func lastNumber(output string) (last int) {
	for line := range strings.Lines(output) {
		if n, err := strconv.Atoi(strings.TrimSpace(line)); err == nil {
			last = n
		}
	}
	return last
}

// Each service is replaced by its next version while a program uses it. Nothing is lost, and nothing comes twice. Before, its clients
// were cut off.
func TestReplacedServices(t *testing.T) {
	t.Parallel()
	cfgtool, client := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), BuildGo(t, "tests/safclient")
	c := New(t, Options{Nodes: 2, Daemon: withPlugins(t)})
	c.Start()
	c.WaitRing(patience)
	services := []string{"clm", "ckpt", "evt", "lck", "msg", "tmr"}
	for _, n := range c.Nodes {
		for _, name := range services {
			n.Exec(cfgtool, "--load", "openais_"+name)
		}
	}
	n := c.Node(1)
	user := n.Spawn("use", client, "use")
	grows := func(name string) {
		t.Helper()
		before := strings.Count(user.Output(), name)
		c.Eventually(patience, func() error {
			if strings.Count(user.Output(), name) > before+1 {
				return nil
			}
			if !user.Running() {
				t.Fatalf("the program has ended: %s", user.Output())
			}
			return fmt.Errorf("%s is not used any more: %s", name, user.Output())
		})
	}
	for _, name := range services {
		grows(name)
	}
	holder := n.Spawn("holder", client, "lock", "busy")
	says(c, holder, "locked")
	blocked := n.Spawn("blocked", client, "block", "busy")
	says(c, holder, "wanted")
	for range 4 {
		for _, name := range services {
			n.Exec(cfgtool, "--replace", "openais_"+name)
			grows(name)
		}
	}
	if !holder.Running() || blocked.Output() != "" {
		t.Errorf("holder: %q, the other one: %q", holder.Output(), blocked.Output())
	}
	holder.kill()
	says(c, blocked, "locked")
}

// The SA Forum services outlive nodes. openais 1.1.4 never freed the lock of a dead node, and forgot all locks when an empty
// node with a low id came.
func TestSAForumServices(t *testing.T) {
	t.Parallel()
	cfgtool, client := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), BuildGo(t, "tests/safclient")
	c := New(t, Options{Nodes: 3, Daemon: withPlugins(t)})
	c.Start()
	c.WaitRing(patience)
	load := func(ids ...int) {
		t.Helper()
		for _, id := range ids {
			for _, name := range []string{"clm", "ckpt", "lck"} {
				if out, err := c.Node(id).Try(cfgtool, "--load", "openais_"+name); err != nil {
					t.Fatalf("node %d: %s %v", id, out, err)
				}
			}
		}
	}
	load(1, 2, 3)
	reads := func(id int, want string) {
		t.Helper()
		if out, err := c.Node(id).Try(client, "read", "counter"); err != nil || strings.TrimSpace(out) != want {
			t.Errorf("node %d reads %q %v, want %q", id, out, err, want)
		}
	}
	watcher := c.Node(3).Spawn("watch", client, "watch")
	says(c, watcher, "view 1= 2= 3=\n")
	first := c.Node(1).Spawn("lock", client, "lock", "leader")
	says(c, first, "locked")
	second := c.Node(2).Spawn("lock", client, "lock", "leader")
	says(c, first, "wanted") // it is in the way
	c.Node(1).Exec(client, "write", "counter", "one")
	reads(2, "one")
	if out := c.Node(2).Exec(BuildGo(t, "libcorosync-go/cmd/corosync-status")); !regexp.MustCompile(`leader +n1 +n2\n`).MatchString(out) ||
		!regexp.MustCompile(`counter +0 +1 +3\n`).MatchString(out) {
		t.Errorf("who has the lock, and what is in the checkpoint?\n%s", out)
	}

	t.Log("node 1 dies with its lock")
	c.Node(1).PowerOff()
	says(c, second, "locked")
	says(c, watcher, "view 1- 2= 3=\n")
	reads(3, "one")
	c.Node(3).Exec(client, "write", "counter", "two")

	t.Log("it comes back, empty and with the lowest id")
	c.Node(1).Start()
	c.WaitRing(patience)
	load(1)
	says(c, watcher, "view 1+ 2= 3=\n")
	reads(1, "two")
	third := c.Node(1).Spawn("lock again", client, "lock", "leader")
	says(c, second, "wanted")
	if strings.Contains(third.Output(), "locked") {
		t.Error("two have the lock")
	}

	t.Log("node 2 is cut off with its lock, and with a program that counts")
	counter := c.Node(2).Spawn("count", client, "count", "visitors")
	visitors := func(id int) (n int) {
		t.Helper()
		out, err := c.Node(id).Try(client, "read", "visitors")
		if _, scan := fmt.Sscan(out, &n); err != nil || scan != nil && out != "\n" {
			t.Fatalf("node %d: %q %v", id, out, err)
		}
		return n
	}
	grows := func(id, from int) {
		t.Helper()
		c.Eventually(patience, func() error {
			if n := visitors(id); n <= from {
				return fmt.Errorf("%d visitors, still", n)
			}
			return nil
		})
	}
	grows(3, 0)
	c.Partition([]int{2}, []int{1, 3})
	c.WaitQuorate(patience, false, 2)
	says(c, third, "locked")
	if out, err := c.Node(2).Try(client, "write", "counter", "lonely"); err == nil || !strings.Contains(out, "no quorum") {
		t.Errorf("without quorum: %s %v", out, err)
	}
	c.Node(3).Exec(client, "write", "counter", "three")
	before := visitors(3)
	if again := visitors(1); again != before {
		t.Errorf("%d visitors, then %d without quorum", before, again)
	}
	c.Heal()
	c.WaitRing(patience)
	says(c, second, "the lock is lost")
	grows(3, before) // the checkpoint is still open on node 2
	if !counter.Running() {
		t.Errorf("it counts no more: %s", counter.Output())
	}
	c.Eventually(patience, func() error {
		if out, err := c.Node(2).Try(client, "read", "counter"); err != nil || strings.TrimSpace(out) != "three" {
			return fmt.Errorf("%s %w", out, err)
		}
		return nil
	})
}
