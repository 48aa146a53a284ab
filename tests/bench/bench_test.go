//go:build linux

package bench

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// load is one kind of measurement.
type load struct {
	name    string
	nodes   int
	all     bool // every node sends
	latency bool
	plain   bool // the client has one thread, which sends and dispatches
	bytes   int
	// beside is the size of messages with which the last node floods the ring meanwhile, in a group of its own; 0 if it does not.
	beside int
	// target is the least ratio of throughput that is good enough, 0 if there is none.
	target float64
}

// loads are the rows of the table, by cluster size. What Debian's daemon does on
// the same machine is the measure; with three nodes and whole frames
// segmentation offload is expected to show.
var loads = []load{
	{name: "1 node, 64 B", nodes: 1, bytes: 64, target: 1},
	{name: "1 node, 1 kB", nodes: 1, bytes: 1000, target: 1},
	{name: "1 node, 8 kB", nodes: 1, bytes: 8000, target: 1},
	{name: "1 node, 60 kB", nodes: 1, bytes: 60000, target: 1},
	{name: "1 node, 1 MB", nodes: 1, bytes: 1000000, target: 1},
	{name: "1 node, latency", nodes: 1, bytes: 64, latency: true, target: 1},
	{name: "3 nodes, 64 B", nodes: 3, bytes: 64, target: 1},
	{name: "3 nodes, 64 B, one thread", nodes: 3, bytes: 64, plain: true, target: 2},
	{name: "3 nodes, 1 kB", nodes: 3, bytes: 1000, target: 1},
	{name: "3 nodes, 8 kB", nodes: 3, bytes: 8000, target: 5},
	{name: "3 nodes, 60 kB", nodes: 3, bytes: 60000, target: 5},
	{name: "3 nodes, 100 kB", nodes: 3, bytes: 100000, target: 8},
	{name: "3 nodes, 1 MB", nodes: 3, bytes: 1000000, target: 1.5},
	{name: "3 nodes, all send 64 B", nodes: 3, bytes: 64, all: true, target: 1},
	{name: "3 nodes, all send 8 kB", nodes: 3, bytes: 8000, all: true, target: 1.5},
	{name: "3 nodes, all send 1 MB", nodes: 3, bytes: 1000000, all: true, target: 1.5},
	{name: "3 nodes, latency", nodes: 3, bytes: 64, latency: true, target: 1},
	{name: "3 nodes, latency under a flood of 8 kB", nodes: 3, bytes: 64, latency: true, beside: 8000, target: 1},
	{name: "3 nodes, latency under a flood of 100 kB", nodes: 3, bytes: 64, latency: true, beside: 100000, target: 1},
}

// mixedLoads are measured with one node of ours among C nodes, which sends.
var mixedLoads = []load{
	{name: "64 B", nodes: 3, bytes: 64, target: 1},
	{name: "8 kB", nodes: 3, bytes: 8000, target: 1.5},
	{name: "100 kB", nodes: 3, bytes: 100000, target: 1.5},
	{name: "latency", nodes: 3, bytes: 64, latency: true, target: 1},
}

// network is what carries the ring; the zero value is udpu.
type network struct {
	name      string
	links     int
	encrypted bool
	mixed     bool // only node 1 is ours
	gigabit   bool // limited to 1 Gbit/s
	// defaultToken selects the daemon's default token timeout instead of the harness's.
	defaultToken bool
	totem        []netns.KV
}

// knetLoads are measured on each of knetNetworks. The targets are what the transport was made for.
var knetLoads = []load{
	{name: "64 B", nodes: 3, bytes: 64, target: 2},
	{name: "64 B, one thread", nodes: 3, bytes: 64, plain: true, target: 2},
	{name: "1 kB", nodes: 3, bytes: 1000, target: 2},
	{name: "8 kB", nodes: 3, bytes: 8000, target: 2},
	{name: "60 kB", nodes: 3, bytes: 60000, target: 2},
	{name: "100 kB", nodes: 3, bytes: 100000, target: 3},
	{name: "1 MB", nodes: 3, bytes: 1000000, target: 2},
	{name: "latency", nodes: 3, bytes: 64, latency: true, target: 2},
	{name: "latency under a flood of 8 kB", nodes: 3, bytes: 64, latency: true, beside: 8000, target: 1},
	{name: "latency under a flood of 100 kB", nodes: 3, bytes: 64, latency: true, beside: 100000, target: 1},
}

var knetNetworks = []network{
	{name: "knet", links: 1}, {name: "knet, aes256/sha256", links: 1, encrypted: true},
	{name: "knet, aes256/sha256, 2 links", links: 2, encrypted: true},
}

// gigabitLoads have no targets, because the link limits both daemons.
var gigabitLoads = []load{
	{name: "64 B", nodes: 3, bytes: 64},
	{name: "8 kB", nodes: 3, bytes: 8000},
	{name: "100 kB", nodes: 3, bytes: 100000},
	{name: "latency", nodes: 3, bytes: 64, latency: true},
	{name: "latency under a flood of 8 kB", nodes: 3, bytes: 64, latency: true, beside: 8000},
}

// comparison is one table of TestBesideC.
type comparison struct {
	table string
	nodes int
	net   network
	loads []load
}

var comparisons = []comparison{
	{"single", 1, network{}, loads},
	{"udpu", 3, network{}, loads},
	{"mixed", 3, network{name: "one among C", mixed: true}, mixedLoads},
	{"knet", 3, knetNetworks[0], knetLoads},
	{"knet-aes", 3, knetNetworks[1], knetLoads},
	{"knet-aes-2links", 3, knetNetworks[2], knetLoads},
	{"gigabit-knet-aes", 3, network{name: "1 Gbit/s, knet, aes256/sha256", links: 1, encrypted: true, gigabit: true}, gigabitLoads},
	{"gigabit-udpu", 3, network{name: "1 Gbit/s, udpu", gigabit: true}, gigabitLoads},
}

// selected returns the loads that match the row filter, with their full names and targets.
func (c comparison) selected(s settings) (rows []load) {
	for _, l := range c.loads {
		if c.net.name != "" {
			l.name = c.net.name + ", " + l.name
		}
		if c.net.encrypted && !c.net.gigabit && !l.latency {
			l.target = max(l.target, 4)
		}
		if l.nodes == c.nodes && s.rows.MatchString(l.name) {
			rows = append(rows, l)
		}
	}
	return rows
}

// TestBesideC measures CPG throughput, latency and the daemon's memory, and prints one table per network.
func TestBesideC(t *testing.T) {
	s := messagingSettings(t)
	netns.Need(t, "corosync-quorumtool")
	prog := loadProgram(t)
	for _, c := range comparisons {
		rows := c.selected(s)
		if len(rows) == 0 {
			continue
		}
		t.Run(c.table, func(t *testing.T) {
			tab := table{peer: upstreamVersions(), prefix: c.net.name + ", "}
			p := newPair(t, s, c.nodes, c.net)
			tab.memory(t, "resident memory at start", "VmRSS", p)
			for i, c := range p {
				t.Logf("%-2s scheduling: %s", names[i], policies(c.Node(1).Proc().PID()))
			}
			for _, l := range rows {
				measure(t, &tab, s, p, prog, l)
			}
			tab.memory(t, "resident memory after load", "VmRSS", p)
			tab.memory(t, "resident memory, peak", "VmHWM", p)
			tab.report(t, s)
		})
	}
}

// measure runs one load on both clusters in turn.
func measure(t *testing.T, tab *table, s settings, p pair, prog string, l load) {
	t.Helper()
	var results [2][]result
	for range s.reps {
		for i, c := range p {
			r, err := run(c, prog, l, s)
			if err != nil {
				t.Fatalf("%s on %s: %v", l.name, names[i], err)
			}
			results[i] = append(results[i], r)
		}
	}
	if l.latency {
		for _, q := range []string{"p50", "p99"} {
			tab.latency(l, q, values(results[0], q), values(results[1], q))
		}
		return
	}
	tab.throughput(l, rates(results[0]), rates(results[1]))
}

// run starts the client on the nodes that send and adds up what they counted.
func run(c *netns.Cluster, prog string, l load, s settings) (_ result, e error) {
	mode := "flood"
	switch {
	case l.latency:
		mode = "latency"
	case l.plain:
		mode = "plain"
	}
	senders := 1
	if l.all {
		senders = l.nodes
	}
	argv := []string{prog, mode, fmt.Sprint(l.bytes), fmt.Sprintf("%.3f", s.length.Seconds())}
	if s.realtime {
		argv = append([]string{"chrt", "-r", "1"}, argv...)
	}
	outs, errs := make([]string, senders), make([]error, senders)
	var wg sync.WaitGroup
	if l.beside > 0 {
		flood := append(slices.Clone(argv[:len(argv)-3]), "flood", fmt.Sprint(l.beside), fmt.Sprintf("%.3f", s.length.Seconds()+0.25), "beside")
		var out string
		var err error
		wg.Go(func() { out, err = c.Node(l.nodes).TryTimeout(s.length+30*time.Second, "", flood...) })
		defer func() {
			if err != nil && e == nil {
				e = fmt.Errorf("%s: %w: %s", strings.Join(flood, " "), err, out)
			}
		}()
	}
	for i := range senders {
		wg.Go(func() { outs[i], errs[i] = c.Node(i+1).TryTimeout(s.length+30*time.Second, "", argv...) })
	}
	wg.Wait()
	total := result{}
	for i := range senders {
		if errs[i] != nil {
			return nil, fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), errs[i], outs[i])
		}
		r, err := parseResult(outs[i])
		if err != nil {
			return nil, err
		}
		if !l.latency {
			if r["received"] != r["sent"] {
				return nil, fmt.Errorf("sent %.0f, received %.0f", r["sent"], r["received"])
			}
			total["rate"] += r["own"] / r["seconds"]
			continue
		}
		for k, v := range r {
			total[k] += v
		}
	}
	return total, nil
}
