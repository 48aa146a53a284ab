//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// The token passes a node whose messages do not, until it is evicted.
func TestLossyWriterCommitsOnlyWhatArrives(t *testing.T) {
	t.Parallel()
	for _, device := range []string{"", faults.LMS} {
		for seed := range uint64(3) {
			s := passing(5, fault.Fault{Kind: fault.Loss, Node: 3, Percent: 90, Direction: fault.Outbound}, 1, 20*time.Second, 0)
			s.Seed, s.Writer, s.Device, s.Traffic = seed, 3, device, faults.Steady(3000)
			if _, a := available(t, s); a.score.Lost > 0 || a.score.Resets.Pacemaker.Empty() {
				t.Errorf("%v: %v", s, a.score)
			}
		}
	}
}

// The links time out in each outage, and have no time to recover before the next.
func TestOutagesBelowTheTokenTimeout(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{2, 3, 5} {
		if _, a := available(t, passing(nodes, fault.Fault{Kind: fault.Isolate, Node: 2}, 15, 2800*time.Millisecond, 3200*time.Millisecond)); a.score.Resets.Count() > 0 {
			t.Error(a.score)
		}
	}
}

func TestCliqueRuleWaitsForTheTimeouts(t *testing.T) {
	t.Parallel()
	for length, evicted := range map[time.Duration]int{7 * time.Second: 0, 10 * time.Second: 1} {
		s := passing(3, fault.Fault{Kind: fault.Cut, Node: 1, Peer: 2}, 1, length, 0)
		s.Transport = "udpu"
		if _, a := available(t, s); a.score.Resets.Pacemaker.Len() != evicted {
			t.Errorf("%v: %v", s, a.score)
		}
	}
}

// Each pause exceeds the token timeout.
func TestSeriesOfFailures(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		count   int
		period  time.Duration
		evicted int
	}{{2, 8 * time.Second, 0}, {3, 8 * time.Second, 1}, {3, 30 * time.Second, 1}, {4, 45 * time.Second, 0}} {
		s := passing(3, fault.Fault{Kind: fault.Pause, Node: 3}, c.count, 4500*time.Millisecond, c.period)
		if _, a := available(t, s); a.score.Resets.Pacemaker.Len() != c.evicted {
			t.Errorf("%v: %v", s, a.score)
		}
	}
}

func TestProbationGrowsFromTheThirdEviction(t *testing.T) {
	t.Parallel()
	scenario(t, onKnet(3), func(c *Cluster) {
		for i, step := range []struct{ worked, least, most time.Duration }{{1, 0, 2}, {5, 0, 2}, {5, 8, 11}, {5, 16, 19}, {40, 0, 2}} {
			c.run(step.worked * time.Second)
			c.cutAll(c.hosts[2], true, true, true)
			c.run(12 * time.Second)
			c.cutAll(c.hosts[2], true, true, false)
			repaired := c.elapsed()
			c.runUntil(time.Minute, c.formed)
			if took := c.elapsed() - repaired; took < step.least*time.Second || took > step.most*time.Second {
				t.Errorf("return %d takes %v", i+1, took)
			}
		}
	})
}

// Each node works for longer than a series lasts, while it sees the others leave during its own outages.
func TestOutagesInTurnCauseNoProbation(t *testing.T) {
	t.Parallel()
	scenario(t, onKnet(3), func(c *Cluster) {
		for i := range 12 {
			c.cutAll(c.hosts[i%3], true, true, true)
			c.run(10 * time.Second)
			c.cutAll(c.hosts[i%3], true, true, false)
			if c.run(6 * time.Second); !c.formed() {
				t.Fatalf("outage %d: %s", i+1, c.states())
			}
		}
	})
}

// One node holds up delivery for nearly token + consensus. Before the ring has caught up, another pauses for less than token.
func TestFaultsOfTwoNodesDoNotAddUp(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		s := fiveMinutes(seed, 5, 60_000, fault.Fault{Kind: fault.Narrow, Node: 2, BitsPerSecond: 256_000, Delay: time.Second})
		c := New(seed, scenarioPlan(s), Options{LogLevel: -1})
		c.Start()
		c.runUntil(c.bound(), c.formed)
		c.startTraffic(s.Traffic)
		first := c.startLasting(s.Faults)
		c.run(s.FailureTimeout() - time.Second)
		first.end()
		second := c.startLasting([]fault.Fault{{Kind: fault.Pause, Node: 4}})
		c.run(s.TokenTimeout() * 2 / 3)
		second.end()
		if c.runUntil(s.FailureTimeout(), func() bool { return len(c.hosts[0].proc.node.Driver().Members()) < s.Nodes }) {
			t.Errorf("seed %d: %s", seed, c.states())
		}
	}
}

// The clients send more than the window carries, so the ring is stalled for longer than token + consensus without any fault.
func TestShortPauseDuringABacklog(t *testing.T) {
	t.Parallel()
	s := fiveMinutes(1, 5, 100_000, fault.Fault{Kind: fault.Pause, Node: 4})
	p := scenarioPlan(s)
	p.Transport, p.WindowSize, p.MaxMessages, p.Calm.Delay = "udpu", 10, 1, 40*time.Millisecond
	c := New(s.Seed, p, Options{LogLevel: -1})
	c.Start()
	c.runUntil(c.bound(), c.formed)
	c.startTraffic(s.Traffic)
	c.run(2 * s.FailureTimeout())
	before, pause := c.configurations, c.startLasting(s.Faults)
	c.run(s.TokenTimeout() * 2 / 3)
	pause.end()
	if c.run(s.FailureTimeout()); c.configurations != before {
		t.Error(c.states())
	}
}

func TestRareContractViolations(t *testing.T) {
	t.Parallel()
	for name, seed := range map[string]uint64{
		"the token misses the moments at which a link works": 1229,
		"a chance verdict beside a C node persists":          1257,
		"failing merges hide the device's refusal":           1365,
		"a clique swaps a member for a lossy outsider":       1681,
		"a full send queue blocks the device's polls":        11499,
		"failed merges count as a further eviction":          12118,
		"a C node is dismissed as a recovery ends":           12433,
		"an old message restores the device's vote":          17114,
		"a paced node inherits the stall of an evicted one":  15421,
		"the device refuses a node that has no ring":         15885,
		"only one member learns that the ring is installed":  19577,
		"the backlog joins short outages":                    1045,
		"two nodes relay through each other":                 1891,
		"pacing makes a narrow link the best path":           3467,
		"a peer seems dead to a lossy node":                  3649,
		"a slow node blames another for a past outage":       5011,
		"short outages inherit the stall of a lossy node":    8425,
		"two nodes have short outages":                       15629,
		"a relay has a relay of its own":                     16995,
		"an outage begins as the synchronization ends":       19331,
		"failing merges hide the ring of the majority":       9147,
		"C nodes keep cutting a probation short":             700,
	} {
		r, _ := runScenario(faults.DrawAny(seed), Options{LogLevel: -1})
		for _, v := range r.Violations {
			t.Error(name, v)
		}
	}
}
