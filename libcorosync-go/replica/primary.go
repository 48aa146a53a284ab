package replica

import "slices"

// This file has the part of the primary-component rule that protocols 2 and 3 share. The rule is a pure function of the reports of
// one round, so all members reach the same result. docs/replication-design.md explains it, and model/primary.pml checks it.

const (
	// ringStep is the least by which a ring's number exceeds that of every earlier ring of its nodes.
	ringStep = 4
	// forceLead lets a forced primary win against one that the missing nodes have continued.
	forceLead = 1 << 16
)

// plan is the result of a round.
type plan struct {
	// missing are the nodes that the service waits for. If there are any, the other fields are not set.
	missing []uint32

	session Session
	record  Record // what the members know together
	winner  here
	outcome Outcome

	continuous map[Member]bool // see Outcome; for an ephemeral state only
	informed   bool            // likewise: no primary has followed the winning history
	unaware    bool            // likewise: it may not know all leases

	election *election // without the foreign records and copies

	// The rest belongs to protocol 3.
	cause    Cause
	best     *report // has the winning history
	lenient  bool    // the session needs neither the reports nor the disks of all members
	cut      bool    // see placement.cuts
	renumber bool    // the unapplied events get new tokens
}

func (p *plan) waits() bool { return len(p.missing) > 0 || p.cause != LaterState }

// election has the reports of a round, in the order of the members.
type election struct {
	reports   []*report
	ring      uint64
	ringNodes []uint32

	present    []uint32 // nodes with a report
	silent     []uint32 // nodes with a member that has not reported
	configured []uint32 // nil if a member does not know the nodelist
	known      Record   // the latest established session, and all attempts after it
	contested  bool     // no member has a proof that this is the only ring with quorum
}

func newElection(reports []*report, ringNodes []uint32) *election {
	e := &election{reports: reports, ring: reports[0].ring, ringNodes: ringNodes}
	for _, r := range reports {
		e.present = union(e.present, []uint32{r.member.Node})
		e.configured = union(e.configured, r.configured)
		e.known.Holders = union(e.known.Holders, r.record.Holders)
		e.known.Durable = e.known.Durable || r.record.Durable || r.is(flagDurable)
		if r.record.Last.Number > e.known.Last.Number {
			e.known.Last = r.record.Last
		}
	}
	if e.contested = e.all(has(flagContested)); e.any(func(r *report) bool { return len(r.configured) == 0 }) {
		e.configured = nil
	}
	for _, r := range reports {
		for _, s := range r.record.Attempts {
			if s.Number > e.known.Last.Number && !e.known.has(s) {
				e.known.Attempts = append(e.known.Attempts, s)
			}
		}
	}
	return e
}

func (e *election) any(f func(*report) bool) bool { return slices.ContainsFunc(e.reports, f) }

// nodes returns those that have a member for which f holds.
func (e *election) nodes(f func(*report) bool) (nodes []uint32) {
	for _, r := range e.reports {
		if f(r) {
			nodes = append(nodes, r.member.Node)
		}
	}
	return slices.Compact(nodes)
}

// absent returns those of the nodes that have no member and are still in the nodelist.
func (e *election) absent(nodes []uint32) []uint32 {
	return slices.DeleteFunc(without(nodes, e.present), func(n uint32) bool {
		return e.configured != nil && !slices.Contains(e.configured, n)
	})
}

// legacy reports whether a history has continued under protocol 1, which keeps no records.
func (e *election) legacy() (winner here, continued bool) {
	winner = e.longest()
	return winner, e.any(func(r *report) bool {
		return r.stamp == winner.stamp && r.is(flagLegacy) && r.epoch >= e.known.Last.Ring
	})
}

// complete adds the new session to a plan.
func (e *election) complete(p plan, id uint64) plan {
	p.session = Session{Number: e.known.Highest(), ID: id, Ring: e.ring, Voters: e.present}
	for _, r := range e.reports {
		p.session.Number = max(p.session.Number, r.holds, r.floor)
	}
	if p.session.Number++; p.outcome.Forced {
		p.session.Number += forceLead
	}
	// An even number of voters keeps a node that is down as one more. So any two of three nodes can go on.
	away := e.absent(p.record.Holders)
	if down := without(away, e.ringNodes); len(e.present)%2 == 0 && len(down) > 0 {
		p.session.Voters = union(e.present, down[:1])
	}
	p.record.Holders = union(away, e.present)
	return p
}

// succeeds reports whether no other partition can have followed session s without a member of this one.
func (e *election) succeeds(s Session) bool {
	// A node that has lost its record has forgotten how it voted.
	votes := e.nodes(func(r *report) bool {
		return r.record.Highest() > 0 && !r.abstains && slices.Contains(s.Voters, r.member.Node)
	})
	if 2*len(votes) != len(s.Voters) {
		return 2*len(votes) > len(s.Voters)
	}
	heirs := e.nodes(func(r *report) bool {
		return r.first != 0 && r.first <= s.Number && r.record.has(s) && (r.ring == s.Ring || r.previous == s.Ring || r.is(flagSurvivor))
	})
	return len(without(votes, heirs)) == 0 && e.follows(s.Ring, heirs) && e.mayBreakTie(s)
}

// lacks reports whether changes may have been acknowledged in session s that no member has.
func (e *election) lacks(s Session) bool {
	return !e.any(func(r *report) bool { return r.holds >= s.Number || slices.Contains(r.vouched, s.ID) })
}

// follows reports whether no ring with quorum can lie between an earlier ring and this one. The witnesses saw none.
func (e *election) follows(ring uint64, witnesses []uint32) bool {
	return e.ring < ring+2*ringStep || len(without(e.ringNodes, witnesses)) == 0
}

// longest returns the history that wins under protocol 1.
func (e *election) longest() here {
	heres := make(map[Member]here, len(e.reports))
	for _, r := range e.reports {
		heres[r.member] = r.here
	}
	return longest(heres)
}

// continuous reports whether a member has been in every ring with quorum since its last session.
func (e *election) continuous(member *report) bool {
	direct := func(r *report) bool { return r.ring == member.established || r.previous == member.established }
	if member.established == 0 || !direct(member) {
		return false
	}
	witnesses := e.nodes(direct)
	return e.follows(member.established, witnesses) || e.configured != nil && 2*len(witnesses) > len(e.configured)
}

// decideEphemeral never waits for a node. It finds out whether the winning history knows all leases instead.
func (e *election) decideEphemeral(id uint64) plan {
	p := e.complete(plan{winner: e.longest()}, id)
	p.record = Record{}
	wins := func(r *report) bool { return r.stamp == p.winner.stamp }
	p.continuous = make(map[Member]bool, len(e.reports))
	for _, r := range e.reports {
		p.continuous[r.member] = e.continuous(r)
	}
	p.informed = e.any(func(r *report) bool { return wins(r) && (r.is(flagLegacy) || p.continuous[r.member]) })
	pending := e.any(func(r *report) bool { return wins(r) && r.is(flagUnknownLeases) })
	p.outcome.Outsiders = e.configured == nil || len(without(e.configured, e.ringNodes)) > 0
	rivals := e.any(func(r *report) bool { return !wins(r) && r.established != 0 })
	p.unaware = !p.informed || pending
	p.outcome.UnknownLeases = p.unaware && (p.outcome.Outsiders || rivals)
	return p
}
