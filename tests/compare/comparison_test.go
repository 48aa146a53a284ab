//go:build linux

package compare

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// defaultRounds is how often in a row a difference must appear. Under random loss two runs of one daemon differ too.
const defaultRounds = 4

// maxOverloaded is the number of rounds on an overloaded machine after which a scenario is abandoned.
const maxOverloaded = 3

// round is a scenario on both daemons at the same time, so that they share the load of the machine.
type round struct{ c, ours outcome }

// comparison is the rounds of one scenario.
type comparison struct {
	scenario   faults.Scenario
	accepted   acceptance
	rounds     []round
	overloaded []load // of the discarded rounds
	complete   bool   // the rounds suffice for a verdict
	logs       string
}

// worse names the criteria by which corosync-go was worse in every round.
func (c comparison) worse() []clients.Criterion {
	var reasons []clients.Criterion
	for i, r := range c.rounds {
		now := r.ours.worseThan(r.c)
		if i > 0 {
			now = slices.DeleteFunc(now, func(reason clients.Criterion) bool { return !slices.Contains(reasons, reason) })
		}
		reasons = now
	}
	return reasons
}

// unaccepted is worse without the accepted differences.
func (c comparison) unaccepted() []clients.Criterion {
	return slices.DeleteFunc(c.worse(), func(reason clients.Criterion) bool { return c.accepted[reason] != "" })
}

// evictsToEndStalls reports whether more hosts are reset only because corosync-go evicts faulty nodes, which the
// scenario justifies, while the C daemon keeps them and stalls.
func (c comparison) evictsToEndStalls() bool {
	if worse := c.worse(); len(worse) == 0 || worse[0] != clients.HostsReset || contract.EarliestEviction(c.scenario) == contract.Never {
		return false
	}
	return !slices.ContainsFunc(c.rounds, func(r round) bool {
		kept := r.ours.Resets.Pacemaker.Without(r.c.Resets.Pacemaker)
		return kept.Empty() || r.c.Stalled == 0 || r.ours.Resets.Among(clients.SetOf(c.scenario.Healthy()...)).Count() > 0
	})
}

func (c comparison) String() string {
	var b strings.Builder
	fmt.Fprint(&b, c.scenario)
	for _, r := range c.rounds {
		fmt.Fprintf(&b, "\n    C: %v | Go: %v | %v", r.c, r.ours, r.c.load)
	}
	if len(c.overloaded) > 0 {
		fmt.Fprintf(&b, "\n    rounds discarded because the machine was overloaded: %q; lower JOBS", c.overloaded)
	}
	return b.String()
}

// compare repeats a scenario while corosync-go is worse in a way that is not accepted, up to the given number of rounds.
func compare(t *testing.T, s faults.Scenario, accepted acceptance, rounds int, logs string) comparison {
	c := comparison{scenario: s, accepted: accepted, logs: logs}
	for len(c.rounds) == 0 || len(c.rounds) < rounds && len(c.unaccepted()) > 0 {
		r, ok := playRound(t, s, len(c.rounds)+len(c.overloaded)+1, logs)
		if !ok {
			return c
		}
		if !r.c.load.excessive() {
			c.rounds = append(c.rounds, r)
		} else if c.overloaded = append(c.overloaded, r.c.load); len(c.overloaded) == maxOverloaded {
			return c
		}
	}
	c.complete = true
	return c
}

// playRound returns false if a run was skipped or failed to start.
func playRound(t *testing.T, s faults.Scenario, number int, logs string) (round, bool) {
	harness.Admit(t) // one share for both clusters, which wait for each other
	var outcomes [2]*outcome
	var formed, finished sync.WaitGroup
	formed.Add(len(outcomes))
	for i, daemon := range []netns.Daemon{netns.CDaemon(), netns.GoDaemon(t)} {
		name, ready := fmt.Sprintf("%s-%d", daemon.Name, number), sync.OnceFunc(formed.Done)
		finished.Go(func() {
			defer ready()
			t.Run(name, func(t *testing.T) {
				r := start(t, s, daemon)
				ready()
				formed.Wait()
				outcomes[i] = new(r.measure())
				r.saveLogs(filepath.Join(logs, name))
			})
		})
	}
	finished.Wait()
	if outcomes[0] == nil || outcomes[1] == nil {
		return round{}, false
	}
	return round{*outcomes[0], *outcomes[1]}, true
}

func TestOnlyRepeatedDifferencesCount(t *testing.T) {
	lost, failed := round{ours: outcome{Score: clients.Score{Lost: 1}}}, round{ours: outcome{failed: true}}
	both := round{ours: outcome{Score: lost.ours.Score, failed: true}}
	for want, rounds := range map[string][]round{"[lost commits]": {both, lost, both}, "[]": {lost, failed, both}} {
		if got := fmt.Sprint(comparison{rounds: rounds}.worse()); got != want {
			t.Errorf("%v: got %q, want %q", rounds, got, want)
		}
	}
}
