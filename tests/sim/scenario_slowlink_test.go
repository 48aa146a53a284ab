//go:build system

package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// slowLink saturates the link of one node, with a queue that holds many JOINs. Frames that are sent after the fault overtake the queued ones.
func slowLink(seed uint64, nodes, slow int, queue time.Duration) faults.Scenario {
	s := fiveMinutes(seed, nodes, 10_000, fault.Fault{Kind: fault.Saturated, Node: slow, Percent: 102, Delay: queue, BitsPerSecond: 10_000_000})
	s.Faults = append(s.Faults, fault.Fault{Kind: fault.Jitter, Node: slow, Delay: 100 * time.Millisecond})
	s.Token, s.Duration, s.Writer = time.Second, 40*time.Second, slow
	return s
}

func TestFailedMergesOverASlowLinkEnd(t *testing.T) {
	t.Parallel()
	for n := range sample(36) {
		nodes := []int{3, 5}[n%2]
		s := slowLink(uint64(n), nodes, 1+n%3, []time.Duration{400, 800}[n/2%2]*time.Millisecond)
		s.Transport = []string{"knet", "udpu", "udp"}[n/4%3]
		if r, _ := available(t, s); r.Rings > 20*nodes {
			t.Errorf("seed %d: %d rings per node: %v", n, r.Rings/nodes, s)
		}
	}
}

// On udpu, the slow node cannot probe the C node, which would adopt its list of failed nodes.
func TestSlowNodeTakesNoCNodeWithIt(t *testing.T) {
	t.Parallel()
	for n := range sample(12) {
		s := slowLink(uint64(n), 5, 1+n%2, 800*time.Millisecond)
		s.Transport, s.CNodes = "udpu", []int{3 + n%3}
		if _, a := available(t, s); a.score.Resets.Pacemaker != clients.SetOf(s.Writer) || !a.score.Owners.Empty() {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// Between its outages the link loses packets, so that only some of the nodes see an outage end.
func TestFlappingLossyNodeYieldsFirst(t *testing.T) {
	t.Parallel()
	for n := range 60 {
		s := fiveMinutes(uint64(n), 3+n%3, 3000, fault.Fault{Kind: fault.Loss, Node: 2, Percent: float64(8 + n%13)})
		down := s.FailureTimeout() * 3 / 4
		s.Faults = append(s.Faults, fault.Fault{Kind: fault.Delay, Node: 2, Delay: time.Duration(70+n*4) * time.Millisecond},
			fault.Fault{Kind: fault.Flap, Node: 2, Down: down, Period: down + 2*time.Second})
		s.Duration = 25 * time.Second
		if _, a := runScenario(s, Options{LogLevel: -1}); a.run.StaleQuorum() > time.Second || a.score.Resets.Hosts() != clients.SetOf(2) {
			t.Errorf("seed %d: %v: quorum for %v after the eviction, %v", n, s, a.run.StaleQuorum(), a.score)
		}
	}
}

// The node withdraws by its own clock before the others have seen it miss a probe after the deadline.
func TestSlowNodeIsQuarantinedAfterItsWithdrawal(t *testing.T) {
	t.Parallel()
	for n := range 12 {
		delay := time.Duration(600+50*n) * time.Millisecond
		s := fiveMinutes(uint64(n), 3, 200, fault.Fault{Kind: fault.Delay, Node: 3, Delay: delay})
		s.Faults, s.Duration = append(s.Faults, fault.Fault{Kind: fault.Jitter, Node: 3, Delay: delay * 3 / 2}), time.Minute
		_, a := runScenario(s, Options{LogLevel: -1})
		trace := a.run.Traces[0]
		left := slices.IndexFunc(trace, func(e clients.Event) bool { return e.Kind == clients.Left })
		if left < 0 {
			t.Fatalf("seed %d: %v: no eviction", n, s)
		}
		if after := faults.MeasureGaps(a.run.Commits(1), trace[left].At, a.run.To); after.Stalled > 0 {
			t.Errorf("seed %d: %v: stalled for %v after the eviction", n, s, after.Stalled)
		}
	}
}

// farLink delays the packets of one node by up to 2.5 times a delay, and loses some.
func farLink(seed uint64, nodes, far int, delay time.Duration) faults.Scenario {
	s := fiveMinutes(seed, nodes, 200, fault.Fault{Kind: fault.Delay, Node: far, Delay: delay})
	s.Faults = append(s.Faults, fault.Fault{Kind: fault.Jitter, Node: far, Delay: delay * 3 / 2}, fault.Fault{Kind: fault.Loss, Node: far, Percent: 5})
	s.Duration, s.Writer = 40*time.Second, far
	return s
}

// The eviction, or a late JOIN of the evicted node, meets the last rotation of a recovery. A C node cannot complete that without the token.
func TestEvictionOverASlowLinkSparesCNodes(t *testing.T) {
	t.Parallel()
	for n := range 60 {
		s := farLink(uint64(n), 5, 4, time.Duration(550+10*n)*time.Millisecond)
		s.Transport, s.CNodes = []string{"knet", "udpu"}[n%2], []int{[]int{1, 5}[n/2%2]}
		if _, a := runScenario(s, Options{LogLevel: -1}); !a.score.Resets.Among(clients.SetOf(s.Healthy()...)).Hosts().Empty() {
			t.Errorf("seed %d: %v: %v", n, s, a.score)
		}
	}
}

// The node runs too briefly for any round trip, so it cannot be told of its eviction.
func TestPausingNodeBehindASlowLinkWithdraws(t *testing.T) {
	t.Parallel()
	for n := range sample(uint64(32)) {
		s := faults.DrawCompound(2394)
		s.Seed, s.Duration = s.Seed+n, 20*time.Second
		if _, a := runScenario(s, Options{LogLevel: -1}); !a.score.Owners.Empty() {
			t.Errorf("seed %d: %v: %v", s.Seed, s, a.score)
		}
	}
}
