//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Node 2 has outages below the token timeout, throughout a stall that node 4 causes.
func TestShortOutagesBesideASickNode(t *testing.T) {
	t.Parallel()
	for n := range sample(uint64(24)) {
		sick := []fault.Fault{
			{Kind: fault.Loss, Node: 4, Percent: 90, Direction: fault.Outbound},
			{Kind: fault.Loss, Node: 4, Percent: 90, Direction: fault.Inbound},
			{Kind: fault.Delay, Node: 4, Delay: 300 * time.Millisecond},
		}[n%3]
		s := fiveMinutes(n, 5, 10_000, sick)
		down := time.Second + time.Duration(n)*50*time.Millisecond
		s.Faults = append(s.Faults, fault.Fault{Kind: []fault.Kind{fault.Flap, fault.SlowCPU}[n/3%2], Node: 2, Down: down, Period: down * 5 / 2})
		s.Transport, s.Duration = []string{"knet", "udpu"}[n/6%2], 30*time.Second
		if _, a := available(t, s); a.score.Resets.Hosts().Has(2) {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// The token still passes the node, so that no timeout expires.
func TestQuarantineOffEvictsNobodyForAStall(t *testing.T) {
	t.Parallel()
	s := fiveMinutes(1, 3, 10_000, fault.Fault{Kind: fault.Loss, Node: 3, Percent: 70})
	s.Duration = 40 * time.Second
	const off = "quarantine: off"
	for name, tc := range map[string]struct {
		own     []string
		evicted clients.Set
	}{
		"on":                     {nil, clients.SetOf(3)},
		"off":                    {[]string{off, off, off}, clients.Set{}},
		"off on the faulty node": {[]string{"", "", off}, clients.SetOf(3)},
		"off on a healthy node":  {[]string{off, "", ""}, clients.Set{}},
	} {
		p := scenarioPlan(s)
		p.Own = tc.own
		if score := play(p, Options{LogLevel: -1}).availability.score; score.Resets.Hosts() != tc.evicted || !score.Owners.Empty() || score.Lost > 0 {
			t.Errorf("%s: %v", name, score)
		}
	}
}

// The clients send more than the window carries, so the ring without the quarantined node never catches up.
func TestBacklogDelaysNoReadmission(t *testing.T) {
	t.Parallel()
	s := fiveMinutes(1, 5, 100_000, fault.Fault{Kind: fault.Loss, Node: 4, Percent: 90})
	p := scenarioPlan(s)
	p.Transport, p.WindowSize, p.MaxMessages, p.Calm.Delay = "udpu", 10, 1, 40*time.Millisecond
	c := New(s.Seed, p, Options{LogLevel: -1})
	c.Start()
	c.runUntil(c.bound(), c.formed)
	c.startTraffic(faults.Steady(100_000))
	loss := c.startLasting(s.Faults)
	if !c.runUntil(time.Minute, c.quarantining) {
		t.Fatal(c.states())
	}
	c.run(s.FailureTimeout())
	loss.end()
	if !c.runUntil(s.FailureTimeout()+5*time.Second, func() bool { return len(c.hosts[0].proc.node.Driver().Members()) == s.Nodes }) {
		t.Error(c.states())
	}
}
