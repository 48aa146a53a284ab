package detector

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// roundsInStall returns the times of a node's first rounds of probes.
func roundsInStall(cfg Config, rounds int) (times []clock.Instant) {
	d := new(Detector)
	d.Configure(cfg)
	d.Progress(start, false)
	for now := start; len(times) < rounds; {
		now = d.NextRound(now)
		if len(d.Round(now, start, cfg.Nodes, false).Probe) > 0 {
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

func TestStallsThatStartProbes(t *testing.T) {
	const stalls = 100
	for _, c := range []struct {
		nodes        int
		stall, pause time.Duration
		tolerated    int
	}{
		{10, 310 * ms, time.Hour, 0},
		{128, 290 * ms, 0, stalls},
		{128, 10 * time.Second, 200 * time.Second, stalls},
		{128, 9 * time.Second, time.Second, 4},
		{128, 41 * time.Second, time.Hour, 0},
	} {
		cfg, d, now := withShortToken(c.nodes), new(Detector), start
		cfg.Token, cfg.Consensus = 80*time.Second, 96*time.Second
		d.Configure(cfg)
		d.Progress(now, false)
		count := 0
		for ; count < stalls && d.NextRound(now) > now.Add(c.stall); count++ {
			now = now.Add(c.stall)
			d.Progress(now, true)
			now = now.Add(c.pause)
			d.Progress(now, false)
		}
		if count != c.tolerated {
			t.Errorf("%+v: probes start after %d stalls", c, count)
		}
	}
}

func TestProbesAreStaggered(t *testing.T) {
	for _, size := range []int{3, 10, 11, 64, totem.MaxNodes} {
		cfg := withShortToken(size)
		d := new(Detector)
		d.Configure(cfg)
		var all []clock.Instant
		for _, cfg.Self = range cfg.Nodes {
			times := roundsInStall(cfg, 4)
			if delay := times[0].Sub(start) - max(tuning.ProbeAfter, d.tolerance()); delay >= d.Monitor.Interval || size <= 10 && delay != 0 {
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
