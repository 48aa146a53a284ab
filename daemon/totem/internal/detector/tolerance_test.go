package detector

import (
	"testing"
	"time"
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
