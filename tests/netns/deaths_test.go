//go:build timing

package netns

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// How long the others need to go on without a node whose power is cut, with default timeouts.
// silence_timeout is the administrator's word that a host does not stand still.
func TestPowerCut(t *testing.T) {
	harness.Admit(t)
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(table, "NODES\tDAEMONS\tsilence_timeout\tOUT AFTER")
	for _, nodes := range []int{3, 8} {
		took := map[string]time.Duration{}
		for _, row := range []struct{ name, mix, silence string }{
			{"all C", strings.Repeat("c", nodes), ""},
			{"one of ours", strings.Repeat("c", nodes-1) + "g", ""},
			{"one of ours", strings.Repeat("c", nodes-1) + "g", "1500"},
			{"all ours", strings.Repeat("g", nodes), ""},
			{"all ours", strings.Repeat("g", nodes), "1500"},
		} {
			opt := Options{Nodes: nodes, TokenMS: -1, Transport: Knet, Daemons: ringOf(t, row.mix)}
			if row.silence != "" {
				opt.Totem = []KV{{Key: "silence_timeout", Value: row.silence}}
			}
			c := New(t, opt)
			c.UpAndFormed(patience)
			var rest []int
			for id := 2; id <= nodes; id++ {
				rest = append(rest, id)
			}
			begin := time.Now()
			c.SetLink(0, 1, false) // for the others it is the same: nothing comes any more, and no answer to what they send
			c.WaitRing(patience, rest...)
			d := time.Since(begin).Round(10 * time.Millisecond)
			took[row.name+row.silence] = d
			fmt.Fprintf(table, "%d\t%s\t%s\t%v\n", nodes, row.name, row.silence, d)
			for _, n := range c.Nodes {
				if n.Running() {
					n.Kill()
				}
			}
		}
		// Without the key a silent host is one that stands still, and is waited for as by C. How long that is varies by some percent.
		bound := took["all C"] + took["all C"]/10
		if took["all ours"] > bound || took["one of ours"] > bound || took["all ours1500"] > took["all ours"]/2 {
			t.Errorf("%d nodes: %v", nodes, took)
		}
	}
	table.Flush()
	t.Logf("\n%s", out.String())
}

// A host that stands still for a moment, as for a snapshot, is kept at least as long as by C. The two clusters live
// side by side.
func TestPausedHost(t *testing.T) {
	harness.Admit(t)
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(table, "STANDS STILL FOR\tC\tOURS")
	theirs, ours := sideBySide(t)
	for _, d := range []time.Duration{time.Second, 3 * time.Second, 5 * time.Second, 7 * time.Second, 10 * time.Second} {
		var kept [2]bool
		for _, c := range []*Cluster{theirs, ours} {
			c.WaitRing(patience)
		}
		before := [2]int{timesLost(theirs), timesLost(ours)}
		theirs.Node(1).Pause()
		ours.Node(1).Pause()
		time.Sleep(d)
		theirs.Node(1).Resume()
		ours.Node(1).Resume()
		time.Sleep(10 * time.Second) // token and consensus timeouts of C
		for i, c := range []*Cluster{theirs, ours} {
			c.WaitRing(patience)
			kept[i] = timesLost(c) == before[i]
		}
		word := map[bool]string{true: "kept", false: "lost"}
		fmt.Fprintf(table, "%v\t%s\t%s\n", d, word[kept[0]], word[kept[1]])
		if kept[0] && !kept[1] {
			t.Errorf("a pause of %v: C keeps the node, and we lose it", d)
		}
	}
	table.Flush()
	t.Logf("\n%s", out.String())
}

func sideBySide(t *testing.T) (theirs, ours *Cluster) {
	t.Helper()
	opt := Options{Nodes: 3, TokenMS: -1, Transport: Knet, Daemon: CDaemon()}
	theirs = New(t, opt)
	opt.Daemon = GoDaemon(t)
	ours = New(t, opt)
	for _, c := range []*Cluster{theirs, ours} {
		c.UpAndFormed(patience)
	}
	return theirs, ours
}

// Every tenth packet is lost everywhere, for ten minutes, while all nodes send.
func TestLossForLong(t *testing.T) {
	harness.Admit(t)
	const d = 10 * time.Minute
	theirs, ours := sideBySide(t)
	var before [2]int
	for i, c := range []*Cluster{theirs, ours} {
		c.RecordAll(Load{Rate: 50, Again: true})
		c.WaitGroup(patience)
		before[i] = timesLost(c)
		for _, n := range c.Nodes {
			n.Filter("meta l4proto udp numgen random mod 10 == 0")
		}
	}
	time.Sleep(d)
	lost := [2]int{timesLost(theirs) - before[0], timesLost(ours) - before[1]}
	t.Logf("nodes were lost %d times by C and %d times by ours", lost[0], lost[1])
	if lost[1] > lost[0] {
		t.Error("we lose more nodes than C")
	}
}

// Rings that are larger than those of C get. Five nodes die at once. The logs tell when the last node is ready: to ask all takes longer.
func TestLargeRing(t *testing.T) {
	harness.Admit(t)
	for _, ring := range []struct {
		nodes  int
		within time.Duration
	}{{64, 20 * time.Second}, {128, time.Minute}} {
		totem := []KV{{Key: "token_coefficient", Value: "0"}}
		if ring.nodes > 32*runtime.NumCPU() { // the default rate of JOINs would starve daemons for longer than the token timeout
			totem = append(totem, KV{Key: "send_join", Value: "1000"})
		}
		c := New(t, Options{Nodes: ring.nodes, TokenMS: 3000, Daemon: GoDaemon(t), Totem: totem})
		ready := func(nodes []*Node, begin time.Time) time.Duration {
			var last time.Time
			c.Eventually(5*ring.within, func() (err error) {
				last, err = LastSynced(nodes)
				return err
			})
			return last.Sub(begin).Round(10 * time.Millisecond)
		}
		begin := time.Now()
		c.Start()
		formed := ready(c.Nodes, begin)
		begin = time.Now()
		for id := 1; id <= 5; id++ {
			c.SetLink(0, id, false)
		}
		t.Logf("%d nodes: one ring after %v; without five that died at once after %v", ring.nodes, formed, ready(c.Nodes[5:], begin))
		if formed > ring.within {
			t.Errorf("%d nodes: one ring after %v, allowed are %v", ring.nodes, formed, ring.within)
		}
		for _, n := range c.Nodes {
			if n.Running() {
				n.Kill()
			}
		}
	}
}
