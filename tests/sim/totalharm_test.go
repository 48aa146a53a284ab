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

// The totals include all that the contract exempts: C nodes, clones, and messages that were sent with the token. Each seed must
// also keep the rules that protect commits, owners and hosts.
func TestTotalHarm(t *testing.T) {
	harness.Require(t, harness.Long)
	rules := []string{"lost-commit", "two-owners", "forbidden-eviction", "early-eviction", "healthy-evicted", "late-readmission"}
	first, seeds := seed.Range(t, 1, 2000)
	workers := uint64(runtime.GOMAXPROCS(0))
	var (
		ours, upstream totalHarm
		mu             sync.Mutex
		wg             sync.WaitGroup
	)
	for worker := range workers {
		wg.Go(func() {
			for n := first + worker; n < first+seeds; n += workers {
				r, a := runScenario(faults.DrawAny(n), Options{LogLevel: -1})
				for _, v := range r.Violations {
					if slices.Contains(rules, v.Property) {
						t.Errorf("seed %d: %v", n, v)
					}
				}
				theirs := upstreamScore(faults.DrawAny(n))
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
