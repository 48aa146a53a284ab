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
	if e.any(has(flagOverruled)) && e.any(func(r *report) bool { return r.copy.number > 0 && !r.is(flagOverruled) }) {
		e = e.excluding(func(_ uint64, r *report) bool { return r.is(flagOverruled) })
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
		outnumbered := e.known.Highest() > r.record.Last.Number // by an interrupted round, which has made it a holder again
		return r.is(flagMoved) || removed || outnumbered || serving && !forced
	})
}

// overrules reports whether the plan sets aside a member's latest session in favour of an earlier one.
func (p *plan) overrules(own Session) bool {
	return own.Number > 0 && own.Number >= p.record.Last.Number && !p.record.has(own) && !slices.Contains(p.best.lineage(), own.ID)
}

// needsSilent reports that the latest session may be a newcomer's, and that the members without a report may be able to show it.
func (e *election) needsSilent() bool {
	return e.any(func(r *report) bool {
		strangers := without(e.silent, r.record.Holders)
		return r.record.Last.ID == e.known.Last.ID && len(r.record.Holders) > 0 && len(strangers) > 0
	})
}

// hasMostOf reports whether more than half of the voters of a session are here with their own records.
func (e *election) hasMostOf(s Session) bool {
	votes := e.nodes(func(r *report) bool {
		return r.record.Highest() > 0 && !r.abstains && slices.Contains(s.Voters, r.member.Node)
	})
	return 2*len(votes) > len(s.Voters)
}
