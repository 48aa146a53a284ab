//go:build system || timing

package netns

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// doubledMax is how long two nodes of different rings may both say that they are quorate, with a token timeout of a second.
const doubledMax = time.Second

// askEvery is the interval in milliseconds at which each node is asked whether it is quorate.
const askEvery = "150"

// Four nodes, and some of them do not hear each other. The switch is whole, so that no node sees its carrier go:
//
//	pair:     n1 -x- n2    both ways; all others hear everybody
//	one way:  n1 -x> n2    n2 does not hear n1
//	mute:     n1 -x> all   nobody hears n1
//	deaf:     n1 <x- all   n1 hears nobody
//	chain:    n1 - n2 - n3 - n4
//	star:     n2, n3 and n4 hear n1 only
//
// No two nodes of different rings may say for long that they are quorate. The rings settle: on a quiet machine there are at
// most three new ones, and none in the second half. When the network is whole again there is soon one ring. The C daemon, alone and
// with three of ours, is measured beside, not judged: -tags timing runs all, for a minute each.
func TestPartialNetworks(t *testing.T) {
	last := harness.Pick(harness.Timing, 14*time.Second, time.Minute)
	if harness.Has(harness.Timing) {
		harness.Admit(t) // the cases run side by side; tests that wait for the only share must not take their slots
	} else {
		t.Parallel()
	}
	for _, fault := range []struct {
		name string
		long bool
		cuts [][2]int // from, to
	}{
		{"pair", false, [][2]int{{1, 2}, {2, 1}}},
		{"one way", true, [][2]int{{1, 2}}},
		{"mute", false, [][2]int{{1, 2}, {1, 3}, {1, 4}}},
		{"deaf", false, [][2]int{{2, 1}, {3, 1}, {4, 1}}},
		{"chain", true, [][2]int{{1, 3}, {3, 1}, {1, 4}, {4, 1}, {2, 4}, {4, 2}}},
		{"star", true, [][2]int{{2, 3}, {3, 2}, {2, 4}, {4, 2}, {3, 4}, {4, 3}}},
	} {
		for _, daemons := range []string{"gggg", "cccc", "gggc"} {
			t.Run(fault.name+"/"+daemons, func(t *testing.T) {
				if fault.long || daemons != "gggg" {
					harness.Require(t, harness.Timing)
				}
				Need(t, "corosync-quorumtool")
				t.Parallel()
				partialNetwork(t, daemons, fault.name, fault.cuts, last)
			})
		}
	}
}

func partialNetwork(t *testing.T, daemons, name string, cuts [][2]int, last time.Duration) {
	opt := Options{Nodes: 4}
	for _, d := range daemons {
		if d == 'c' {
			opt.Daemons = append(opt.Daemons, CDaemon())
		} else {
			opt.Daemons = append(opt.Daemons, GoDaemon(t))
		}
	}
	if name == "pair" { // load can change the token's route, and a ring survives the fault of two nodes that are not neighbours on it
		opt.Totem = []KV{{Key: "token_shortcuts", Value: "off"}}
	}
	c := New(t, opt)
	c.UpAndFormed(formTimeout)
	for _, n := range c.Nodes {
		n.Ask(askEvery)
	}
	rings := func() (n []int) {
		for _, node := range c.Nodes {
			n = append(n, strings.Count(node.ReadLog(), "A new membership ("))
		}
		return n
	}
	first := rings()
	for _, cut := range cuts {
		c.Silence(cut[0], cut[1])
	}
	time.Sleep(last / 2)
	half := rings()
	judged, said := !strings.Contains(daemons, "c"), ""
	if judged { // the C daemon does not respond while its ring keeps changing
		said = c.Node(4).Exec("corosync-cmapctl")
	}
	time.Sleep(last / 2)
	end := rings()
	all, longest := history.Doubled(c.watched())
	most, late := 0, 0
	for i := range end {
		most, late = max(most, end[i]-first[i]), max(late, end[i]-half[i])
	}
	for _, cut := range cuts {
		c.Node(cut[0]).endMisdirect(c.Node(cut[1]))
	}
	healed := time.Now()
	c.WaitRing(formTimeout)
	// The logs have the time: on shared CPUs, querying all nodes takes longer than the merge.
	var merged time.Time
	c.Eventually(formTimeout, func() (err error) {
		merged, err = LastSynced(c.Nodes)
		return err
	})
	whole := merged.Sub(healed)
	c.WaitQuorate(formTimeout, true)
	c.logf("%s, %s: %d new rings on a node in %v, %d in the second half; two quorums for %v, at most %v at a time; whole after %v",
		name, daemons, most, last, late, all.Round(time.Millisecond), longest.Round(time.Millisecond), whole.Round(time.Millisecond))
	if !judged {
		return
	}
	if longest > doubledMax {
		t.Errorf("two nodes of different rings both say for %v that they are quorate", longest)
	}
	harness.Target(t, "new rings", most, 3)
	harness.Target(t, "new rings in the second half", late, 0)
	harness.Target(t, "time to merge", whole, 2*time.Second)
	if name == "pair" && !strings.Contains(said, "node 1 receives no traffic from node 2") {
		t.Errorf("the map does not name the pair:\n%s", said)
	}
}

// Ask starts a program on the node that asks at an interval, in milliseconds, whether it is quorate.
func (n *Node) Ask(interval string) *Watcher {
	n.c.t.Helper()
	return n.watch("-p", interval)
}

// watched is what the watchers have written down until now.
func (c *Cluster) watched() (all []*history.Watch) {
	c.t.Helper()
	for _, w := range c.watchers {
		f, err := os.Open(w.Path)
		if err != nil {
			c.t.Fatal(err)
		}
		ws, err := history.ParseWatch(filepath.Base(w.Path), f)
		f.Close()
		if err != nil {
			c.t.Fatal(err)
		}
		all = append(all, ws...)
	}
	return all
}
