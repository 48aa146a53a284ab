package replica

import (
	"slices"
	"testing"
)

// Nodes 1 to 3 have session 5. Node 4 has gone on from there by itself, as a test cluster or after an edit of its nodelist.
func TestNewcomersDoNotDisplaceTheMembers(t *testing.T) {
	members, ring := []uint32{1, 2, 3}, []uint32{1, 2, 3, 4}
	own := Session{Number: 5, ID: 50, Ring: 20, Voters: members, History: 77, Majority: true}
	later := Session{Number: 9, ID: 90, Ring: 36, Voters: []uint32{4}, History: 77, Majority: true}
	forced := later
	forced.Number += forceLead
	copyOf := func(node uint32, s Session, holders []uint32, flags reportFlags) *report {
		r := &report{
			member: Member{Node: node}, flags: flagPositions | flagDurable | flagIncumbents | flags, ring: 40, previous: s.Ring, established: s.Ring,
			configured: ring, record: Record{Last: s, Holders: holders, Durable: true}, holds: s.Number, recent: []uint64{own.ID},
		}
		r.stamp.Events = s.Number
		r.copy = position{identity: s.History, number: s.Number, session: s.ID, placed: r.stamp}
		return r
	}
	for name, c := range map[string]struct {
		holders          []uint32
		members, joiner  reportFlags
		session          Session
		release, follows bool
	}{
		"it was removed":                      {holders: members, joiner: flagRecovered, session: later},
		"it still runs":                       {holders: members, session: later},
		"it has restored a backup":            {holders: members, joiner: flagRecovered, session: forced},
		"it is still listed":                  {holders: ring, joiner: flagRecovered, session: later},
		"another cluster, beside a cold one":  {holders: members, members: flagRecovered, joiner: flagRecovered | flagMoved, session: forced},
		"it was forced while these were down": {holders: ring, members: flagRecovered, session: forced, follows: true},
		"a member has release 0.4.0":          {holders: members, session: later, release: true, follows: true},
	} {
		reports := []*report{copyOf(4, c.session, c.session.Voters, c.joiner)}
		for _, node := range members {
			reports = slices.Insert(reports, len(reports)-1, copyOf(node, own, c.holders, c.members))
		}
		if c.release {
			reports[0].flags &^= flagIncumbents
		}
		p := newElection(reports, ring).choose(1)
		if p.best == nil || (p.best.member.Node == 4) != c.follows {
			t.Errorf("%s: the copy is that of %+v; cause %d", name, p.best, p.cause)
		} else if p.session.Number <= c.session.Number {
			t.Errorf("%s: session %d does not supersede that of the newcomer", name, p.session.Number)
		}
	}
}

func TestRecordOfAnotherCluster(t *testing.T) {
	for _, c := range []struct {
		stored, configured string
		moved              bool
	}{{"a", "a", false}, {"a", "b", true}, {"", "b", false}, {"a", "", false}} {
		m := NewWith(Member{Node: 1}, &appended{}, nil, Options{Store: &recorded{}, Cluster: "prod", UUID: c.configured})
		if m.Opened(Record{Node: 1, Cluster: "prod", UUID: c.stored}, false); m.voting.moved != c.moved {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}
