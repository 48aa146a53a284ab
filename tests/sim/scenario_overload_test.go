//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// starve makes a daemon wait for the CPU again and again, for far less than any timeout. wait and run are mean times.
func (c *episode) starve(h *host, wait, run time.Duration) {
	h.proc.stand()
	c.after(min(c.exp(wait), 400*time.Millisecond), func() {
		h.proc.goOn()
		c.after(c.exp(run), func() { c.starve(h, wait, run) })
	})
}

// The clients send more than the links or the window carry, on hosts that are all busy. An eviction would not end the stall.
func TestOverloadEvictsNobody(t *testing.T) {
	t.Parallel()
	// The kind selects the size, transport and load. With seed 136, the accuser does not notice its own waits.
	kinds := map[uint64]uint64{136: 12}
	for seed := range sample(uint64(24)) {
		kinds[seed] = seed
	}
	for seed, kind := range kinds {
		s := faults.Scenario{
			Seed: seed, Nodes: 3 + 2*int(kind%3), Transport: []string{"udpu", "knet"}[kind%2], Token: time.Second, Traffic: faults.Steady(60_000),
		}
		p, link := scenarioPlan(s), simnet.Bottleneck{}
		if kind/6%2 == 0 {
			link = simnet.Bottleneck{Rate: 500_000, Limit: 3 * simnet.DefaultMTU}
		} else {
			p.WindowSize, p.MaxMessages = 10, 1
		}
		c := New(seed, p, Options{LogLevel: -1})
		c.Start()
		c.runUntil(c.bound(), c.formed)
		c.startTraffic(s.Traffic)
		e, run := &episode{Cluster: c}, []time.Duration{5, 100}[kind/12]*time.Millisecond
		for _, h := range c.hosts {
			h.card.SetBottlenecks(link, link)
			e.starve(h, between(c.rnd, 20*time.Millisecond, 60*time.Millisecond), run)
		}
		if before := c.configurations; c.runUntil(time.Minute, func() bool { return c.configurations != before }) {
			t.Errorf("seed %d: after %v: %s", seed, c.elapsed(), c.states())
		}
	}
}
