//go:build linux

package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/netns"
)

// defaultRounds is how often in a row a difference must appear. Under random loss two runs of one daemon differ too.
const defaultRounds = 4

// round is a scenario on both daemons at the same time, so that they share the load of the machine.
type round struct{ c, ours outcome }

// comparison is the rounds of one scenario.
type comparison struct {
	scenario faults.Scenario
	rounds   []round
	complete bool // no run was skipped or failed to start
	logs     string
}

// worse names the criteria by which corosync-go was worse in every round.
func (c comparison) worse() []string {
	var reasons []string
	for i, r := range c.rounds {
		now := r.ours.worseThan(r.c)
		if i > 0 {
			now = slices.DeleteFunc(now, func(reason string) bool { return !slices.Contains(reasons, reason) })
		}
		reasons = now
	}
	return reasons
}

func (c comparison) String() string {
	var b strings.Builder
	fmt.Fprint(&b, c.scenario)
	for _, r := range c.rounds {
		fmt.Fprintf(&b, "\n    C: %v | Go: %v", r.c, r.ours)
	}
	return b.String()
}

// compare repeats a scenario while corosync-go is worse, up to the given number of rounds.
func compare(t *testing.T, s faults.Scenario, rounds int, logs string) comparison {
	c := comparison{scenario: s, logs: logs}
	ours := netns.GoDaemon(t)
	for len(c.rounds) == 0 || len(c.rounds) < rounds && len(c.worse()) > 0 {
		var outcomes [2]*outcome
		var both sync.WaitGroup
		for i, daemon := range []netns.Daemon{netns.CDaemon(), ours} {
			name := fmt.Sprintf("%s-%d", daemon.Name, len(c.rounds)+1)
			both.Go(func() {
				t.Run(name, func(t *testing.T) {
					r := start(t, s, daemon)
					outcomes[i] = new(r.measure())
					r.saveLogs(filepath.Join(logs, name))
				})
			})
		}
		both.Wait()
		if outcomes[0] == nil || outcomes[1] == nil {
			return c
		}
		c.rounds = append(c.rounds, round{*outcomes[0], *outcomes[1]})
	}
	c.complete = true
	return c
}

// newLogDir creates a directory that outlives the test.
func newLogDir(t *testing.T) string {
	base := os.Getenv("COROSYNC_TEST_ARTIFACTS")
	if base != "" {
		_ = os.MkdirAll(base, 0o755) // MkdirTemp reports the failure
	}
	dir, err := os.MkdirTemp(base, "compare-")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOnlyRepeatedDifferencesCount(t *testing.T) {
	quorum, member := round{ours: outcome{lostQuorum: true}}, round{ours: outcome{lostMember: true}}
	both := round{ours: outcome{lostQuorum: true, lostMember: true}}
	for want, rounds := range map[string][]round{"quorum lost": {both, quorum, both}, "": {quorum, member, both}} {
		if got := strings.Join(comparison{rounds: rounds}.worse(), ", "); got != want {
			t.Errorf("%v: got %q, want %q", rounds, got, want)
		}
	}
}
