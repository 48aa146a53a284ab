package replica

import "slices"

// withoutNewcomers excludes a later history that has not followed the members' own, or returns e.
//
// Each session needs most voters of the one before. So if most voters of a session are here, and know of no successor without
// them, a later session has come about by an edit of the nodelist, or in another cluster. It must not displace them.
func (e *election) withoutNewcomers() *election {
	if !e.all(has(flagIncumbents)) { // all members must reach the same result
		return e
	}
	tried := map[uint64]bool{}
	for _, witness := range e.reports {
		last := witness.record.Last
		if last.Number == 0 || witness.is(flagMoved) || tried[last.ID] {
			continue
		}
		tried[last.ID] = true
		claims := func(r *report) bool { return r.record.Last.Number >= last.Number && r.record.Last.ID != last.ID }
		claimants := e.only(claims)
		if len(claimants.reports) == 0 {
			continue
		}
		if rest := e.excluding(func(_ uint64, r *report) bool { return claims(r) }); rest.outranks(claimants) {
			return rest
		}
	}
	return e
}

// outranks reports whether the members keep their history against nodes with a later one.
func (e *election) outranks(claimants *election) bool {
	last := e.known.Last
	if claimants.any(func(r *report) bool { return e.known.has(r.record.Last) }) || !e.covers(last, e.furthest()) ||
		slices.ContainsFunc(e.sessions(), func(s Session) bool { return !e.hasMostOf(s) }) {
		return false
	}
	if claimants.all(has(flagMoved)) {
		return true
	}
	// Otherwise an administrator may have let the claimants go on, while these members were down.
	running := e.only((*report).live)
	if !running.hasMostOf(last) || len(running.present) < len(claimants.present) ||
		len(running.present) == len(claimants.present) && claimants.any((*report).live) {
		return false
	}
	serving := running.only(func(r *report) bool { return r.established == r.ring || r.established == r.previous }).hasMostOf(last)
	return claimants.all(func(r *report) bool {
		removed, forced := !slices.Contains(e.known.Holders, r.member.Node), r.record.Last.Number > last.Number+forceLead/2
		return r.is(flagMoved) || removed || serving && !forced
	})
}

// hasMostOf reports whether more than half of the voters of a session are here with their own records.
func (e *election) hasMostOf(s Session) bool {
	votes := e.nodes(func(r *report) bool {
		return r.record.Highest() > 0 && !r.abstains && slices.Contains(s.Voters, r.member.Node)
	})
	return 2*len(votes) > len(s.Voters)
}
