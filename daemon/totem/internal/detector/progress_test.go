package detector

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// roundsInStall returns the times of a node's first rounds of probes.
func roundsInStall(cfg Config, rounds int) (times []clock.Instant) {
	d := new(Detector)
	d.Configure(cfg)
	d.Progress(start, false)
	for now := start; len(times) < rounds; {
		now = d.NextRound(now)
		if len(d.Round(now, start, cfg.Nodes).Probe) > 0 {
			times = append(times, now)
		}
	}
	return times
}

func withShortToken(size int) Config {
	cfg := Config{Token: time.Second, Consensus: 1200 * ms, Echo: true}
	for i := range size {
		cfg.Nodes = append(cfg.Nodes, totem.NodeID(1000*(i+1)))
	}
	cfg.Self = cfg.Nodes[0]
	return cfg
}

func TestProbeRateOfTheCluster(t *testing.T) {
	for _, size := range []int{3, 10, 11, 64, 128, totem.MaxNodes} {
		times := roundsInStall(withShortToken(size), Rounds+1)
		rate := float64(Rounds*size*(size-1)) / times[Rounds].Sub(times[0]).Seconds()
		if rate > 2000*1.02 { // the variation of the interval is not quite symmetric
			t.Errorf("%d nodes send %.0f probes per second", size, rate)
		}
	}
}

func TestProbesAreStaggered(t *testing.T) {
	for _, size := range []int{3, 10, 11, 64, totem.MaxNodes} {
		cfg := withShortToken(size)
		var all []clock.Instant
		for _, cfg.Self = range cfg.Nodes {
			times := roundsInStall(cfg, 4)
			if delay := times[0].Sub(start) - probeAfter; delay >= cfg.interval() || size <= 10 && delay != 0 {
				t.Errorf("%d nodes: node %d starts %v late", size, cfg.Self, delay)
			}
			all = append(all, times...)
		}
		slices.Sort(all)
		const burst = 20 // the last group of one round can meet the first of the next
		for i := burst; i < len(all); i++ {
			if span := all[i].Sub(all[i-burst]); span < 25*ms {
				t.Fatalf("%d nodes: more than %d of them probe within %v", size, burst, span)
			}
		}
	}
}
