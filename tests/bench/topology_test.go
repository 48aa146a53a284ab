//go:build timing

package bench

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/netns"
)

// topology is a cluster on a network with delay. Nodes 1 and 3, which have the clients, are always at one site.
type topology struct {
	name   string
	nodes  int
	faults []fault.Fault
}

const localDelay = 50 * time.Microsecond

func everywhere(d time.Duration) fault.Fault { return fault.Fault{Kind: fault.Delay, Delay: d} }

func sites(d time.Duration, groups ...[]int) []fault.Fault {
	return []fault.Fault{everywhere(localDelay), {Kind: fault.Delay, Groups: groups, Delay: d - localDelay}}
}

var (
	threeNodes   = topology{"3 nodes", 3, []fault.Fault{everywhere(time.Millisecond)}}
	eightNodes   = topology{"8 nodes", 8, threeNodes.faults}
	sixteenNodes = topology{"16 nodes", 16, threeNodes.faults}
	twoSites     = topology{"two sites", 8, sites(5*time.Millisecond, []int{1, 3, 5, 7}, []int{2, 4, 6, 8})}
	remoteNode   = topology{"remote node", 5, sites(20*time.Millisecond, []int{1, 2, 3, 4}, []int{5})}
	lossyLinks   = topology{"1 % loss", 3, []fault.Fault{everywhere(500 * time.Microsecond), {Kind: fault.Loss, Percent: 1}}}
)

// delaySettings has fewer repetitions by default, because the network dominates the results.
func delaySettings(t testing.TB) settings {
	t.Helper()
	s := messagingSettings(t)
	s.reps = cmp.Or(*repsFlag, 3)
	return s
}

func (top topology) options(s settings, d netns.Daemon) netns.Options {
	return network{links: 1, encrypted: true, defaultToken: true}.options(s, top.nodes, d)
}

// start forms a ring. The delay applies from the beginning, because the daemon may measure it then.
func (top topology) start(t *testing.T, opt netns.Options) *netns.Cluster {
	c := netns.New(t, opt)
	c.Shape(1, slices.DeleteFunc(slices.Clone(top.faults), func(f fault.Fault) bool { return f.Kind == fault.Loss })...)
	c.UpAndFormed(4 * formTimeout)
	if opt.Daemon.Name == netns.CDaemon().Name {
		// Until libknet has discovered the path MTU, it sends small frames.
		for _, n := range c.Nodes {
			n.WaitLog(`Global data MTU changed to: 1\d\d\d`, 0, 4*formTimeout)
		}
	}
	c.Shape(1, top.faults...)
	t.Cleanup(func() {
		if lost := c.Overruns(); lost > 0 {
			t.Errorf("the measurement is invalid: the network emulator was overloaded and lost %d frames", lost)
		}
	})
	return c
}

// beside starts a cluster of the reference, and one of this tree.
func (top topology) beside(t *testing.T, s settings, reference netns.Daemon) pair {
	current := netns.GoDaemon(t)
	return pair{top.start(t, top.options(s, reference)), top.start(t, top.options(s, current))}
}

// measurement adds rows that begin with the name, which includes the topology.
type measurement struct {
	name string
	run  func(t *testing.T, p pair, name string)
}

// on runs the measurements that the row filter selects. It starts the clusters only if there are any.
func (tab *table) on(t *testing.T, s settings, top topology, start func(*testing.T) pair, list ...measurement) {
	list = slices.DeleteFunc(slices.Clone(list), func(m measurement) bool { return !s.rows.MatchString(top.name + ", " + m.name) })
	if len(list) == 0 {
		return
	}
	tab.subtest(t, top.name, func(t *testing.T) {
		p := start(t)
		for _, m := range list {
			m.run(t, p, top.name+", "+m.name)
		}
	})
}
