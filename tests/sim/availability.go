package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// availability is the worst that a healthy node has seen while the faults lasted.
type availability struct {
	faults.Gaps
	lostQuorum, evicted bool
	score               clients.Score // of the whole run
	run                 clients.Run
	unbounded           bool // the contract does not limit the stalls
	packets             int  // that all nodes have sent during the event of a large ring
}

// scenarioPlan returns the cluster of a scenario.
func scenarioPlan(s faults.Scenario) Plan {
	delay := between(rand.New(rand.NewPCG(s.Seed, 0x6c617374)), 100*time.Microsecond, 4*time.Millisecond)
	p := Plan{
		Seed: s.Seed, Nodes: s.Nodes, Transport: s.Transport, CRules: s.CNodes, ColdStart: true,
		TokenMs: []int{int(s.TokenTimeout().Milliseconds())}, Calm: simnet.Conditions{Delay: delay, Jitter: delay / 4},
		SpyEvery: 2 * time.Second, Story: []Fault{}, Votes: s.Votes, Device: s.Device, DeviceVotes: s.DeviceVotes(), AutoTieBreaker: s.TieBreaker,
	}
	p.setFaults(s)
	return p
}

// runScenario checks the rules of package contract, and all other properties.
func runScenario(s faults.Scenario, opt Options) (*Result, availability) {
	r := New(s.Seed, scenarioPlan(s), opt).runScenario()
	return r, r.availability
}

func (c *Cluster) runScenario() *Result {
	c.Start()
	c.Clients()
	if finish := c.playScenario(); finish != nil {
		c.Heal()
		c.run(2 * time.Second) // the longest queues drain
		c.Settle()
		finish()
	}
	return c.Judge()
}

// playScenario applies the faults of Plan.During, unless the ring does not form. Call finish once the cluster has recovered.
func (c *Cluster) playScenario() (finish func()) {
	s := c.Plan.scenario()
	c.log(nil, "scenario", "%v", s)
	c.applies(checkAvailability, exemption{true, "the run ends early"})
	if !c.runUntil(c.bound(), c.formed) {
		c.violate("liveness", "the cluster does not form: %s", c.states())
		return nil
	}
	c.startQnetd(s.Device)
	traffic := c.startTraffic(s.Traffic)
	c.run(c.exp(time.Second))
	c.Trouble()
	run := c.playEpisodes(s, traffic)
	c.availability = measureAvailability(s, traffic, run.From)
	return func() {
		c.drain(s.TokenTimeout())
		for _, k := range traffic {
			run.Traces = append(run.Traces, k.finishTrace())
		}
		s.Pinned = !c.Plan.Impostor && len(s.Faults) == 1 // while the original is unreachable, the clone passes for its restart
		c.availability.run = run
		c.availability.score = c.checkContract(s, run, slices.ContainsFunc(traffic, func(k *trafficClient) bool { return k.conn.gone }))
	}
}

// playEpisodes applies the faults, and returns a run without its traces.
func (c *Cluster) playEpisodes(s faults.Scenario, traffic []*trafficClient) clients.Run {
	from := c.elapsed()
	if s.Writer != 0 {
		from += faults.WriterLead
		for _, span := range s.Episodes() {
			c.world.After(span.From, traffic[s.Writer-1].startLoop)
		}
	}
	if len(s.Faulty()) == 0 {
		c.forbidQuarantine()
	}
	for _, span := range s.Episodes() {
		c.run(from + span.From - c.elapsed())
		e := c.startLasting(s.Faults)
		c.run(span.Length())
		e.end()
	}
	if s.Passing() {
		c.run(from + s.Duration - c.elapsed())
		c.runUntil(clients.ProxmoxTimeout, c.formed)
	}
	return clients.Run{From: from, To: c.elapsed()}
}

func (c *Cluster) checkContract(s faults.Scenario, run clients.Run, poweredOff bool) clients.Score {
	fenced := exemption{poweredOff, "the fencing service powers a node off, which ends its trace"}
	impostor, bounded := exemption{contract.Impostor(s), "a clone takes a member's address"}, contract.BoundsStalls(s)
	c.applies(checkEvictions, fenced, impostor)
	c.applies(checkCommits, fenced, impostor, exemption{s.Shrinking, "an option of votequorum permits two quorate partitions"})
	if !c.applies(checkAvailability, fenced) {
		return clients.Score{}
	}
	score, violations := contract.Check(s, run)
	c.log(nil, "score", "%v", score)
	if len(violations) > 0 && c.Plan.Impostor && len(s.CNodes) > 0 && !c.worseThanC(score) {
		c.excused["contract"]++
		violations = nil
	}
	for _, v := range violations {
		c.violate(v.Rule, "%s | %v | %v", v.Text, s, score)
	}
	if c.availability.unbounded = !bounded; bounded {
		c.faults["availability: runs with a bound"]++
	}
	c.faults["score: commits lost"] += score.Lost
	c.faults["score: lost in the last pass"] += score.LastPass
	c.faults["score: two owners"] += score.Owners.Len()
	c.faults["score: hosts reset"] += score.Resets.Hosts().Len()
	return score
}

// drain waits until the messages that have piled up in the send queues are delivered. At the lowest pacing rate, a
// large one takes more than a second.
func (c *Cluster) drain(quiet time.Duration) {
	for before := -1; c.whole && before != c.delivered-c.deliveredToServices; c.run(quiet) {
		before = c.delivered - c.deliveredToServices
	}
}

func measureAvailability(s faults.Scenario, traffic []*trafficClient, from time.Duration) (a availability) {
	healthy := s.Healthy()
	for _, id := range healthy {
		k := traffic[id-1]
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
