//go:build timing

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

// selected returns the loads that match the row filter, with their full names and targets.
func (c comparison) selected(s settings) (rows []load) {
	for _, l := range c.loads {
		if c.net.name != "" {
			l.name = c.net.name + ", " + l.name
		}
		if c.net.encrypted && !c.net.gigabit && !l.latency {
			l.target = max(l.target, 5)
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
	case l.burst:
		mode = "burst"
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
