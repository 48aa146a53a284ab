package incarnation

import (
	"net/netip"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

func TestWhichIncarnationCounts(t *testing.T) {
	const original, other = 1, 2
	type step struct {
		second            int
		from              ID
		response, accepts bool
	}
	for name, steps := range map[string][]step{
		"restart":                   {{1, other, false, false}, {1, other, true, true}, {2, original, false, false}},
		"restart with inbound loss": {{1, other, false, false}, {2, other, false, true}},
		"clone that only sends":     {{1, other, false, false}, {1, original, true, true}, {60, other, false, false}},
		"rollback and upgrade":      {{1, 0, false, true}, {1, other, false, true}},
		"the original returns and stays": {
			{1, other, true, true}, {9, original, true, true}, {30, other, true, false},
			{50, original, false, true}, {51, other, true, false}, {170, other, true, true},
		},
	} {
		var p Peer
		start := clock.Instant(time.Hour)
		p.Accepts(start, original)
		for _, s := range steps {
			now := start.Add(time.Duration(s.second) * time.Second)
			if s.response {
				p.Responded(now, now, s.from)
			}
			if got := p.Accepts(now, s.from); got != s.accepts {
				t.Errorf("%s: %+v: accepted: %t", name, s, got)
			} else if !got {
				p.Reject(now, s.from, netip.IPv6Loopback())
			}
		}
	}
}
