package egress

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

func TestOffload(t *testing.T) {
	for _, c := range []struct {
		name    string
		lost    func(i int, segmented bool) bool
		everOff bool
		final   offloadState
	}{
		{"no loss", func(int, bool) bool { return false }, false, offloadOn},
		{"all segmented sends", func(_ int, s bool) bool { return s }, true, offloadOff},
		{"a third of the segmented sends", func(i int, s bool) bool { return s && i%3 == 0 }, true, offloadOff},
		{"half of all sends", func(i int, _ bool) bool { return i%2 == 0 }, false, offloadOn},
		{"outages that end as a trial begins", func(i int, _ bool) bool { return i%100 < 3 }, false, offloadOn},
		{"loss returns without segmentation", func(i int, s bool) bool { return s || i > 500 }, true, offloadOn},
	} {
		var o offload
		now, everOff := clock.Instant(1), false
		for i := range 1000 {
			now = now.Add(time.Millisecond)
			segmented := o.state == offloadOn
			o.observe(now, segmented, c.lost(i, segmented))
			everOff = everOff || o.state == offloadOff
		}
		if everOff != c.everOff || o.state != c.final {
			t.Errorf("%s: ever off %v, state %d; want %v, %d", c.name, everOff, o.state, c.everOff, c.final)
		}
	}
}
