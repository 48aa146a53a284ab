package detector

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
)

func TestMembershipChangesThatUseTolerance(t *testing.T) {
	const tolerance, stall = 40 * time.Second, 10 * time.Second
	for name, c := range map[string]struct {
		failed []bool // for each new membership
		used   time.Duration
	}{
		"same members":          {nil, stall},
		"starts and exits":      {[]bool{false, false}, 0},
		"failure":               {[]bool{true}, stall},
		"failure, then a start": {[]bool{true, false}, stall},
	} {
		cfg, d, now := withShortToken(128), new(Detector), start
		cfg.Token = 2 * tolerance
		d.Configure(cfg)
		d.Progress(now, false)
		for _, failed := range c.failed {
			d.Changed(failed)
		}
		if got := d.NextRound(now).Sub(now); got != tolerance {
			t.Errorf("%s: a lasting stall starts probes after %v", name, got)
		}
		for _, used := range []time.Duration{c.used, c.used + stall} { // the second stall has no explanation
			now = now.Add(stall)
			d.Progress(now, false)
			if got := tolerance - d.NextRound(now).Sub(now); got != used {
				t.Errorf("%s: %v used, want %v", name, got, used)
			}
		}
	}
}

func TestLargeRingKeepsProbingOnlyAfterALostProbe(t *testing.T) {
	for _, c := range []struct {
		nodes      int
		lost, soon bool
	}{{64, false, true}, {64, true, false}, {5, false, false}} {
		cfg, d := withShortToken(c.nodes), new(Detector)
		cfg.Token, cfg.Consensus = 4*time.Second, 5*time.Second
		d.Configure(cfg)
		d.Progress(start, false)
		now, rounds := d.NextRound(start), 0
		for lose := c.lost; rounds == 0 || d.Probing(); now = min(d.NextRound(now), now.Add(50*ms)) {
			probes := d.Round(now, now, cfg.Nodes, false).Probe
			for _, p := range probes {
				if !lose {
					d.Responded(now.Add(ms), p.To, p.ID, false)
				}
				lose = false
			}
			if len(probes) > 0 {
				rounds++
			}
			if rounds > 0 {
				d.Progress(now, true)
			}
		}
		if soon := rounds < pathmon.Slots/2; soon != c.soon {
			t.Errorf("%+v: %d rounds", c, rounds)
		}
	}
}
