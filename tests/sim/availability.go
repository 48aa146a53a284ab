package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// availabilityPeriod is the time of which the healthy nodes may spend a tenth in stalls.
const availabilityPeriod = 5 * time.Minute

// NewLastingPlan stands for the scenario that a seed draws from the catalogue of lasting faults.
func NewLastingPlan(seed uint64) Plan { return Plan{Seed: seed, Lasting: true} }

// availability is the worst that a healthy node has seen while the faults lasted.
type availability struct {
	faults.Gaps
	lostQuorum, evicted bool
}

// scenarioPlan returns the cluster of a scenario.
func scenarioPlan(s faults.Scenario) Plan {
	delay := between(rand.New(rand.NewPCG(s.Seed, 0x6c617374)), 100*time.Microsecond, 4*time.Millisecond)
	return Plan{
		Seed: s.Seed, Lasting: true, Nodes: s.Nodes, Transport: s.Transport, CRules: s.CNodes, ColdStart: true,
		TokenMs: []int{int(s.TokenTimeout().Milliseconds())}, Calm: simnet.Conditions{Delay: delay, Jitter: delay / 4},
		SpyEvery: 2 * time.Second, Story: []Fault{},
	}
}

// runScenario checks availability while the faults last, and all other properties after they have ended.
func runScenario(s faults.Scenario, opt Options) (*Result, availability) {
	c := New(s.Seed, scenarioPlan(s), opt)
	c.log(nil, "scenario", "%v", s)
	c.Start()
	if !c.runUntil(c.bound(), c.formed) {
		c.violate("liveness", "the cluster does not form: %s", c.states())
		return c.Judge(), availability{}
	}
	clients := c.startTraffic(s.Traffic)
	c.run(c.exp(time.Second))
	from := c.world.Now().Sub(c.begin)
	c.startLasting(s.Faults)
	if !slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Node != fault.AllNodes }) {
		c.forbidQuarantine()
	}
	c.run(s.Duration)
	a := measureAvailability(s, clients, from)
	if guaranteesAvailability(s) {
		c.faults["availability checked"]++
		if a.lostQuorum || a.evicted || tooSlow(s, a.Gaps) {
			c.violate("availability", "%v: %v, quorum lost: %t, healthy node evicted: %t", s, a.Gaps, a.lostQuorum, a.evicted)
		}
	}
	for _, h := range c.hosts {
		h.card.SetBottlenecks(simnet.Bottleneck{}, simnet.Bottleneck{})
		if h.up() {
			h.proc.endStall()
		}
	}
	c.Heal()
	c.run(2 * time.Second) // the longest queues drain
	c.Settle()
	c.drain()
	return c.Judge(), a
}

// drain waits until the messages that have piled up in the send queues are delivered.
func (c *Cluster) drain() {
	for before := -1; c.whole && before != c.delivered; c.run(time.Second) {
		before = c.delivered
	}
}

// tooSlow applies the limits for stalls, once for each faulty node, because they may be found one after the other.
// A node that is merely distant stays a member, as it does with upstream. So a
// membership change takes longer by its rotations, and beyond a tenth of the token timeout each retransmission is a gap.
// A C node keeps quorum for upstream's timeouts from its last token, which may reach it late in a stall. Safety comes first.
func tooSlow(s faults.Scenario, g faults.Gaps) bool {
	const rotationsPerChange = 30
	var rotation time.Duration
	for _, f := range s.Faults {
		if f.Kind == fault.Delay || f.Kind == fault.Jitter || f.Kind == fault.Saturated {
			rotation += 2 * f.Delay
		}
	}
	change, faulty := rotationsPerChange*rotation, time.Duration(s.Nodes-len(s.Healthy()))
	yielding := time.Duration(len(s.CNodes)) * s.TokenTimeout() * 11 / 5
	return g.Longest > faulty*(s.StallLimit()+change)+yielding ||
		rotation <= s.TokenTimeout()/10 && g.Stalled >= faulty*max(s.Duration, availabilityPeriod)/10+2*change
}

// guaranteesAvailability reports whether a scenario has a healthy majority of corosync-go nodes that can probe the others.
// For the other scenarios, the measure is the C daemon.
func guaranteesAvailability(s faults.Scenario) bool {
	healthy := s.Healthy()
	return 2*len(healthy) > s.Nodes &&
		!slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Node == fault.AllNodes }) &&
		!slices.ContainsFunc(s.CNodes, func(id int) bool { return s.Transport != "knet" || slices.Contains(healthy, id) })
}

func measureAvailability(s faults.Scenario, clients []*trafficClient, from time.Duration) (a availability) {
	healthy := s.Healthy()
	for _, id := range healthy {
		k := clients[id-1]
		gaps := faults.MeasureGaps(k.deliveries, from, from+s.Duration)
		a.Longest, a.Stalled = max(a.Longest, gaps.Longest), max(a.Stalled, gaps.Stalled)
		for _, step := range k.conn.p.spy.life.Steps {
			if step.Time <= from.Microseconds() {
				continue
			}
			absent := func(id int) bool { return !slices.Contains(step.Nodes, uint32(id)) }
			a.lostQuorum = a.lostQuorum || step.Kind == history.LifeQuorum && !step.Quorate
			a.evicted = a.evicted || step.Kind == history.LifeTransitional && slices.ContainsFunc(healthy, absent)
		}
	}
	return a
}
