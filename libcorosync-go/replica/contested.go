package replica

// A ring is contested if another partition may have quorum at the same time. Its quorum then decides nothing:
//
//   - Half of the voters are enough only if the nodes of the other half are in the ring.
//   - A service does not begin its first history.
//   - An ephemeral state follows the voting rule too. It must not wait for a disk, so its sessions are recorded in memory, as
//     the succession. A process that has restarted has no vote.

// Contested says whether another partition may have quorum beside this ring. The host calls it before Thaw or Deny, and
// whenever the answer changes. A session that is established continues.
//
// shrinking says that no later ring counts as uncontested merely because it has most votes. A contested ring may then continue
// an ephemeral state from this one.
func (m *Machine) Contested(yes, shrinking bool) {
	changed := m.contested != yes
	if m.contested, m.shrinking = yes, shrinking; changed {
		m.reconsider()
	}
}

// lapse ends an ephemeral session whose ring has lost its exclusive quorum, as when a quorum device moves its vote. An override
// must not let it continue.
func (m *Machine) lapse() {
	if m.active && m.options.Ephemeral && m.contested && !m.shrinking && !m.plan.election.contested {
		m.voting.record.Last.Ring = 0
		m.retry()
	}
}

// outsiders returns the nodes of the nodelist that are not in the ring.
func (e *election) outsiders() []uint32 { return without(e.configured, e.ringNodes) }

// mayBreakTie reports whether the absent voters of a session cannot take half of it for enough, too.
func (e *election) mayBreakTie(s Session) bool {
	return !e.contested || len(without(e.absent(s.Voters), e.ringNodes)) == 0
}

// chooseContested is choose with the cause of a wait that an exclusive quorum would not have.
func (e *election) chooseContested(id uint64) plan {
	p, exclusive := e.choose(id), *e
	if !p.waits() {
		return p
	}
	exclusive.contested = false
	if q := exclusive.choose(id); !q.waits() {
		p.cause = OtherPartition
	}
	return p
}

// bySuccession returns the election with the members' successions in the place of their records.
func (e *election) bySuccession() *election {
	reports := make([]*report, len(e.reports))
	for i, original := range e.reports {
		r := *original
		r.record, reports[i] = r.succession, &r
	}
	return newElection(reports, e.ringNodes)
}

// continuesEphemeral reports whether no other partition can be the primary of an ephemeral state.
func (e *election) continuesEphemeral() bool {
	if !e.contested || e.any(func(r *report) bool { return r.record.Last.Ring == e.ring && !r.is(flagMoved) }) {
		return true // an earlier round in this ring has found that
	}
	votes := e.bySuccession()
	return votes.known.Last.Number > 0 && votes.succeedsAll()
}

// established adds the session to the succession. It replaces the others once all members will see it established, which is
// before it serves.
func (m protocol3) established() {
	m.consulted, m.succession = true, Record{}
	if p := m.plan; m.options.Ephemeral && (p.election.contested || m.shrinking) {
		m.succession = p.election.bySuccession().known.attempt(p.session)
	}
}

func (m *Machine) confirmSuccession() {
	if m.active && len(m.succession.Attempts) > 0 {
		m.succession = Record{Last: m.plan.session}
	}
}
