package replica

import (
	"math/bits"
	"slices"
)

// A process that hangs stays in the group. Under protocol 3, a round that does not need its report ends without it, at a
// message that names it. It finds all of that in the total order when it continues, and follows the session like any other
// member. So a timeout decides only when the others stop waiting.

// Round identifies the round that is open in a ring with quorum. The host calls [Machine.Timeout] at intervals while the same
// one stays open.
func (m *Machine) Round() (id uint64, open bool) {
	return m.nonce, m.options.Store != nil && m.phase == Asking && !m.frozen
}

// Timeout stops waiting for the members and the disks that the open round can do without.
func (m *Machine) Timeout() {
	if _, open := m.Round(); !open {
		return
	}
	m.timeouts++
	m.voting.loading = false
	m.sendReport()
	m.accept()
	if m.nonce == 0 { // the lowest member has not begun it; few others should at once
		if m.timeouts == bits.Len(uint(slices.Index(m.members, m.self))) {
			m.host.Send(message(kindRound, max(m.host.Random(), 1)))
		}
		return
	}
	var silent []uint64
	for _, member := range m.members {
		if r := m.reports[member]; r == nil && m.modern[member.Node] == member.Process {
			silent = append(silent, member.number())
		} else if r == nil || !r.is(flagPositions) || r.ring != m.ring {
			return
		}
	}
	if m.plan == nil && !m.skipping && m.reports[m.self] != nil && m.makePlan(true).lenient {
		m.skipping = true
		m.host.Send(appendList(message(kindSkip, m.nonce), silent))
	}
}

// skip ends the round with the reports that the sender of the message had.
func (m *Machine) skip(silent []uint64, place uint64) {
	reports := make(map[Member]*report)
	for _, member := range m.members {
		if !slices.Contains(silent, member.number()) {
			if reports[member] = m.reports[member]; reports[member] == nil || !reports[member].is(flagPositions) {
				return
			}
		}
	}
	if len(reports) > 0 {
		m.reports = reports
		m.elect(place)
	}
}

// noteProtocol remembers which processes can follow a round that ends without them. If that was wrong, because a process ID
// has been reused, the round is repeated.
func (m *Machine) noteProtocol(from Member, nonce uint64, r *report) {
	if r != nil && r.is(flagPositions) {
		m.modern[from.Node] = from.Process
		return
	}
	if m.modern[from.Node] == from.Process {
		delete(m.modern, from.Node)
	}
	if m.third && m.plan != nil && nonce == m.nonce {
		m.retry()
	}
}

// Stalled says whether this member's disk has stopped completing writes.
func (m *Machine) Stalled(yes bool) {
	if m.stalled != yes {
		m.stalled = yes
		m.reconsider()
	}
}

// Vacant tells the nodes of the present ring that neither have the service configured nor store a state of it.
func (m *Machine) Vacant(nodes []uint32) {
	m.vacant = union(nodes)
	m.reconsider()
}

// MinorityQuorum says whether fewer than half of the nodes can have quorum. The voters must then shrink with the ring.
func (m *Machine) MinorityQuorum(yes bool) { m.minorityQuorum = yes }

// reconsider begins another round if this member would change the result of the last one.
func (m *Machine) reconsider() {
	if m.third && m.plan != nil && !m.streaming && m.outdated() {
		m.retry()
	}
}

func (m *Machine) outdated() bool {
	own, voters := m.reports[m.self], m.plan.session.Voters
	voter := slices.Contains(voters, m.self.Node)
	switch {
	case own == nil && m.needs:
		return true
	case m.options.Ephemeral:
		return false
	case own != nil && !slices.Equal(own.configured, m.configured):
		return true
	case m.phase == Waiting:
		return own == nil || len(within(m.plan.missing, without(m.vacant, own.vacant))) > 0
	case m.stalled: // half of the voters can continue, but only in a session of their own
		return voter && len(voters)%2 == 0 && m.plan.lenient && (own == nil || !own.is(flagStalled))
	}
	return !voter && m.active && !slices.Contains(m.receivers, m.self)
}

func (m *Machine) retry() {
	if !m.retried {
		m.retried = true
		m.host.Send(message(kindRetry, m.nonce))
	}
}
