//go:build system

package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// onKnet is a cluster with the default timeouts and steady traffic.
func onKnet(nodes int, cNodes ...int) Plan {
	p := patient(nodes, 0)
	p.Transport, p.CRules, p.SpyEvery = "knet", cNodes, 200*time.Millisecond
	return p
}

func inquorate(s history.Step) bool { return s.Kind == history.LifeQuorum && !s.Quorate }

func smallerThan(nodes int) func(history.Step) bool {
	return func(s history.Step) bool { return s.Kind == history.LifeTransitional && len(s.Nodes) < nodes }
}

// flap cuts the last node off three times, each longer than the token timeout and shorter than the detection time, and returns it.
func (c *Cluster) flap() *host {
	h := c.hosts[len(c.hosts)-1]
	for _, up := range []time.Duration{15 * time.Second, 15 * time.Second, time.Second} {
		c.cutAll(h, true, true, true)
		c.run(6500 * time.Millisecond)
		c.cutAll(h, true, true, false)
		c.run(up)
	}
	return h
}

func TestQuarantine(t *testing.T) {
	t.Parallel()
	ends := map[string]func(*Cluster, *host) bool{
		"probation": func(c *Cluster, _ *host) bool {
			return !c.runUntil(2*time.Second, c.formed) && c.runUntil(4*time.Second, c.formed)
		},
		"live upgrade": func(c *Cluster, _ *host) bool {
			for _, h := range c.hosts {
				if !h.cRules {
					h.proc.replace(replacePatience)
				}
			}
			return !c.runUntil(2*time.Second, c.formed) && c.runUntil(4*time.Second, c.formed)
		},
		"restart": func(c *Cluster, h *host) bool {
			h.proc.kill("power cut")
			c.run(2 * time.Second)
			h.reboot()
			return c.runUntil(2*time.Second, c.formed)
		},
		"switched off": func(c *Cluster, _ *host) bool {
			c.files.NoQuarantine = true
			c.configure(c.hosts[0])
			return c.runUntil(6*time.Second, c.formed)
		},
		"member stops": func(c *Cluster, _ *host) bool { return c.replacesMember(func(h *host) { c.leave(h, &Fault{}) }) },
		"member dies":  func(c *Cluster, _ *host) bool { return c.replacesMember(func(h *host) { h.proc.kill("power cut") }) },
	}
	for name, end := range ends {
		for _, cNodes := range [][]int{nil, {2}, {3}} {
			t.Run(fmt.Sprint(name, "/C on ", cNodes), func(t *testing.T) {
				scenario(t, onKnet(3, cNodes...), func(c *Cluster) {
					from := c.micros(c.world.Now())
					h := c.flap()
					if !c.quarantining() || len(c.hosts[0].proc.spy.nodes) != 2 {
						t.Fatalf("no quarantine: %s", c.states())
					}
					if lost, evicted := firstStep(t, h, from, inquorate), firstStep(t, c.hosts[0], from, smallerThan(3)); lost > evicted {
						t.Errorf("evicted after %v, but quorate until %v", evicted, lost)
					}
					if !end(c, h) {
						t.Error(c.states())
					}
				})
			})
		}
	}
}

// replacesMember ends node 2, and reports whether node 1 keeps quorum throughout, with node 3.
func (c *Cluster) replacesMember(end func(*host)) bool {
	h := c.hosts[0]
	from := len(h.proc.spy.life.Steps)
	end(c.hosts[1])
	c.run(12 * time.Second)
	return slices.Equal(h.proc.spy.nodes, []totem.NodeID{1, 3}) && losses(h, from) == 0
}

// The JOINs of a broken ring also start the consensus timeout of a quarantined C node, which then expires just as it is recalled.
func TestRecallAtAnyMoment(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for i := range 60 {
		scenario(t, onKnet(3, [][]int{nil, {2}, {3}}[i%3]...), func(c *Cluster) {
			c.flap()
			c.run(time.Duration(i) * 70 * time.Millisecond)
			if !c.replacesMember(func(h *host) { h.proc.kill("power cut") }) {
				t.Errorf("case %d: %s", i, c.states())
			}
		})
	}
}

func TestNoQuarantineOfANeededNode(t *testing.T) {
	for _, twoNode := range []bool{false, true} {
		p := onKnet(2)
		p.TwoNode = twoNode
		scenario(t, p, func(c *Cluster) {
			if c.flap(); c.quarantining() || !c.formed() {
				t.Error(c.states())
			}
		})
	}
}

// However a lossy node is evicted, it is not quorate for longer than with upstream's timeouts.
func TestLossyNodeGivesUpQuorumFirst(t *testing.T) {
	t.Parallel()
	for i := range 24 {
		scenario(t, onKnet(3), func(c *Cluster) {
			from, h := c.micros(c.world.Now()), c.hosts[2]
			c.startLasting([]fault.Fault{{Kind: fault.Loss, Node: 3, Percent: 60, Direction: fault.Direction(i % 3)}})
			c.run(time.Duration(i) * 400 * time.Millisecond)
			c.cutAll(h, true, true, true)
			c.run(12 * time.Second)
			const hold = 700 * time.Millisecond // by which the token timers of the members differ
			if lost, evicted := firstStep(t, h, from, inquorate), firstStep(t, c.hosts[0], from, smallerThan(3)); lost > evicted+hold {
				t.Errorf("case %d: evicted after %v, but quorate until %v", i, evicted, lost)
			}
		})
	}
}

// A node returns just as consensus expires. It has heard only some of the others, and declares the rest failed.
func TestReturningNodeEvictsNobody(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for _, transport := range []string{"knet", "udpu"} {
		p := quiet(6)
		p.Transport, p.NoQuarantine, p.ClientStep, p.SpyEvery = transport, true, time.Second, 50*time.Millisecond
		p.Own = []string{"consensus: 1200", "consensus: 1250", "consensus: 1250", "consensus: 1250", "consensus: 1250", "consensus: 1250"}
		scenario(t, p, func(c *Cluster) {
			for down := 1700 * time.Millisecond; down < 2300*time.Millisecond; down += 10 * time.Millisecond {
				from := c.micros(c.world.Now())
				c.cutAll(c.hosts[0], true, true, true)
				c.run(down)
				c.cutAll(c.hosts[0], true, true, false)
				c.net.Cut(6, 1, true) // this path recovers 0, 50 or 100 ms later
				c.run(down % (30 * time.Millisecond) * 5)
				c.net.Cut(6, 1, false)
				c.run(3 * time.Second)
				for _, s := range c.hosts[3].proc.spy.life.Steps {
					if s.Time > from && s.Kind == history.LifeTransitional && !slices.Equal(s.Nodes[max(len(s.Nodes)-5, 0):], []uint32{2, 3, 4, 5, 6}) {
						t.Errorf("%s, cut off for %v: %v", transport, down, s)
					}
				}
			}
		})
	}
}

// A node fails with the last token of a recovery, which only some of the others have seen.
func TestFailureInTheLastRotationOfARecovery(t *testing.T) {
	scenario(t, quiet(5), func(c *Cluster) {
		from, h := c.micros(c.world.Now()), c.hosts[1]
		h.proc.loop.Input(h.proc.node.Driver().ForceGather)
		for installed(h, from) == 0 {
			c.run(100 * time.Microsecond)
		}
		if c.hosts[4].proc.node.Driver().State() != srp.Recovery {
			t.Fatal(c.states())
		}
		c.hosts[3].proc.kill("power cut")
		c.run(4 * time.Second)
		if slices.ContainsFunc(h.proc.spy.life.Steps, func(s history.Step) bool { return s.Time > from && smallerThan(4)(s) }) {
			t.Error("a healthy node has left and joined again")
		}
	})
}

// silence_timeout must not evict a member that would remain quorate.
func TestEarlyEvictionNeedsAnAnnouncement(t *testing.T) {
	for name, change := range map[string]func(*Plan){
		"C node":         func(p *Plan) { p.CRules = []int{3} },
		"no key":         func(p *Plan) { p.Own = []string{"", "", "silence_timeout: 0"} },
		"longer timeout": func(p *Plan) { p.Own = []string{"", "", "silence_timeout: 4000"} },
	} {
		p := onKnet(3)
		p.SilenceMs = 1000
		change(&p)
		scenario(t, p, func(c *Cluster) {
			from := c.micros(c.world.Now())
			c.cutAll(c.hosts[2], true, true, true)
			c.run(12 * time.Second)
			if lost, evicted := firstStep(t, c.hosts[2], from, inquorate), firstStep(t, c.hosts[0], from, smallerThan(3)); lost > evicted {
				t.Errorf("%s: evicted after %v, but quorate until %v", name, evicted, lost)
			}
		})
	}
}

// Throughput after the round trip has risen equals that of a ring which was formed with it.
func TestRoundTripRises(t *testing.T) {
	throughput := func(delay time.Duration, newRing bool) (delivered int) {
		scenario(t, onKnet(3), func(c *Cluster) {
			k := c.startTraffic(faults.Steady(100))[0]
			c.startLasting([]fault.Fault{{Kind: fault.Delay, Node: 3, Delay: delay}})
			if newRing {
				k.h.proc.loop.Input(k.h.proc.node.Driver().ForceGather)
			}
			c.repeat(20*time.Millisecond, func() { k.send(faults.Batch{Count: 40, Size: 4000}) })
			c.run(6 * time.Second)
			k.deliveries = nil
			c.run(3 * time.Second)
			delivered = len(k.deliveries)
		})
		return delivered
	}
	for _, delay := range []time.Duration{15 * time.Millisecond, 33 * time.Millisecond} {
		if risen, fresh := throughput(delay, false), throughput(delay, true); 10*risen < 8*fresh {
			t.Errorf("delay of %v: %d messages, and %d on a new ring", delay, risen, fresh)
		}
	}
}

// The messages of a faulty node do not reach the others. Upstream keeps it as a member, and loses none.
func TestQuarantineLosesNoCommit(t *testing.T) {
	t.Parallel()
	list := []faults.Scenario{faults.DrawAny(77), faults.DrawAny(7570), faults.DrawAny(8943)}
	for n := range uint64(24) {
		s := fiveMinutes(n, 3, 200, fault.Fault{Kind: fault.Flap, Node: 1 + int(n%3), Down: 5 * time.Second, Period: 7 * time.Second})
		s.Duration = 25 * time.Second
		list = append(list, s)
	}
	for _, s := range list {
		if _, a := available(t, s); a.score.Lost+a.score.LastPass > 0 {
			t.Errorf("seed %d: %v: %v", s.Seed, s, a.score)
		}
	}
}

// A node on a narrow link loses a probe to another, whose short outage has just ended.
func TestSickNodeQuarantinesNobody(t *testing.T) {
	t.Parallel()
	available(t, faults.DrawAny(14365))
}

// The node learns of its quarantine in a recovery that needs its messages.
func TestQuarantineDuringARecovery(t *testing.T) {
	t.Parallel()
	for _, n := range []uint64{8212, 11662} {
		s := faults.DrawAny(n)
		if s.Transport != "udpu" || len(s.Episodes()) != 4 {
			t.Fatalf("seed %d draws another scenario: %v", n, s)
		}
		available(t, s)
	}
}
