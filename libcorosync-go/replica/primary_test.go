package replica

import (
	"slices"
	"testing"
)

func TestPrimaryRule(t *testing.T) {
	three := Session{Number: 5, ID: 50, Ring: 20, Voters: []uint32{1, 2, 3}}
	two := Session{Number: 5, ID: 50, Ring: 20, Voters: []uint32{1, 2}}
	later := Session{Number: 6, ID: 60, Ring: 24, Voters: []uint32{1, 2, 3}}
	restarted := func(node uint32, last Session) *report {
		return &report{member: Member{Node: node}, record: Record{Last: last, Holders: last.Voters}}
	}
	live := func(node uint32, last Session, previous uint64) *report {
		r := restarted(node, last)
		r.holds, r.first, r.previous, r.stamp = last.Number, 1, previous, Stamp{Events: 9}
		return r
	}
	with := func(r *report, change func(*report)) *report { change(r); return r }
	attempted := func(r *report) { r.record.Attempts = []Session{later} }
	for _, c := range []struct {
		name            string
		ring            uint64
		nodes           []uint32
		reports         []*report
		missing, voters []uint32
		outcome         Outcome
	}{
		{"a fresh cluster", 4, []uint32{1, 2}, []*report{restarted(1, Session{})}, nil, []uint32{1}, Outcome{}},
		{"two of three keep the third as a voter", 40, []uint32{1, 2}, []*report{live(1, three, 0), restarted(2, three)}, nil, three.Voters, Outcome{}},
		{"an empty majority", 40, []uint32{1, 2}, []*report{restarted(1, three), restarted(2, three)}, []uint32{3}, nil, Outcome{}},
		{"a restart of all", 40, three.Voters, []*report{restarted(1, three), restarted(2, three), restarted(3, three)},
			nil, three.Voters, Outcome{Lost: true, Empty: true}},
		{"half, in the next ring", 24, []uint32{2, 3}, []*report{live(2, two, 20)}, nil, []uint32{2}, Outcome{}},
		{"half, in a later ring", 28, []uint32{1, 3}, []*report{live(1, two, 20)}, []uint32{2}, nil, Outcome{}},
		{"half, with quorum only later", 24, []uint32{1}, []*report{live(1, two, 0)}, []uint32{2}, nil, Outcome{}},
		{"a new disk does not vote", 40, []uint32{1, 2}, []*report{live(1, three, 0), restarted(2, Session{})}, []uint32{3}, nil, Outcome{}},
		{"a new disk may have gone on elsewhere", 40, []uint32{1, 2}, []*report{live(1, two, 0), restarted(2, Session{})}, []uint32{3}, nil, Outcome{}},
		{"an attempt that others may have established", 40, []uint32{1, 2},
			[]*report{live(1, three, 0), with(restarted(2, three), attempted)}, []uint32{3}, nil, Outcome{}},
		{"an attempt that a holder vouches for", 40, []uint32{1, 2},
			[]*report{with(live(1, three, 0), func(r *report) { r.vouched = []uint64{later.ID} }), with(restarted(2, three), attempted)},
			nil, three.Voters, Outcome{}},
		{"an override", 28, []uint32{1, 3}, []*report{with(live(1, two, 0), func(r *report) { r.flags = flagForce })}, nil, []uint32{1}, Outcome{Forced: true}},
		{"a voter has left the nodelist", 28, []uint32{1, 3}, []*report{with(live(1, two, 0), func(r *report) { r.configured = []uint32{1, 3} })},
			nil, []uint32{1}, Outcome{}},
	} {
		for _, r := range c.reports {
			if r.ring = c.ring; r.configured == nil {
				r.configured = three.Voters
			}
		}
		p := newElection(c.reports, c.nodes).decide(1)
		if !slices.Equal(p.missing, c.missing) || !slices.Equal(p.session.Voters, c.voters) || p.outcome != c.outcome {
			t.Errorf("%s: waits for %v, voters %v, %+v", c.name, p.missing, p.session.Voters, p.outcome)
		}
	}
}
