package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// NewLastingPlan stands for the scenario that a seed draws from the catalogue of lasting and passing faults.
func NewLastingPlan(seed uint64) Plan { return Plan{Seed: seed, Lasting: true} }

// availability is the worst that a healthy node has seen while the faults lasted.
type availability struct {
	faults.Gaps
	lostQuorum, evicted bool
	score               clients.Score // of the whole run
	run                 clients.Run
}

// scenarioPlan returns the cluster of a scenario.
func scenarioPlan(s faults.Scenario) Plan {
	delay := between(rand.New(rand.NewPCG(s.Seed, 0x6c617374)), 100*time.Microsecond, 4*time.Millisecond)
	return Plan{
		Seed: s.Seed, Lasting: true, Nodes: s.Nodes, Transport: s.Transport, CRules: s.CNodes, ColdStart: true,
		TokenMs: []int{int(s.TokenTimeout().Milliseconds())}, Calm: simnet.Conditions{Delay: delay, Jitter: delay / 4},
		SpyEvery: 2 * time.Second, Story: []Fault{}, Votes: s.Votes, DeviceVotes: s.DeviceVotes(), AutoTieBreaker: s.TieBreaker,
	}
}

// runScenario checks the rules of package contract, and all other properties.
func runScenario(s faults.Scenario, opt Options) (*Result, availability) {
	c := New(s.Seed, scenarioPlan(s), opt)
	c.log(nil, "scenario", "%v", s)
	c.Start()
	if !c.runUntil(c.bound(), c.formed) {
		c.violate("liveness", "the cluster does not form: %s", c.states())
		return c.Judge(), availability{}
	}
	if s.Device != "" {
		c.startQnetd(s.Device)
	}
	traffic := c.startTraffic(s.Traffic)
	c.run(c.exp(time.Second))
	run := c.playEpisodes(s, traffic)
	a := measureAvailability(s, traffic, run.From)
	c.Heal()
	c.run(2 * time.Second) // the longest queues drain
	c.Settle()
	c.drain(s.TokenTimeout())
	for _, k := range traffic {
		run.Traces = append(run.Traces, k.finishTrace())
	}
	s.Pinned = !c.Plan.Impostor && len(s.Faults) == 1 // while the original is unreachable, the clone passes for its restart
	a.run, a.score = run, c.checkContract(s, run)
	return c.Judge(), a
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

func (c *Cluster) checkContract(s faults.Scenario, run clients.Run) clients.Score {
	if c.stormed {
		return clients.Score{}
	}
	score, violations := contract.Check(s, run)
	c.log(nil, "score", "%v", score)
	if len(violations) > 0 && c.Plan.Impostor && len(s.CNodes) > 0 && !worseThanC(s, score) {
		c.excused["contract"]++
		violations = nil
	}
	for _, v := range violations {
		c.violate(v.Rule, "%s | %v | %v", v.Text, s, score)
	}
	if contract.HealthyMajority(s) {
		c.faults["availability checked"]++
	}
	c.faults["score: commits lost"] += score.Lost
	c.faults["score: lost in the last pass"] += score.LastPass
	c.faults["score: two owners"] += score.Owners.Len()
	if score.Lost > 0 || score.Owners != 0 { // the contract permits some, as upstream's rules do
		c.faults[fmt.Sprintf("score: loss or two owners, seed %d", s.Seed)]++
	}
	c.faults["score: hosts reset"] += score.Resets.Hosts().Len()
	return score
}

// worseThanC repeats a mixed scenario with C's rules on all nodes, which are the only measure once a C node has taken a clone
// for a member. It ignores the time stalled.
func worseThanC(s faults.Scenario, score clients.Score) bool {
	if len(s.CNodes) == s.Nodes {
		return false
	}
	return slices.ContainsFunc(score.WorseThan(upstreamScore(s)), func(c clients.Criterion) bool { return c != clients.TimeStalled })
}

// upstreamScore plays a scenario with C's rules on all nodes.
func upstreamScore(s faults.Scenario) clients.Score {
	s.CNodes = slices.Sorted(slices.Values(slices.Concat(s.Healthy(), s.Faulty())))
	_, upstream := runScenario(s, Options{LogLevel: -1})
	return upstream.score
}

// drain waits until the messages that have piled up in the send queues are delivered. At the lowest pacing rate, a
// large one takes more than a second.
func (c *Cluster) drain(quiet time.Duration) {
	for before := -1; c.whole && before != c.delivered; c.run(quiet) {
		before = c.delivered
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
