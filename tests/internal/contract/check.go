package contract

import (
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Violation is a broken rule. Times in Text count from the start of the first fault.
type Violation struct{ Rule, Text string }

type checker struct {
	s       faults.Scenario
	run     clients.Run
	score   clients.Score
	healthy clients.Set
	found   []Violation
}

// Check returns the score of a run and the first violation of each rule. The faults start at run.From, and the traces
// continue until the cluster has recovered.
func Check(s faults.Scenario, run clients.Run) (clients.Score, []Violation) {
	c := checker{s: s, run: run, score: run.Score(s.Healthy()), healthy: clients.SetOf(s.Healthy()...)}
	if !s.Shrinking {
		c.owners()
	}
	if HealthyMajority(s) {
		c.healthyNodes()
	}
	if Impostor(s) {
		return c.score, c.found
	}
	if !s.Shrinking {
		c.commits()
	}
	c.earlyEviction()
	c.readmission()
	if HealthyMajority(s) {
		c.toleratedNodes()
	}
	if BoundsStalls(s) {
		c.stalls()
	}
	if HealthyMajority(s) && !s.NoQuarantine {
		c.probation()
	}
	return c.score, c.found
}

func (c *checker) fail(rule, format string, args ...any) {
	if !slices.ContainsFunc(c.found, func(v Violation) bool { return v.Rule == rule }) {
		c.found = append(c.found, Violation{rule, fmt.Sprintf(format, args...)})
	}
}

func (c *checker) since(at time.Duration) time.Duration {
	return (at - c.run.From).Round(time.Millisecond)
}

// commits permits a minority to commit only what it has sent with the token, as plain Totem does.
func (c *checker) commits() {
	if c.score.Lost == 0 {
		return
	}
	receivers := map[clients.Write][]int{}
	for i, trace := range c.run.Traces {
		for _, e := range trace {
			if e.Kind == clients.Delivered {
				receivers[e.Write] = append(receivers[e.Write], i+1)
			}
		}
	}
	// If the minority's copy has won the merge, the offending writes are not the lost ones.
	for _, id := range c.run.All().IDs() {
		commits := c.run.Commits(id)
		for _, e := range c.run.Traces[id-1] {
			if e.Bypassed && !c.s.HaveMostVotes(receivers[e.Write]) && slices.Contains(commits, e.At) {
				c.fail("lost-commit", "at %v node %d commits a write without the token that only %v deliver", c.since(e.At), id, receivers[e.Write])
			}
		}
	}
}

// owners exempts C nodes, which keep their quorum for as long as their membership changes fail. A clone with most of the
// votes has quorum by itself.
func (c *checker) owners() {
	if Impostor(c.s) && c.s.HaveMostVotes(c.s.Faulty()) {
		return
	}
	if owners := c.score.Owners.Without(clients.SetOf(c.s.CNodes...)); !owners.Empty() {
		c.fail("two-owners", "nodes %v remain owners after a takeover", owners)
	}
}
