package replica

import "slices"

// In a session with Session.Majority, a change is committed when most voters have stored it and all nodes of the ring have
// its message. The second condition involves no disk and no process. Without it, a node that is cut off could deliver other
// messages in the place of a committed one, and then have the longest log.

// holds reports whether a member has the history that the session begins with.
func (p *plan) holds(r *report) bool {
	return r.stamp == p.best.stamp && r.copy == p.best.copy && !r.is(flagForeign) && (!p.renumber || r.applied == p.best.applied)
}

// acceptedBy reports whether the session is established: each later election meets a member that has recorded it.
func (p *plan) acceptedBy(accepts map[Member]bool, ephemeral bool) bool {
	if len(accepts) == len(p.election.reports) {
		return true
	}
	if !p.lenient || 2*len(accepts) <= len(p.session.Voters) {
		return false
	}
	acceptors := p.election.only(func(r *report) bool { return accepts[r.member] })
	return 2*len(within(acceptors.present, p.session.Voters)) > len(p.session.Voters) && (ephemeral || acceptors.succeedsAll())
}

// countsFromStart reports whether a receiver's log speaks for its node from the beginning of the session. Otherwise the
// others commit without it until its first confirmation, and its log must not name the session before that.
func (m *Machine) countsFromStart(receiver Member) bool {
	return m.plan.session.Majority && !slices.ContainsFunc(m.members, func(o Member) bool {
		return o.Node == receiver.Node && !slices.Contains(m.receivers, o)
	})
}

// countConfirmations advances the commit index. A node has what all of its processes have stored, because it may restart
// from either log.
func (m *Machine) countConfirmations() {
	voters := m.plan.session.Voters
	stored := make([]uint64, 0, 16)
	var node uint32
	for _, member := range m.members { // sorted by node
		confirmed, counts := m.confirmed[member]
		if _, votes := slices.BinarySearch(voters, member.Node); !counts || !votes {
			continue
		}
		if last := len(stored) - 1; last >= 0 && member.Node == node {
			stored[last] = min(stored[last], confirmed)
		} else {
			stored, node = append(stored, confirmed), member.Node
		}
	}
	majority := len(voters)/2 + 1
	if len(stored) < majority {
		return
	}
	slices.Sort(stored)
	commit := stored[len(stored)-majority]
	if commit > 0 && m.commit == 0 { // until now, the latest changes were only where the earlier sessions had put them
		m.recordSession()
	}
	m.commit = max(m.commit, commit)
}

// CommitsWithout reports whether the present session commits changes that the disks of some nodes do not store.
func (m *Machine) CommitsWithout(nodes []uint32) bool {
	if !m.active || !m.plan.session.Majority {
		return false
	}
	voters, storing := m.plan.session.Voters, m.holders(false)
	for _, member := range m.members {
		if m.confirmed[member] > 0 { // also one that was late for the round
			storing = append(storing, member.Node)
		}
	}
	return 2*len(without(within(union(storing), voters), nodes)) > len(voters)
}

// recordSession replaces all earlier sessions in the voting record by the present one.
func (m *Machine) recordSession() {
	p := m.plan
	m.own.writeRecord(Record{Last: p.session, Holders: p.record.Holders, Durable: p.record.Durable})
}

// committed returns the index up to which events may be applied. ok is false if none may.
func (m *Machine) committed() (index uint64, ok bool) {
	switch {
	case !m.active:
		return m.count, true
	case len(m.receivers) > 0 && m.flowed > MaxWaiting/2 && m.agreed.buffering():
		return 0, false
	case m.plan.session.Majority:
		return max(m.commit, 1) - 1, m.commit > 0
	case len(m.receivers) > 0 && !m.options.Ephemeral && 2*len(m.holders(false)) < len(m.plan.session.Voters):
		return 0, false // an acknowledgement must not rest on a minority of the voters
	}
	index = m.count
	for _, confirmed := range m.confirmed {
		if confirmed == 0 {
			return 0, false
		}
		index = min(index, confirmed-1)
	}
	return index, !m.unknownLeases
}

// confirmedBy notes that a member has the state, and the events up to index.
func (m *Machine) confirmedBy(from Member, index uint64) {
	if !slices.Contains(m.members, from) {
		return
	}
	if m.confirmed != nil {
		m.confirmed[from] = index + 1
	}
	if m.plan.session.Majority {
		m.countConfirmations()
	}
	if i := slices.Index(m.receivers, from); i >= 0 {
		if m.receivers = slices.Delete(m.receivers, i, i+1); from == m.self {
			m.logMark(mark{holds: m.plan.session.Number, ring: m.ring}, 0)
			m.reconsider()
		}
		m.agreed.limitRecent()
	}
}
