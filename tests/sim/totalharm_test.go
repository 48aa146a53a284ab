//go:build system

package sim

import (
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

// The totals include all that the contract exempts: C nodes, clones, and messages that were sent with the token.
func TestTotalHarm(t *testing.T) {
	harness.Require(t, harness.Long)
	first, seeds := seed.Range(t, 1, 2000)
	var ours, upstream totalHarm
	var wg sync.WaitGroup
	wg.Go(func() {
		for n := range seeds {
			upstream.add(upstreamScore(faults.DrawAny(first + n)))
		}
	})
	for n := range seeds {
		_, a := runScenario(faults.DrawAny(first+n), Options{LogLevel: -1})
		ours.add(a.score)
	}
	wg.Wait()
	ours.compare(t, upstream)
}
