//go:build linux

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/history"
)

// chaosEpisode is how long faults go on in one ring before it must become whole.
const chaosEpisode = time.Minute

// chaosHeal bounds what follows the last fault: one ring, one group, all that was sent delivered.
const chaosHeal = 60 * time.Second

// TestChaos lets faults of all kinds loose on rings of our daemons, the distribution's, and both, with clients under load on
// every node, and judges what the clients recorded. One seed decides the ring, the load and the schedule of faults.
//
//	COROSYNC_CHAOS=1h         this much time of faults in all, a ring a minute; without it a short run of fixed seeds
//	COROSYNC_CHAOS_TRANSPORT=knet   rings over knet, most of them encrypted, on one link or two; without it over udpu and udp
//	COROSYNC_CHAOS_SEED=17    begin with the ring of this seed; without it, and with COROSYNC_CHAOS, with one of the clock
//
// A ring that failed is repeated by its seed. The schedule is then the same; what the machine makes of it is not.
func TestChaos(t *testing.T) {
	Need(t, "corosync-quorumtool", "corosync-cfgtool")
	first, episodes, faults := uint64(1), 2, 20*time.Second
	if s := os.Getenv("COROSYNC_CHAOS"); s != "" {
		total, err := time.ParseDuration(s)
		if err != nil || total <= 0 {
			t.Fatalf("COROSYNC_CHAOS=%q: a duration is wanted, such as 10m", s)
		}
		first, faults = uint64(time.Now().Unix()), min(chaosEpisode, total)
		episodes = int((total + faults - 1) / faults)
	} else if testing.Short() {
		t.Skip("skip: -short")
	}
	if s := os.Getenv("COROSYNC_CHAOS_SEED"); s != "" {
		var err error
		if first, err = strconv.ParseUint(s, 10, 64); err != nil {
			t.Fatalf("COROSYNC_CHAOS_SEED=%q: a number is wanted", s)
		}
	}
	t.Logf("COROSYNC_CHAOS_SEED=%d, %d rings, %v of faults in each", first, episodes, faults)
	for i := range episodes {
		plan := newChaosPlan(first+uint64(i), faults)
		t.Run(fmt.Sprintf("%d_%s", plan.seed, plan.ring), func(t *testing.T) {
			t.Parallel()
			newChaos(t, plan).run()
		})
	}
}

// TestChaosPlan: a seed gives one plan, and all kinds of fault occur.
func TestChaosPlan(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(50) {
		a, b := newChaosPlan(seed, chaosEpisode), newChaosPlan(seed, chaosEpisode)
		if fmt.Sprint(a) != fmt.Sprint(b) {
			t.Fatalf("seed %d gives two plans", seed)
		}
		for _, f := range a.faults {
			seen[f.kind] = true
			if f.at+f.lasts >= chaosEpisode {
				t.Errorf("seed %d: %v does not end in time", seed, f)
			}
		}
	}
	for _, k := range chaosKinds {
		if !seen[k.kind] {
			t.Errorf("no plan has %s", k.kind)
		}
	}
}

// chaos is one ring under a plan.
type chaos struct {
	*Cluster
	t       *testing.T
	plan    chaosPlan
	down    map[int]bool // a fault has ended the daemon of this node
	starved map[int]bool // it ended by itself, for want of room
	// A node without room may not be able to run a daemon, which then says so and ends.
	diskFull, shmFull map[int]bool
	died              int               // daemons that ended for this reason
	known             map[string]int    // C daemons that ended in a way of theirs
	clients           map[int]*Recorder // the one of each node
	leaving           []*Recorder
}

func newChaos(t *testing.T, plan chaosPlan) *chaos {
	opt := plan.opt
	for _, k := range plan.ring {
		if k == 'c' {
			opt.Daemons = append(opt.Daemons, CDaemon())
		} else {
			opt.Daemons = append(opt.Daemons, GoDaemon(t))
		}
	}
	c := &chaos{Cluster: New(t, opt), t: t, plan: plan, down: map[int]bool{}, starved: map[int]bool{},
		diskFull: map[int]bool{}, shmFull: map[int]bool{}, clients: map[int]*Recorder{}, known: map[string]int{}}
	t.Cleanup(c.keepLogs)
	for _, n := range c.Nodes {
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

// action is one step of the schedule.
type action struct {
	at time.Duration
	do func()
}

func (c *chaos) run() {
	for _, n := range c.Nodes {
		n.Start()
	}
	c.whole()
	for _, n := range c.Nodes {
		c.connect(n)
		n.Watch()
	}
	c.WaitGroup(formTimeout)
	var schedule []action
	for _, f := range c.plan.faults {
		schedule = append(schedule, c.actions(f)...)
	}
	slices.SortStableFunc(schedule, func(a, b action) int { return int(a.at - b.at) })
	begin := time.Now()
	for _, a := range schedule {
		time.Sleep(time.Until(begin.Add(a.at)))
		c.supervise()
		a.do()
	}
	over := time.Now()
	c.logf("the faults are over")
	c.supervise()
	for _, n := range c.Nodes {
		c.up(n)
	}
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
	c.t.Logf("chaos: seed %d, %s over %s: %d deliveries, %d decisions and node lists, whole after %.1f s; %s; %d daemons ended for want of room; of their own accord %v",
		c.plan.seed, c.plan.ring, c.plan.opt.Transport, delivered, told, healed.Seconds(), c.plan.counts(), c.died, c.known)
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
		if c.down[n.ID] || n.Running() {
			continue
		}
		code, _ := n.proc.Wait(time.Second)
		if name := knownEnd(n, code); name != "" {
			c.logf("%s: daemon has ended (%d): %s", n.Name, code, name)
			c.known[name]++
			c.up(n)
			continue
		}
		if c.diskFull[n.ID] || c.shmFull[n.ID] {
			c.logf("%s: daemon has ended (%d) for want of room: %s", n.Name, code, tail(n.proc.Log, 2))
			c.died++
			c.down[n.ID], c.starved[n.ID] = true, true
			continue
		}
		c.t.Fatalf("%s: daemon has ended (%d): %s", n.Name, code, tail(n.proc.Log, 5))
	}
}

// up starts a daemon that has been ended, unless it runs again already.
func (c *chaos) up(n *Node) {
	if !n.Running() {
		if n.Daemon.Name != "go" {
			// It leaves the memory of its clients' connections behind, some 14 MB each time, and never removes it; ours does.
			c.try(n, "sh", "-c", "rm -rf /dev/shm/qb-*")
		}
		n.Start()
	}
	c.down[n.ID], c.starved[n.ID] = false, false
}

func (c *chaos) kill(n *Node) {
	c.down[n.ID] = true
	n.Kill()
}

// connect starts the client of a node.
func (c *chaos) connect(n *Node) { c.clients[n.ID] = n.Record(c.plan.loads[n.ID-1]) }

// try runs a command that may fail, such as one that fills a file system.
func (c *chaos) try(n *Node, argv ...string) {
	c.logf("%s: %v", n.Name, argv)
	_, _ = n.Try(argv...)
}

// actions are the steps of a fault.
func (c *chaos) actions(f chaosFault) []action {
	var n *Node
	if f.node > 0 {
		n = c.Node(f.node)
	}
	from := func(do func()) action { return action{f.at, do} }
	to := func(do func()) action { return action{f.at + f.lasts, do} }
	switch f.kind {
	case "kill":
		return []action{from(func() { c.kill(n) }), to(func() { c.up(n) })}
	case "stop":
		return []action{from(func() {
			c.logf("%s: SIGTERM", n.Name)
			c.down[n.ID] = true
			n.proc.Signal(unix.SIGTERM)
		}), to(func() {
			// The signal may have come before the daemon was ready for it.
			if code, ok := n.proc.Wait(chaosHeal); !ok || code != 0 && code != -int(unix.SIGTERM) && !c.starved[n.ID] {
				c.t.Fatalf("%s: daemon ended on SIGTERM: %v, with %d", n.Name, ok, code)
			}
			c.up(n)
		})}
	case "pause":
		return []action{from(n.Pause), to(n.Resume)}
	case "restart-storm":
		var out []action
		at := f.at
		for i, g := range f.gaps {
			if i%2 == 0 {
				out = append(out, action{at, func() { c.kill(n) }})
			} else {
				out = append(out, action{at, func() { c.up(n) }})
			}
			at += g
		}
		return out
	case "power":
		return []action{from(func() {
			c.down[n.ID] = true
			for _, r := range c.recs {
				r.crashed = r.crashed || r.Node == n && r.proc.Running()
			}
			n.PowerOff()
		}), to(func() { c.up(n); c.connect(n); n.Watch() })}
	case "partition":
		return []action{from(func() { c.Partition(f.groups...) }), to(c.Heal)}
	case "one-way":
		each := func(do func(sender, receiver *Node)) func() {
			return func() {
				for _, p := range f.paths {
					do(c.Node(p[0]), c.Node(p[1]))
				}
			}
		}
		return []action{from(each((*Node).misdirect)), to(each((*Node).endMisdirect))}
	case "interface":
		return []action{from(func() { n.interfaceDown("eth0") }), to(func() {
			n.interfaceUp("eth0")
			n.configured("multicast route", n.RouteMulticast(n.Link("eth0")))
		})}
	case "cable":
		return []action{from(func() { c.SetLink(0, n.ID, false) }), to(func() { c.SetLink(0, n.ID, true) })}
	case "narrow":
		return []action{
			from(func() { n.configured("limit the rate", n.Netlink().QdiscReplace(n.narrowQdisc())) }),
			to(func() { n.configured("remove the rate limit", n.Netlink().QdiscDel(n.narrowQdisc())) }),
		}
	case "full-disk":
		return []action{from(func() {
			c.diskFull[n.ID] = true
			c.try(n, "sh", "-c", "for d in lib log; do cat /dev/zero > /var/$d/corosync/filler; done")
		}), to(func() {
			n.Exec("rm", "-f", "/var/lib/corosync/filler", "/var/log/corosync/filler")
			c.room(n, c.diskFull)
		})}
	case "full-shm":
		return []action{from(func() {
			c.shmFull[n.ID] = true
			c.try(n, "sh", "-c", "cat /dev/zero > /dev/shm/filler")
		}), to(func() { n.Exec("rm", "-f", "/dev/shm/filler"); c.room(n, c.shmFull) })}
	case "client":
		return []action{from(func() {
			r := c.clients[n.ID]
			if f.orderly {
				c.logf("%s: client leaves", n.Name)
				r.proc.Signal(unix.SIGTERM)
				c.leaving = append(c.leaving, r)
			} else {
				c.logf("%s: client is killed", n.Name)
				r.Crash()
			}
		}), to(func() { c.connect(n) })}
	case "slow-client":
		return []action{
			from(func() { c.logf("%s: client pauses", n.Name); c.clients[n.ID].proc.Stop() }),
			to(func() { c.clients[n.ID].proc.Continue() }),
		}
	case "reload":
		return []action{from(func() { n.Spawn("reload", "corosync-cfgtool", "-R") })}
	}
	panic("no such fault: " + f.kind)
}

// room ends the want of it, and starts the daemon if that was why it ended.
func (c *chaos) room(n *Node, want map[int]bool) {
	c.supervise()
	want[n.ID] = false
	if c.starved[n.ID] {
		c.up(n)
	}
}
