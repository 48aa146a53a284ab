//go:build system

package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/clients"
)

// patient is a cluster with the default timeouts, in which little is said: the representative keeps the token as long as it may.
func patient(nodes, silenceMs int) Plan {
	p := quiet(nodes)
	p.setTokens(3000 + 650*(nodes-2))
	p.ClientStep, p.SpyEvery, p.SilenceMs = 2*time.Second, 5*time.Second, silenceMs
	return p
}

// Guards the time until a host that has lost its power is out, whichever it is: by token and consensus, or by silence_timeout.
func TestPowerCut(t *testing.T) {
	for _, cut := range []struct {
		nodes, silenceMs int
		least, most      time.Duration
		c                []int // nodes that follow the C daemon
	}{
		{3, 0, 7 * time.Second, 9 * time.Second, nil},
		{3, 1000, time.Second, 1300 * time.Millisecond, nil},
		{16, 1000, time.Second, 1400 * time.Millisecond, nil},
		{32, 1000, time.Second, 1500 * time.Millisecond, nil},
		{3, 3000, 3 * time.Second, 3900 * time.Millisecond, nil},
		{8, 0, 13 * time.Second, 17 * time.Second, nil},
		{8, 3000, 3 * time.Second, 4000 * time.Millisecond, nil},
		{8, 3000, 13 * time.Second, 17 * time.Second, []int{1, 2, 3, 5, 6, 7, 8}},
	} {
		t.Run(fmt.Sprintf("%d nodes, %d of C/%d ms", cut.nodes, len(cut.c), cut.silenceMs), func(t *testing.T) {
			p := patient(cut.nodes, cut.silenceMs)
			p.CRules = cut.c
			scenario(t, p, func(c *Cluster) {
				for _, h := range c.hosts {
					if len(cut.c) > 0 && !h.cRules || h.id > 3 && int(h.id) < cut.nodes && cut.nodes > 8 {
						continue
					}
					c.run(time.Duration(h.id) * 100 * time.Millisecond)
					from := c.world.Now()
					h.proc.kill("power cut")
					out := func() bool {
						for _, o := range c.hosts {
							if o != h && len(o.proc.spy.nodes) != cut.nodes-1 {
								return false
							}
						}
						return true
					}
					if !c.runUntil(c.bound(), out) {
						t.Fatalf("%v is not out: %s", h, c.states())
					}
					if d := c.world.Now().Sub(from); d < cut.least || d > cut.most {
						t.Errorf("%v is out after %v, not %v to %v", h, d, cut.least, cut.most)
					} else {
						t.Logf("%v is out after %v", h, d)
					}
					h.reboot()
					if !c.runUntil(c.bound(), c.formed) {
						t.Fatalf("%v does not come back: %s", h, c.states())
					}
					c.run(time.Second)
				}
			})
		})
	}
}

// Guards a host that only pauses, for a snapshot or a migration: for less than silence_timeout it stays a member, whenever it stops.
// Without the key it may pause for token and consensus, less the time that the token may be held.
func TestShortPause(t *testing.T) {
	for _, p := range []struct {
		nodes, silenceMs int
		pause            time.Duration
	}{
		{2, 3000, 2900 * time.Millisecond}, {3, 3000, 2900 * time.Millisecond}, {5, 3000, 2900 * time.Millisecond},
		{2, 0, 5900 * time.Millisecond}, {3, 0, 7200 * time.Millisecond}, {5, 0, 9800 * time.Millisecond},
	} {
		t.Run(fmt.Sprintf("%d nodes/%d ms", p.nodes, p.silenceMs), func(t *testing.T) {
			scenario(t, patient(p.nodes, p.silenceMs), func(c *Cluster) {
				from := c.micros(c.world.Now())
				for i := range 20 {
					h := c.hosts[i%p.nodes]
					c.pauseFor(h, p.pause)
					// A node that stalls the ring for more than a twentieth of the time is quarantined.
					c.run(24*p.pause/time.Duration(p.nodes) + 3*time.Second + time.Duration(i)*37*time.Millisecond)
					if !c.formed() {
						t.Fatalf("%v has paused: %s", h, c.states())
					}
				}
				for _, h := range c.hosts {
					c.noneLost(t, h, from, p.nodes)
				}
			})
		})
	}
}

// noneLost looks for smaller rings that a node has been in since a moment.
func (c *Cluster) noneLost(t *testing.T, h *host, since int64, nodes int) {
	for _, s := range h.proc.spy.life.Steps {
		if s.Kind == history.LifeRegular && s.Time > since && len(s.Nodes) < nodes {
			t.Errorf("%v has lost a node that paused: %v", h, s)
		}
	}
}

// Guards a host that pauses while another one comes, so that all are asked to answer at once. The representative has just kept the
// token for as long as it may.
func TestShortPauseWhileANodeComes(t *testing.T) {
	p := patient(4, 3000)
	p.NoQuarantine = true // each node pauses for a quarter of the time
	scenario(t, p, func(c *Cluster) {
		for i := range 30 {
			c.hosts[3].proc.kill("kill")
			if !c.runUntil(c.bound(), func() bool { return len(c.hosts[1].proc.spy.nodes) == 3 }) {
				t.Fatalf("node 4 is not out: %s", c.states())
			}
			c.run(2*time.Second + time.Duration(i)*31*time.Millisecond)
			from := c.micros(c.world.Now())
			c.pauseFor(c.hosts[i%2], 2900*time.Millisecond)
			c.run(20 * time.Millisecond)
			c.hosts[3].reboot()
			if !c.runUntil(c.bound(), c.formed) {
				t.Fatalf("no common ring: %s", c.states())
			}
			c.noneLost(t, c.hosts[2], from, 4)
		}
	})
}

// Node 3 receives whenever its link is up, but hardly any of its frames arrive. It must not wait for its own silence.
func TestNodeThatStillReceivesLosesQuorumFirst(t *testing.T) {
	t.Parallel()
	var fenced clients.Set
	for n := range uint64(24) {
		s := fiveMinutes(n, 3+2*int(n%2), 200, fault.Fault{Kind: fault.Loss, Node: 3, Direction: fault.Outbound, Percent: 90})
		s.Duration = 15 * time.Second
		s.Faults = append(s.Faults, fault.Fault{Kind: fault.Flap, Node: 3, Period: 2400 * time.Millisecond, Down: time.Second + time.Duration(n)*25*time.Millisecond})
		p := scenarioPlan(s)
		p.SilenceMs = 2000
		p.setTokens(20_000) // so that no other timeout evicts it
		r := New(n, p, Options{LogLevel: -1}).runScenario()
		fenced = fenced.Union(r.availability.score.Resets.Pacemaker)
		if stale := r.availability.run.StaleQuorum(); stale > 0 || len(r.Violations) > 0 {
			t.Errorf("seed %d: quorum lasts %v beyond the eviction: %v", n, stale, r.Violations)
		}
	}
	if fenced != clients.SetOf(3) {
		t.Errorf("Pacemaker fences %v", fenced)
	}
}
