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

// Tokens get through for many seconds, but messages do not. The side that loses the device's vote must not commit all that its
// clients have written in that time.
func TestStalledRingWithADeviceAccumulatesNoWrites(t *testing.T) {
	t.Parallel()
	const writesInTwoSeconds = 8
	splits := 0
	for n := range sample(uint64(120)) {
		s := fiveMinutes(n, 2, 3000, fault.Fault{Kind: fault.Loss, Node: 2, Percent: 90})
		s.Device, s.Token, s.Duration = faults.FFSplit, 3*time.Second, 40*time.Second
		if n%2 == 1 { // the first messages can still be delivered, when the send queue is long
			s.Traffic, s.Token, s.Faults[0].Direction = faults.Pmxcfs(), time.Second, fault.Outbound
			s.Faults = append(s.Faults, fault.Fault{Kind: fault.SlowCPU, Node: 2, Down: time.Second / 4, Period: time.Second / 2})
		}
		_, a := available(t, s)
		if splits += a.score.Resets.Pacemaker.Len(); a.score.Lost+a.score.LastPass > writesInTwoSeconds {
			t.Errorf("seed %d: %v", n, a.score)
		}
	}
	if splits == 0 {
		t.Error("no ring has split")
	}
}

// The link fails while the stalls of a lossy period still make messages wait for receipts.
func TestLosingSideLearnsOfTheVoteFirst(t *testing.T) {
	t.Parallel()
	refused := 0
	for n := range uint64(20) {
		s := fiveMinutes(n, 2, 200, fault.Fault{Kind: fault.Loss, Node: 2, Percent: 70, Direction: fault.Outbound})
		s.Faults = append(s.Faults, fault.Fault{Kind: fault.Flap, Node: 2, Down: 8 * time.Second, Period: 20 * time.Second})
		s.Device, s.Token, s.Duration = faults.FFSplit, time.Second, 35*time.Second
		_, a := available(t, s)
		for _, lost := range a.run.LostCommits() {
			if lost.At-lost.Sent > s.TokenTimeout() && lost.At < a.run.To {
				t.Errorf("seed %d: a write of %v was committed at %v, and lost", n, lost.Sent, lost.At)
			}
		}
		if slices.ContainsFunc(a.run.Traces[1], func(e clients.Event) bool { return e.Kind == clients.Inquorate }) {
			refused++
		}
	}
	if refused == 0 {
		t.Error("node 2 has never lost the vote")
	}
}
