//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// The traffic of the extensions must not turn a fault that upstream survives into an eviction.

// masked requires that no host is reset, and that the writes of healthy nodes take less than the failure timeout.
func masked(t *testing.T, length time.Duration, s faults.Scenario) {
	t.Helper()
	s.Token, s.Duration = time.Second, length
	_, a := available(t, s)
	if a.score.Resets.Count() > 0 {
		t.Errorf("seed %d: %v", s.Seed, a.score)
	}
	for _, id := range s.Healthy() {
		for _, e := range a.run.Traces[id-1] {
			if took := e.At - e.Sent; e.Write.Sender == id && took > s.FailureTimeout() {
				t.Fatalf("seed %d: a write of node %d took %v", s.Seed, id, took)
			}
		}
	}
}

// The link carries the ring, with a short stall now and then, but not the probes at their full rate and size.
func TestProbesDoNotFillANarrowLink(t *testing.T) {
	t.Parallel()
	for nodes := 4; nodes <= 7; nodes++ {
		narrow := fault.Fault{Kind: fault.Narrow, Node: 1 + nodes%2, BitsPerSecond: 256_000, Delay: time.Second}
		masked(t, 2*time.Minute, fiveMinutes(3, nodes, 200, narrow))
	}
}

func TestProbesDoNotExpireReorderedFragments(t *testing.T) {
	t.Parallel()
	masked(t, 2*time.Minute, fiveMinutes(1, 7, 10_000, fault.Fault{Kind: fault.Jitter, Node: 7, Delay: 300 * time.Millisecond}))
}

// In a longer run, the C node falls behind by more than Proxmox VE's watchdog allows, as it does among C nodes.
func TestRetransmissionsLeaveRoomInTheWindow(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		loss := fault.Fault{Kind: fault.Loss, Node: 2, Percent: 30, Direction: fault.Inbound}
		masked(t, 70*time.Second, mixedRing(seed, 4, []int{2}, faults.Pacemaker(), loss))
	}
}

// These links cannot carry the ring. Fewer probes must not delay the eviction.
func TestThinnedProbesStillFindAnOverloadedLink(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{1921, 3149, 6083, 8641} {
		available(t, faults.DrawAny(seed))
	}
}

// The losses on the narrow link lower the pacing rate of the others, who still have pmxcfs's state to send after the eviction.
func TestPacingEndsWithAnEviction(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		s := fiveMinutes(seed, 3, 200, fault.Fault{Kind: fault.Narrow, Node: 3, BitsPerSecond: 1_000_000, Delay: 100 * time.Millisecond})
		s.Token, s.Duration, s.Traffic = time.Second, 40*time.Second, faults.Pmxcfs()
		if _, a := available(t, s); a.score.Longest > contract.LongestStall(s) {
			t.Errorf("seed %d: %v", seed, a.score)
		}
	}
}
