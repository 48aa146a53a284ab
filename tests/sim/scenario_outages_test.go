//go:build system

package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/seed"
)

// Each outage is below the token timeout, and the node works for only a few rotations in between. The catalogue rarely draws that.
func TestOutagesInCloseSuccession(t *testing.T) {
	t.Parallel()
	first, count := seed.Range(t, 1, seedCount(120))
	for n := first; n < first+count; n++ {
		s, r := faults.DrawAny(2*n+1), rand.New(rand.NewPCG(n, 1))
		f := fault.Fault{Kind: fault.Flap, Node: s.Writer, Down: min(s.TokenTimeout()*3/4, time.Duration(1+r.IntN(3))*900*time.Millisecond)}
		if f.Period = f.Down + time.Duration(1+r.IntN(2))*100*time.Millisecond; n%4 == 0 {
			f.Kind = fault.SlowCPU
		}
		s.Faults, s.CNodes, s.Duration = []fault.Fault{f}, nil, 40*time.Second
		if _, a := available(t, s); a.score.Resets.Pacemaker != 0 {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// One host fails while another keeps pausing, as a VM does during snapshots.
func TestShortPausesBesideAFailedHost(t *testing.T) {
	t.Parallel()
	for n := range uint64(6) {
		s := fiveMinutes(n, 5, 200, fault.Fault{Kind: fault.Isolate, Node: 1})
		pause := time.Duration(1000+200*n) * time.Millisecond
		s.Duration, s.Faults = 40*time.Second, append(s.Faults, fault.Fault{Kind: fault.SlowCPU, Node: 3, Down: pause, Period: pause + 300*time.Millisecond})
		if _, a := available(t, s); a.score.Resets.Pacemaker.Len() != 1 {
			t.Errorf("%v: %v", s, a.score)
		}
	}
}
