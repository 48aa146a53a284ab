package replica

import (
	"cmp"
	"slices"
)

// identity is that of the member's voting record, or 0.
func (r *report) identity() uint64 { return cmp.Or(r.record.Last.History, r.copy.identity) }

// identify chooses among histories that have nothing in common. In the election that it returns, the members with another
// history have neither a vote nor a copy. The identity is 0 if none has been proposed yet.
func (e *election) identify() (own *election, identity uint64, ambiguous bool) {
	var ids []uint64
	for _, r := range e.reports {
		ids = append(ids, r.identity(), r.copy.identity)
	}
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id uint64) bool { return id == 0 })
	if len(ids) == 0 {
		return e.excluding(func(uint64, *report) bool { return false }), e.proposed(), false
	}
	slices.SortStableFunc(ids, func(a, b uint64) int { return e.support(b).compare(e.support(a)) })
	if len(ids) > 1 {
		first, second := e.support(ids[0]), e.support(ids[1])
		ambiguous = first.live == 0 && first.copies > 0 && first.native == second.native && first.copies == second.copies
	}
	identity = ids[0]
	return e.excluding(func(id uint64, _ *report) bool { return id != identity && id != 0 }), identity, ambiguous
}

// withoutUnrelated excludes foreign files that an earlier release has written without an identity. They claim the latest
// session, but share none with most of the members, who can prove that no other has followed theirs. disputed says
// that at least half of the copies are unrelated to such files, but too few to prove that.
func (e *election) withoutUnrelated() (own *election, disputed bool) {
	for _, claimant := range e.reports {
		if claimant.identity() != 0 || claimant.live() || claimant.record.Last.Number < max(e.known.Last.Number, 1) {
			continue
		}
		sessions := map[uint64]bool{claimant.record.Last.ID: true}
		for _, id := range claimant.recent {
			sessions[id] = true
		}
		related := func(r *report) bool {
			return sessions[r.record.Last.ID] || slices.ContainsFunc(r.recent, func(id uint64) bool { return sessions[id] })
		}
		with, against := len(e.nodes(related)), len(e.nodes(func(r *report) bool { return r.whole() && !related(r) }))
		if disputed = disputed || claimant.whole() && with <= against; with >= against {
			continue
		}
		rest := e.excluding(func(_ uint64, r *report) bool { return related(r) })
		if rest.known.Last.Number > 0 && !rest.known.has(claimant.record.Last) && rest.succeedsAll() {
			return rest, false
		}
	}
	return e, disputed
}

// proposed returns the identity of the latest attempt, which other nodes may have seen established.
func (e *election) proposed() uint64 {
	if len(e.known.Attempts) == 0 {
		return 0
	}
	return slices.MaxFunc(e.known.Attempts, func(a, b Session) int { return cmp.Compare(a.Number, b.Number) }).History
}

// support counts the nodes that have something of a history, in the order of its weight.
type support struct{ forcing, native, copies, live, logs, records int }

func (a support) compare(b support) int {
	return cmp.Or(a.forcing-b.forcing, a.native-b.native, a.copies-b.copies, a.live-b.live, a.logs-b.logs, a.records-b.records)
}

func (e *election) support(id uint64) support {
	copies := e.only(func(r *report) bool { return r.copy.identity == id && r.copy.placed.Events > 0 })
	return support{
		forcing: len(copies.nodes(has(flagForce))),
		native:  len(copies.nodes(func(r *report) bool { return !r.is(flagMoved) })),
		copies:  len(copies.present),
		live:    len(e.nodes(func(r *report) bool { return r.copy.identity == id && r.live() })),
		logs:    len(e.nodes(func(r *report) bool { return r.copy.identity == id })),
		records: len(e.nodes(func(r *report) bool { return r.identity() == id })),
	}
}

// excluding returns the election without the foreign records and copies, and without the votes of moved records.
func (e *election) excluding(foreign func(identity uint64, r *report) bool) *election {
	reports := make([]*report, len(e.reports))
	for i, original := range e.reports {
		r := *original
		if foreign(original.identity(), original) {
			r.record = Record{}
		}
		if foreign(cmp.Or(r.copy.identity, original.identity()), original) && r.copy.number > 0 {
			r.here, r.holds, r.vouched, r.copy, r.applied = here{}, 0, nil, position{}, Stamp{}
			r.flags = r.flags&^flagLegacy | flagForeign
		}
		r.abstains = r.is(flagMoved)
		reports[i] = &r
	}
	rest := newElection(reports, e.ringNodes)
	rest.silent = e.silent
	return rest
}
