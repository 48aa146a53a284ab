package replica

import "slices"

// sendReport answers the round, once it is known whether the ring has quorum.
func (m *Machine) sendReport() {
	if !m.owesReport || !m.judged || m.voting.loading {
		return
	}
	m.owesReport = false
	if r := m.own.report(); r != nil {
		if m.straddles {
			r.ring = m.previous // makes all members regroup at one place; see negotiate
		}
		m.host.Send(r.append(r.stamp.append(message(kindHere, m.nonce, r.epoch))))
	}
}

// baseReport returns the fields that protocols 2 and 3 share, without the voting record.
func (m *Machine) baseReport() *report {
	r := &report{
		here: here{m.epoch, m.stamp}, member: m.self, ring: m.ring, previous: m.previous,
		holds: m.marked.holds, vouched: m.marked.vouched, first: m.first, established: m.established, floor: m.floor,
		recent: m.lineage[max(len(m.lineage)-recentLineage, 0):], configured: m.configured,
		flags: flagIf(m.options.Log != nil, flagDurable) | flagIf(m.recovered, flagRecovered) | flagIf(m.marked.legacy, flagLegacy) |
			flagIf(m.force, flagForce) | flagIf(m.retiring[m.self], flagRetiring) | flagIf(m.unknownLeases, flagUnknownLeases),
	}
	if m.options.Ephemeral {
		r.floor = max(r.floor, uint64(max(m.options.Env.Now().UnixNano(), 0)/int64(tokenTick)))
	}
	return r
}

// election returns that of the reports so far.
func (m *Machine) election() *election {
	var reports []*report
	var silent []uint32
	for _, member := range m.members {
		if r := m.reports[member]; r != nil {
			reports = append(reports, r)
		} else {
			silent = append(silent, member.Node)
		}
	}
	e := newElection(reports, m.ringNodes)
	e.silent = silent
	return e
}

// adoptPlan takes the result of a round.
func (m *Machine) adoptPlan(p plan) {
	m.expectReports()
	m.plan, m.accepts = &p, make(map[Member]bool, len(m.members))
	for _, r := range p.election.reports {
		if m.reports[r.member] = r; r.is(flagRetiring) {
			m.retiring[r.member] = true
		} else if !m.retiring[r.member] {
			m.unloaded = without(m.unloaded, []uint32{r.member.Node})
		}
	}
	if p.waits() {
		m.phase = Waiting
	}
}

// Forecast reports whether a member of protocol 3 that is alone in its ring would wait after Thaw, and whether it has no
// state. In any other ring the result depends on the reports of others, and both are false.
func (m *Machine) Forecast() (waits, empty bool) { return m.own.forecast() }

// holding reports whether this member has the history that the planned session begins with.
func (m *Machine) holding() bool {
	if r := m.reports[m.self]; r != nil {
		return m.agreed.holds(r)
	}
	return m.agreed.holds(m.own.report()) && m.plan.session.Majority == (m.options.Log != nil)
}

// accept records the planned session as an attempt, and then tells the others.
func (m *Machine) accept() {
	if m.plan == nil || m.phase != Asking || m.frozen || m.accepted || m.failure != nil {
		return
	}
	m.attempt()
	// The record of an ephemeral state only guards its tokens against a clock that is set back.
	recorded := !m.voting.saving || m.options.Ephemeral && m.timeouts > 0
	vouching := !m.plan.session.Majority && m.own.syncsToAccept()
	if m.failure != nil || !recorded || vouching && !m.synced() || m.planned > m.safe || m.reports[m.self] == nil {
		return
	}
	m.accepted = true
	m.sendHeartbeat(m.agreed.acceptance())
}

func (m *Machine) attempt() {
	if m.attempted {
		return
	}
	s := m.plan.session
	record := m.plan.record.attempt(s)
	if m.options.Ephemeral {
		record = Record{Last: s} // for its number only
	}
	if m.own.writeRecord(record); m.failure != nil {
		return
	}
	m.attempted, m.force = true, false
	if m.first == 0 {
		m.first = s.Number
	}
	if m.holding() {
		m.vouch(record)
	} else if m.options.Leases != nil && m.stamp != m.plan.winner.stamp {
		m.options.Leases.Superseded()
	}
}

// vouch notes that nothing is acknowledged in the planned session before this member has seen it established.
func (m *Machine) vouch(record Record) {
	s, k := m.plan.session, m.marked
	obsolete := func(id uint64) bool { return !record.has(Session{ID: id}) }
	k.vouched = append(slices.DeleteFunc(slices.Clone(k.vouched), obsolete), s.ID)
	m.agreed.vouch(k)
	m.barrier = m.logged
}

// descendFrom adds the sessions that the lineage lacks, also in the log.
func (m *Machine) descendFrom(ids []uint64) {
	known := make(map[uint64]bool, len(m.lineage))
	for _, id := range m.lineage {
		known[id] = true
	}
	for _, id := range ids {
		if !known[id] {
			known[id] = true
			m.descend(id)
			m.logMark(m.marked, id)
		}
	}
}

// descend adds a session to the lineage.
func (m *Machine) descend(id uint64) {
	m.lineage = append(m.lineage[max(len(m.lineage)+1-maxLineage, 0):], id)
}
