package sim

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// twinRounds is how often in a row a run must be worse than its twin. Single runs differ by chance, in both directions.
const twinRounds = 6

// twin returns the plan with C's rules on all nodes. They ignore silence_timeout, so the twin gets the same detection time by its
// token timeout.
func (p Plan) twin() Plan {
	if p.scenario().Silence > 0 && len(p.CRules) == 0 {
		p.TokenMs = slices.Repeat([]int{min(p.TokenMs[0], p.SilenceMs*5/11)}, p.Nodes)
	}
	p.CRules = nil
	for i := range p.Nodes {
		p.CRules = append(p.CRules, i+1)
	}
	return p
}

// upstreamScore plays a scenario with C's rules on all nodes.
func upstreamScore(s faults.Scenario) clients.Score {
	return play(scenarioPlan(s).twin(), Options{LogLevel: -1}).availability.score
}

// worseThanC repeats a mixed run with C's rules on all nodes, which are the only measure once a C node has taken a clone
// for a member. It ignores the time stalled.
func (c *Cluster) worseThanC(score clients.Score) bool {
	if len(c.Plan.CRules) == c.Plan.Nodes {
		return false
	}
	upstream := play(c.drawn.twin(), Options{LogLevel: -1}).availability.score
	return slices.ContainsFunc(score.WorseThan(upstream), func(c clients.Criterion) bool { return c != clients.TimeStalled })
}

// harm is the score of the nodes that no fault singles out, or of all if there is none. To evict a faulty node is no harm.
func (a availability) harm(s faults.Scenario) clients.Score {
	observers := s.Healthy()
	if len(observers) == 0 {
		observers = s.Faulty()
	}
	score := a.run.Score(observers)
	score.Resets = score.Resets.Among(clients.SetOf(s.Healthy()...))
	if s.Shrinking { // both sides may commit, and the sooner they do, the more the merge undoes
		score.Lost, score.Owners = 0, clients.Set{}
	}
	return score
}

// judgeByTwin judges the availability of a run for which the contract has no bound. Each further round repeats the plan with
// another seed, and the twin runs only if there is harm.
func (r *Result) judgeByTwin(p Plan) {
	s, ours, theirs := p.scenario(), r.availability, availability{}
	// C's rules have no safe messages, and fewer rare paths. Both cost time, so the twin and the further rounds lack them.
	p.SafeEvery, p.Buggify = 0, 0
	twin := p.twin()
	// A hung disk stops a C daemon, and thereby ends its other faults.
	twin.During = slices.DeleteFunc(slices.Clone(p.During), func(f fault.Fault) bool {
		return f.Kind == fault.HungDisk && len(p.During) > 1 && !slices.Contains(p.CRules, f.Node)
	})
	var worse []clients.Criterion
	for round := range uint64(twinRounds) {
		if round > 0 {
			p.Seed = hashOf(r.Seed, round)<<3 | r.Seed%8 // the low bits select the kind of clone
			ours = play(p, Options{LogLevel: -1}).availability
		}
		if !ours.unbounded || len(ours.harm(s).WorseThan(clients.Score{})) == 0 {
			return
		}
		r.Faults["availability: runs with C's rules"]++
		twin.Seed = p.Seed
		if theirs = play(twin, Options{LogLevel: -1}).availability; !theirs.unbounded {
			r.Unjudged[checkAvailability] = "the run with C's rules ends early"
			return
		}
		now := ours.harm(s).WorseThan(theirs.harm(s))
		if round == 0 {
			worse = now
		}
		if worse = slices.DeleteFunc(worse, func(c clients.Criterion) bool { return !slices.Contains(now, c) }); len(worse) == 0 {
			return
		}
	}
	text := fmt.Sprintf("%v in %d rounds | %v | last round: %v | with C's rules: %v", worse, twinRounds, s, ours.harm(s), theirs.harm(s))
	r.Violations = append(r.Violations, Violation{"worse-than-c", text})
}
