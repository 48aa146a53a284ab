//go:build system

package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/tests/history"
)

// firstStep returns the time of a node's first matching step since a moment.
func firstStep(t *testing.T, h *host, since int64, match func(history.Step) bool) time.Duration {
	t.Helper()
	steps := h.proc.spy.life.Steps
	i := slices.IndexFunc(steps, func(s history.Step) bool { return s.Time >= since && match(s) })
	if i < 0 {
		t.Fatalf("%v: the step is missing: %s", h, h.c.states())
	}
	return time.Duration(steps[i].Time-since) * time.Microsecond
}

// The clients of a minority learn of their loss of quorum before the majority has its new ring.
func TestMinorityLosesQuorumFirst(t *testing.T) {
	for _, groups := range [][][]int{{{1}, {2, 3, 4, 5}}, {{3}, {1, 2, 4, 5}}, {{1, 2}, {3, 4, 5}}, {{4, 5}, {1, 2, 3}}} {
		p := patient(5, 1000)
		p.NoQuarantine = true // a probation would delay the merges from the third on
		scenario(t, p, func(c *Cluster) {
			for i := range 12 {
				c.run(time.Second + time.Duration(i)*9*time.Millisecond)
				if i%3 == 2 { // the partition begins while the nodes are probing already
					c.pauseFor(c.hosts[groups[1][0]-1], 500*time.Millisecond)
					c.run(450 * time.Millisecond)
				}
				from, heal := c.micros(c.world.Now()), c.partition(nil, &Fault{Groups: groups})
				if h := c.hosts[groups[1][0]-1]; i%3 == 1 { // the majority gives up the ring at once
					h.proc.loop.Input(h.proc.node.Driver().ForceGather)
				}
				c.run(2 * time.Second)
				lost, continued := time.Duration(0), time.Hour
				for _, id := range groups[0] {
					lost = max(lost, firstStep(t, c.hosts[id-1], from, func(s history.Step) bool { return s.Kind == history.LifeQuorum && !s.Quorate }))
				}
				for _, id := range groups[1] {
					continued = min(continued, firstStep(t, c.hosts[id-1], from, func(s history.Step) bool { return s.Kind == history.LifeRegular }))
				}
				if lost > continued || continued > 1500*time.Millisecond {
					t.Errorf("%v: quorum lost after %v, the others continue after %v", groups, lost, continued)
				}
				if heal(); !c.runUntil(2*time.Second, c.formed) {
					t.Fatalf("no merge: %s", c.states())
				}
			}
		})
	}
}

// Hosts that fail within a second cause one membership change.
func TestSimultaneousFailures(t *testing.T) {
	for _, apart := range []time.Duration{0, 20 * time.Millisecond, 200 * time.Millisecond} {
		scenario(t, patient(16, 1000), func(c *Cluster) {
			from := c.micros(c.world.Now())
			for i := range 5 {
				c.hosts[3*i].proc.kill("power cut")
				c.run(apart)
			}
			c.run(1500 * time.Millisecond)
			if h := c.hosts[1]; installed(h, from) != 1 || len(h.proc.spy.nodes) != 11 {
				t.Errorf("%v apart: %d rings: %s", apart, installed(h, from), c.states())
			}
		})
	}
}

// A host that fails while a ring is being formed does not cost a token timeout.
func TestFailureDuringCommit(t *testing.T) {
	scenario(t, patient(8, 1000), func(c *Cluster) {
		c.catch(c.hosts[1], wire.TypeCommitToken, func() { c.hosts[5].proc.kill("power cut") })
		c.hosts[7].proc.kill("power cut")
		if !c.runUntil(2600*time.Millisecond, func() bool { return len(c.hosts[0].proc.spy.nodes) == 6 }) {
			t.Error(c.states())
		}
	})
}

// C nodes send nothing while a slow commit token circulates. That is no failure.
func TestSlowCommitAmongCNodes(t *testing.T) {
	p := patient(8, 1000)
	p.CRules = []int{1, 2, 3, 4, 5, 6, 7}
	scenario(t, p, func(c *Cluster) {
		for _, h := range c.hosts[:7] {
			h.diskTime = 300 * time.Millisecond
		}
		from, h := c.micros(c.world.Now()), c.hosts[7]
		h.proc.loop.Input(h.proc.node.Driver().ForceGather)
		c.run(5 * time.Second)
		if c.noneLost(t, h, from, 8); installed(h, from) != 1 {
			t.Errorf("%d rings: %s", installed(h, from), c.states())
		}
	})
}

// All hosts of a hypervisor freeze together, while they are probing for a token. Nobody has observed anything.
func TestStalledNodesAccuseNobody(t *testing.T) {
	for _, nodes := range []int{2, 3} {
		scenario(t, patient(nodes, 1000), func(c *Cluster) {
			from := c.micros(c.world.Now())
			c.pauseFor(c.hosts[0], 2500*time.Millisecond)
			c.run(400 * time.Millisecond)
			for _, h := range c.hosts[1:] {
				c.pauseFor(h, 2*time.Second)
			}
			c.run(6 * time.Second)
			for _, h := range c.hosts {
				c.noneLost(t, h, from, nodes)
			}
		})
	}
}

// A dead host and a broken path overlap. The node behind the path is alive, as the other observers know.
func TestOneObserverIsNotEnough(t *testing.T) {
	scenario(t, patient(5, 1000), func(c *Cluster) {
		from := c.micros(c.world.Now())
		c.hosts[4].proc.kill("power cut")
		heal := c.silence(nil, &Fault{Groups: [][]int{{3, 1}}})
		c.run(1400 * time.Millisecond)
		heal()
		c.run(time.Second)
		if c.noneLost(t, c.hosts[1], from, 4); len(c.hosts[1].proc.spy.nodes) != 4 {
			t.Error(c.states())
		}
	})
}

// With the key on all nodes, the token is the only traffic of an idle ring. Among C nodes, the ring stays as well.
func TestSilenceTimeoutLeavesAnIdleRingAlone(t *testing.T) {
	for _, cNodes := range [][]int{nil, {1, 2, 3}} {
		p := patient(8, 1000)
		p.CRules, p.ClientStep, p.SpyEvery = cNodes, 100*time.Hour, 100*time.Hour
		scenario(t, p, func(c *Cluster) {
			c.run(10 * time.Second)
			before, probes := c.configurations, 0
			c.net.Tap(func(_, _ totem.NodeID, frame []byte) {
				if h, _ := header(frame); h.Type == wire.TypeHoldCancel {
					probes++
				}
			})
			c.run(20 * time.Second)
			// One announcement of token-first may fall into this time.
			if c.configurations != before || cNodes == nil && probes > 8*7 {
				t.Errorf("C nodes %v: %d new configurations, %d probes", cNodes, c.configurations-before, probes)
			}
		})
	}
}

func TestLossAndShortPausesEvictNobody(t *testing.T) {
	for _, transport := range []string{"knet", "udpu"} {
		p := patient(5, 1000)
		p.Transport, p.Rough = transport, p.Calm
		p.Rough.Loss = 0.05
		scenario(t, p, func(c *Cluster) {
			from := c.micros(c.world.Now())
			c.rough(nil, nil)
			for i := range 200 {
				c.pauseFor(c.hosts[i%5], 500*time.Millisecond)
				c.run(time.Second + c.exp(2*time.Second))
			}
			for _, h := range c.hosts {
				if c.noneLost(t, h, from, 5); losses(h, 0) > 1 {
					t.Errorf("%s: %v has lost its quorum", transport, h)
				}
			}
		})
	}
}

// A C node sends but receives nothing, from the start or after it was a member.
func TestSendOnlyCNode(t *testing.T) {
	for _, restarted := range []bool{false, true} {
		for _, silenceMs := range []int{0, 1000} {
			t.Run(fmt.Sprint(restarted, "/", silenceMs), func(t *testing.T) {
				p := quiet(4)
				p.CRules, p.SilenceMs = []int{4}, silenceMs
				scenario(t, p, func(c *Cluster) {
					from, h := c.micros(c.world.Now()), c.hosts[3]
					heal := c.deaf(h, nil)
					if restarted {
						h.proc.kill("power cut")
						c.run(5 * time.Second)
						h.reboot()
					}
					c.run(time.Minute)
					if n := installed(c.hosts[0], from); n > 2 || len(c.hosts[0].proc.spy.nodes) != 3 {
						t.Errorf("%d new rings: %s", n, c.states())
					}
					if heal(); !c.runUntil(time.Second, c.formed) {
						t.Errorf("no merge: %s", c.states())
					}
				})
			})
		}
	}
}
