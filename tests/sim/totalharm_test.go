//go:build system

package sim

import (
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/seed"
)

type totalHarm struct{ lost, lastPass, owners, reset int }

func (h *totalHarm) add(s clients.Score) {
	h.lost += s.Lost
	h.lastPass += s.LastPass
	h.owners += s.Owners.Len()
	h.reset += s.Resets.Hosts().Len()
}

func (h *totalHarm) compare(t *testing.T, upstream totalHarm) {
	t.Helper()
	t.Logf("ours %+v, upstream's rules %+v", *h, upstream)
	if h.lost > upstream.lost || h.lost+h.lastPass > upstream.lost+upstream.lastPass || h.owners > upstream.owners {
		t.Fail()
	}
}

// searchHarm plays scenarios with both rules, and compares the totals. They include all that the contract exempts: C nodes, clones,
// and messages that were sent with the token. check gets each seed's violations of the rules that protect commits, owners and hosts.
func searchHarm(t *testing.T, count uint64, draw func(uint64) faults.Scenario, check func(faults.Scenario, []Violation, availability, clients.Score)) {
	t.Helper()
	harness.Require(t, harness.Long)
	rules := []string{"lost-commit", "two-owners", "forbidden-eviction", "early-eviction", "healthy-evicted", "late-readmission"}
	first, seeds := seed.Range(t, 1, count)
	workers := uint64(runtime.GOMAXPROCS(0))
	var (
		ours, upstream totalHarm
		mu             sync.Mutex
		wg             sync.WaitGroup
	)
	for worker := range workers {
		wg.Go(func() {
			for n := first + worker; n < first+seeds; n += workers {
				r, a := runScenario(draw(n), Options{LogLevel: -1})
				theirs := upstreamScore(draw(n))
				check(draw(n), slices.DeleteFunc(r.Violations, func(v Violation) bool { return !slices.Contains(rules, v.Property) }), a, theirs)
				mu.Lock()
				ours.add(a.score)
				upstream.add(theirs)
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	ours.compare(t, upstream)
}

func TestTotalHarm(t *testing.T) {
	searchHarm(t, 2000, faults.DrawAny, func(s faults.Scenario, violations []Violation, _ availability, _ clients.Score) {
		for _, v := range violations {
			t.Errorf("seed %d: %v", s.Seed, v)
		}
	})
}

// A node that hardly runs and is also cut off loses quorum only by its own timeouts. With sbd's default timeout it can be a second
// owner, but only where it is one with upstream's rules, and never with the advised timeouts.
func TestCompoundHarm(t *testing.T) {
	searchHarm(t, 500, faults.DrawCompound, func(s faults.Scenario, violations []Violation, a availability, upstream clients.Score) {
		for _, v := range violations {
			if v.Property != "two-owners" || a.score.Owners != upstream.Owners {
				t.Errorf("seed %d: %v", s.Seed, v)
			}
		}
		if stale := a.run.StaleQuorum(); stale+advisedReset >= advisedTakeover(s) && !slices.Contains(s.CNodes, s.Writer) {
			t.Errorf("seed %d: %v: quorum outlasts the eviction by %v", s.Seed, s, stale)
		}
	})
}
