//go:build system

package compare

import (
	"fmt"
	"math"
	"os"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/contract"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// readmitTimeout is how long a node may stay out after its fault has ended.
const readmitTimeout = 3 * time.Minute

// onKnet is a scenario with the default timeouts.
func onKnet(nodes, size int, duration time.Duration, f fault.Fault) faults.Scenario {
	return faults.Scenario{Nodes: nodes, Transport: netns.Knet, Token: 3 * time.Second, Duration: duration,
		Traffic: faults.Steady(size), Faults: []fault.Fault{f}}
}

func loss(node, percent int, direction fault.Direction) fault.Fault {
	return fault.Fault{Kind: fault.Loss, Node: node, Percent: float64(percent), Direction: direction}
}

func flap(node int, down, period time.Duration) fault.Fault {
	return fault.Fault{Kind: fault.Flap, Node: node, Down: down, Period: period}
}

// checkAvailable demands that the rules of package contract hold, and that the faulty node returns afterwards.
func checkAvailable(t *testing.T, s faults.Scenario) {
	r := start(t, s, netns.GoDaemon(t))
	o := r.measure()
	t.Logf("%v: %v (%v)", s, o, o.load)
	if o.failed {
		t.Fatal(crashed)
	}
	ended := time.Now()
	r.waitComplete(readmitTimeout)
	t.Logf("the ring is complete %.0f s after the fault", time.Since(ended).Seconds())
	_, violations := contract.Check(s, r.traces())
	for _, v := range violations {
		t.Errorf("%s: %s", v.Rule, v.Text)
	}
}

func TestLastingLoss(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	checkAvailable(t, onKnet(3, 3000, 90*time.Second, loss(3, 50, fault.Both)))
}

func TestLastingFlapping(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	checkAvailable(t, onKnet(4, 200, 88*time.Second, flap(1, 6*time.Second, 8*time.Second)))
}

// A message of 60 kB is more than 40 datagrams, which hardly ever all arrive.
func TestLastingLossOfFragments(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	checkAvailable(t, onKnet(3, 60_000, 90*time.Second, loss(3, 10, fault.Both)))
}

// The round trip to one node rises to 66 ms under a running ring. The test runs alone, so that the window limits
// throughput and the CPU does not.
func TestLastingDelay(t *testing.T) {
	harness.Require(t, harness.Long)
	s := onKnet(3, 100, 0, fault.Fault{Kind: fault.Delay, Node: 3, Delay: 33 * time.Millisecond})
	s.Traffic.Interval, s.Traffic.Burst = time.Second, faults.Batch{Count: math.MaxInt32, Size: 4000}
	runs := []*run{start(t, s, netns.CDaemon()), start(t, s, netns.GoDaemon(t))}
	for _, r := range runs {
		r.StartFaults()
	}
	time.Sleep(2 * time.Second)
	var last [2]event
	var best [2]float64
	for i, r := range runs {
		last[i] = r.latest(1)["delivered"]
		r.burst(1)
	}
	for range 3 {
		time.Sleep(5 * time.Second)
		for i, r := range runs {
			if now := r.latest(1)["delivered"]; now.at > last[i].at {
				best[i] = max(best[i], float64(now.value-last[i].value)/(now.at-last[i].at).Seconds())
				last[i] = now
			}
		}
	}
	t.Logf("messages a second: C %.0f, Go %.0f", best[0], best[1])
	if best[0] == 0 || best[1] < 0.7*best[0] {
		t.Error("want at least 70 % of the C daemon's throughput")
	}
}

// Samples of the range that the simulator sweeps.
func TestLastingFiveMinutes(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for _, row := range []struct {
		nodes, size int
		fault       fault.Fault
	}{
		{3, 100_000, loss(1, 1, fault.Both)},
		{5, 100_000, loss(3, 5, fault.Inbound)},
		{3, 200, loss(2, 15, fault.Both)},
		{5, 10_000, loss(1, 30, fault.Outbound)},
		{3, 60_000, loss(3, 60, fault.Inbound)},
		{5, 200, loss(5, 90, fault.Both)},
		{3, 3000, flap(1, 500*time.Millisecond, time.Second)},
		{5, 200, flap(2, 2*time.Second, 5*time.Second)},
		{3, 100_000, flap(3, 15*time.Second, 20*time.Second)},
		{5, 3000, flap(1, 30*time.Second, time.Minute)},
	} {
		name := fmt.Sprint("loss-", row.fault.Percent)
		if row.fault.Kind == fault.Flap {
			name = fmt.Sprint("flap-", row.fault.Period.Seconds())
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkAvailable(t, onKnet(row.nodes, row.size, 5*time.Minute, row.fault))
		})
	}
}

// Where no eviction can help, the C daemon sets the limit.
func TestLastingWithoutHealthyMajority(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for name, s := range map[string]faults.Scenario{
		"two-nodes-loss": onKnet(2, 3000, time.Minute, loss(2, 30, fault.Both)),
		"two-nodes-flap": onKnet(2, 200, time.Minute, flap(2, 6*time.Second, 8*time.Second)),
		"all-lose-5":     onKnet(3, 60_000, time.Minute, loss(fault.AllNodes, 5, fault.Both)),
		"all-lose-20":    onKnet(5, 200, time.Minute, loss(fault.AllNodes, 20, fault.Both)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := compare(t, s, nil, defaultRounds, harness.LogDir(t))
			t.Log(c)
			if c.verdict() == worse {
				t.Fatalf("worse than the C daemon: %q; logs are in %s", c.worse(), c.logs)
			}
			_ = os.RemoveAll(c.logs)
			if !c.complete {
				t.Skip("skip: a run did not finish, or the machine is overloaded")
			}
		})
	}
}
