package incarnation

import (
	"net/netip"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

func TestVetting(t *testing.T) {
	const original, clone, remote = 1, 2, 3
	start, tick := clock.Instant(time.Hour), 250*time.Millisecond
	// Each incarnation sends from a tick until before another. Only the clone receives challenges.
	type span struct{ from, to int }
	for name, c := range map[string]struct {
		sends     map[ID]span
		accepted  int // the first tick at which the clone is
		duplicate bool
	}{
		"first contact":               {map[ID]span{clone: {0, 99}}, 4, false},
		"restart":                     {map[ID]span{original: {0, 10}, clone: {10, 99}}, 15, false},
		"restart after a long time":   {map[ID]span{original: {0, 10}, clone: {30, 99}}, 34, false},
		"live upgrade":                {map[ID]span{0: {0, 10}, clone: {10, 99}}, 10, false},
		"the original is known":       {map[ID]span{original: {0, 50}, clone: {10, 999}}, 529, true},
		"the clone is seen first":     {map[ID]span{original: {2, 50}, clone: {0, 999}}, 529, true},
		"the original stops at once":  {map[ID]span{original: {2, 8}, clone: {0, 99}}, 13, false},
		"a third has another address": {map[ID]span{remote: {0, 99}, clone: {0, 99}}, 4, true},
	} {
		p, accepted, duplicate := Peer{Vetting: 6 * tick}, -1, false
		for n := range 600 {
			now := start.Add(time.Duration(n) * tick)
			for id := range ID(remote + 1) {
				if s := c.sends[id]; n < s.from || n >= s.to {
					continue
				}
				if id == clone {
					p.Responded(now, now, id)
				}
				if id == remote || !p.Accepts(now, id) {
					p.Reject(now, id, netip.IPv6Loopback())
				} else if id == clone && accepted < 0 {
					accepted = n
				}
			}
			duplicate = duplicate || p.Duplicate(now).IsValid()
		}
		if accepted != c.accepted || duplicate != c.duplicate {
			t.Errorf("%s: accepted at tick %d, reported as a duplicate: %t", name, accepted, duplicate)
		}
	}
}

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
