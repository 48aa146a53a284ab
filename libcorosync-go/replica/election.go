package replica

import (
	"cmp"
	"slices"
)

// This file is the primary-component rule of protocol 3. It keeps the votes of primary.go, but assumes that a copy may lag,
// and that a disk may have lost what it was given.

// Cause says why a service waits.
type Cause uint8

// The causes. NoIntactCopy, UnrelatedCopies and NotDurable need [Machine.Force].
const (
	// LaterState: a missing node may have a later history.
	LaterState Cause = iota
	// NoHistory: the members know too little of the service to exclude that a missing node has its history.
	NoHistory
	// NoIntactCopy: each copy of the latest history is damaged or lost.
	NoIntactCopy
	// UnrelatedCopies: the members have histories with different identities, and none has more copies.
	UnrelatedCopies
	// NotDurable: the latest changes may be only on the disks of members that are not configured to read them.
	NotDurable
	// OtherPartition: a missing node may have quorum too, and continue the service; see [Machine.Contested].
	OtherPartition
)

// live reports that the process has run since its last session. It has received all that was committed in it.
func (r *report) live() bool { return r.copy.number > 0 && !r.is(flagRecovered) }

// whole reports a copy without known damage.
func (r *report) whole() bool { return r.copy.number > 0 && !r.is(flagDamaged) }

// intact reports that the copy has all that this node has confirmed, unless its disk has lost data without a trace.
func (r *report) intact() bool { return r.whole() && r.is(flagDurable) && !r.is(flagMoved) }

func has(f reportFlags) func(*report) bool { return func(r *report) bool { return r.is(f) } }

func (e *election) all(f func(*report) bool) bool {
	return !e.any(func(r *report) bool { return !f(r) })
}

// only returns the election as some of its members could hold it, with the knowledge of all.
func (e *election) only(f func(*report) bool) *election {
	part := *e
	part.reports = slices.DeleteFunc(slices.Clone(e.reports), func(r *report) bool { return !f(r) })
	part.present = e.nodes(f)
	return &part
}

// sessions are those in which the latest change may have been committed.
func (e *election) sessions() []Session {
	if e.known.Last.Number == 0 {
		return e.known.Attempts
	}
	return append([]Session{e.known.Last}, e.known.Attempts...)
}

func (e *election) succeedsAll() bool {
	return !slices.ContainsFunc(e.sessions(), func(s Session) bool { return !e.succeeds(s) })
}

// choose applies the rule for a state that outlives its clients.
func (e *election) choose(id uint64) plan {
	highest := e.complete(plan{}, id).session.Number // also above the sessions of other histories
	e, disputed := e.withoutUnrelated()
	e, identity, ambiguous := e.identify()
	if rest := e.withoutNewcomers(); rest != e {
		e, identity = rest, cmp.Or(rest.known.Last.History, identity)
	}
	p := plan{best: e.furthest(), record: e.known}
	if legacy, continued := e.legacy(); continued {
		p.best = e.only(func(r *report) bool { return r.stamp == legacy.stamp }).furthest()
	} else if e.assess(&p, ambiguous, disputed); p.waits() {
		if !e.any(has(flagForce)) {
			return plan{missing: p.missing, cause: p.cause, election: e}
		}
		p.missing, p.cause, p.outcome = nil, LaterState, Outcome{Forced: true, Empty: p.best.stamp == Stamp{}}
		highest += forceLead
	}
	if p.outcome.Forced || p.outcome.Lost { // no other copy counts any longer
		p.record.Holders, p.record.Durable = nil, e.any(has(flagDurable))
	}
	if !e.any(has(flagDurable)) && len(e.absent(p.record.Holders)) == 0 { // durability has been turned off on all nodes
		p.record.Durable = false
	}
	safe := !e.any(has(flagUnsafe))
	p.election, p.winner = e, p.best.here
	p.cut = !p.best.live() || !safe
	p.record.Holders = union(e.absent(p.record.Holders), e.present)
	p.session = Session{Number: highest, ID: id, Ring: e.ring, History: cmp.Or(identity, id), Majority: safe && e.all(has(flagDurable))}
	p.lenient = safe && (p.session.Majority || !e.any(has(flagDurable))) && p.outcome == Outcome{} && e.succeedsAll()
	p.session.Idle = e.idle(p.record)
	p.session.Voters = e.voters(&p)
	return p
}

// chooseEphemeral adds positions to decideEphemeral.
func (e *election) chooseEphemeral(id uint64) plan {
	forced := !e.continuesEphemeral()
	if forced && !e.any(has(flagForce)) {
		return plan{missing: e.outsiders(), cause: OtherPartition, election: e}
	}
	p := e.decideEphemeral(id)
	winners := e.only(func(r *report) bool { return r.stamp == p.winner.stamp })
	p.election, p.best = e, winners.furthest()
	// A member that has been in every session knows the leases only if the state has reached it.
	p.informed = winners.any(func(r *report) bool { return r.is(flagLegacy) || p.continuous[r.member] && !r.is(flagIncomplete) })
	p.informed = p.informed && !forced // another partition may have been the primary
	p.unaware, p.outcome.Forced = p.unaware || !p.informed, forced
	// The owners of a process that has just exited need their grace period. And one that hangs may have been disconnected.
	used := p.outcome.UnknownLeases || e.any(has(flagRestarted|flagDamaged)) || winners.all(has(flagIncomplete))
	p.outcome.UnknownLeases, p.outcome.Outsiders = p.unaware, p.outcome.Outsiders || used && len(e.withoutProcess()) > 0
	p.renumber = !p.informed // another history may have issued higher tokens
	p.lenient = !p.unaware && !e.any(has(flagUnsafe))
	return p
}

// furthest returns a member with the latest history. Copies of one session differ only after its last committed change. A
// live one has that change, and otherwise the longest is the most likely to. Among live ones, a restored backup wins.
func (e *election) furthest() *report {
	live := make(map[Stamp]int)
	for _, r := range e.reports {
		if r.live() {
			live[r.stamp]++
		}
	}
	rank := func(r *report) []uint64 {
		peers := uint64(flagIf(r.live(), reportFlags(live[r.stamp])))
		if r.is(flagImporting) && r.live() {
			peers = uint64(len(e.reports))
		}
		return []uint64{r.copy.number, peers, r.copy.placed.Events, uint64(flagIf(!r.is(flagForeign), 1)), r.stamp.Events, r.stamp.Digest}
	}
	return slices.MaxFunc(e.reports, func(a, b *report) int { return slices.Compare(rank(a), rank(b)) })
}

// covers reports whether the best copy has all that was committed in a session.
func (e *election) covers(s Session, best *report) bool {
	if !s.Majority {
		return !e.lacks(s)
	}
	if !e.only((*report).live).lacks(s) {
		return true
	}
	if s.ID == e.known.Last.ID && best.copy.number < s.Number { // most voters had stored it, so a disk has lost data
		return false
	}
	copies := e.nodes(func(r *report) bool { return r.intact() && slices.Contains(s.Voters, r.member.Node) })
	return 2*len(copies) >= len(s.Voters)
}

// assess finds out what the service must wait for, and what it has lost.
func (e *election) assess(p *plan, ambiguous, disputed bool) {
	// An incomplete picture: the records do not explain the copies, or too few nodes still have theirs.
	incomplete := ambiguous || disputed || p.best.copy.number > e.known.Highest() || e.mayHaveBegunElsewhere() ||
		e.known.Highest() == 0 && (e.known.Durable || e.any(has(flagDamaged)))
	for _, s := range e.sessions() {
		if !e.succeeds(s) {
			p.missing, incomplete = union(p.missing, e.absent(s.Voters)), true
			p.outcome.Unverified = p.outcome.Unverified || e.known.Durable && e.known.Last.Number > 0
		}
		if !e.covers(s, p.best) {
			p.missing, incomplete = union(p.missing, e.absentCopies()), incomplete || e.known.Durable
			p.outcome.Unverified = p.outcome.Unverified || s.Majority && (s.ID == e.known.Last.ID || e.damageHides(s))
		}
	}
	if last := e.known.Last; p.best.copy.number < last.Number && !e.covers(last, p.best) {
		p.outcome.Lost, p.outcome.Empty = true, p.best.stamp == Stamp{}
	}
	if len(p.missing) > 0 {
		return
	}
	switch p.missing = e.unexamined(incomplete); {
	case len(p.missing) > 0 && e.known.Last.Number == 0:
		p.cause = NoHistory
	case len(p.missing) > 0:
	case ambiguous:
		p.cause = UnrelatedCopies
	case e.any(has(flagUnreadLog)) && e.needsDisks(p.best):
		p.cause = NotDurable
	case e.destroyed():
		p.cause = NoIntactCopy
	}
}

// damageHides reports whether an attempt may have been established, and have committed changes, without a trace on a damaged disk.
func (e *election) damageHides(s Session) bool {
	damaged := func(r *report) bool { return r.is(flagDamaged) && slices.Contains(s.Voters, r.member.Node) }
	return e.any(damaged) && e.all(has(flagIncumbents)) // earlier releases lack this rule
}

// mayHaveBegunElsewhere reports members without a history that need not share a node with those of a first session.
func (e *election) mayHaveBegunElsewhere() bool {
	few := 2*len(e.present) <= len(e.configured) && e.all(has(flagIncumbents)) // earlier releases lack this rule
	return e.known.Last.Number == 0 && (e.contested || few)
}

// needsDisks reports that a disk may have committed changes that the best copy lacks.
func (e *election) needsDisks(best *report) bool {
	uncovered := func(s Session) bool { return (s.Majority || e.known.Durable) && !e.covers(s, best) }
	return e.known.Highest() == 0 && !best.whole() || slices.ContainsFunc(e.sessions(), uncovered)
}

// withoutProcess returns the nodes of the ring that have no member.
func (e *election) withoutProcess() []uint32 { return without(e.ringNodes, union(e.present, e.silent)) }

// absentCopies returns the absent nodes that are known to have had a copy, and may still have it.
func (e *election) absentCopies() []uint32 {
	if e.known.Durable {
		return e.absent(e.known.Holders)
	}
	return without(e.absent(e.known.Holders), e.idle(e.known))
}

// unexamined returns the nodes to wait for although no record names them.
func (e *election) unexamined(incomplete bool) (nodes []uint32) {
	starting := without(e.ringNodes, e.present)
	for _, r := range e.reports {
		starting = without(starting, r.vacant)
	}
	if incomplete {
		if nodes = e.outsiders(); e.known.Durable {
			return union(nodes, starting)
		}
	}
	// The members may all have new, old or foreign disks, unless they are most of the service's nodes.
	if starting = without(starting, e.known.Holders); !e.any((*report).live) && len(starting) >= len(e.present) {
		return union(nodes, starting)
	}
	return nodes
}

// destroyed reports that a durable state existed, and that its latest session is on no undamaged disk. The loss of a node
// that has been removed from the nodelist does not count: the administrator has accepted that.
func (e *election) destroyed() bool {
	last := e.known.Last
	if !e.any(has(flagDurable)) || e.any(func(r *report) bool {
		return r.whole() && r.copy.number >= last.Number || (r.live() || !last.Majority) && slices.Contains(r.vouched, last.ID)
	}) {
		return false
	}
	stored := last.Number > 0 && e.any(func(r *report) bool { return r.record.Durable })
	none := !e.any(func(r *report) bool { return r.whole() || len(r.vouched) > 0 })
	return e.any(has(flagDamaged)) || stored && (none || last.Majority && len(without(last.Voters, e.present)) == 0)
}

// idle returns Session.Idle.
func (e *election) idle(known Record) []uint32 {
	idle := known.Last.Idle
	for _, s := range known.Attempts {
		idle = within(idle, s.Idle)
	}
	for _, r := range e.reports {
		idle = union(idle, r.unloaded)
	}
	if !known.Durable {
		idle = union(idle, e.withoutProcess())
	}
	return without(within(idle, known.Holders), union(e.present, e.silent))
}

// voters returns as many of the holders as leaves a majority to those that can store a change now. Absent nodes stay voters,
// so that any majority of the holders can continue.
func (e *election) voters(p *plan) []uint32 {
	var before []uint32
	for _, s := range e.sessions() {
		before = union(before, s.Voters)
	}
	able := e
	if p.session.Majority { // a new node need not delay changes while it receives the state
		able = e.only(func(r *report) bool { return p.holds(r) || slices.Contains(before, r.member.Node) })
	}
	if working := able.only(func(r *report) bool { return !r.is(flagStalled) }); p.lenient && len(before) > 0 && working.succeedsAll() {
		able = working
	}
	absent := without(p.record.Holders, union(e.present, within(p.session.Idle, e.ringNodes)))
	if e.any(has(flagMinorityQuorum)) { // the voters follow the quorum down, and only avoid a tie
		absent = absent[:min(len(absent), 1-len(e.present)%2)]
	}
	others := slices.Concat(without(e.present, able.present), within(absent, before), without(absent, before))
	return union(able.present, others[:min(len(others), len(able.present)-1)])
}
