package replica

import "slices"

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
	if m.plan != nil && !m.streaming && m.agreed.outdated() {
		m.retry()
	}
}

func (m protocol3) outdated() bool {
	own, voters := m.reports[m.self], m.plan.session.Voters
	voter := slices.Contains(voters, m.self.Node)
	switch {
	case own == nil && m.needs:
		return true
	case own != nil && !m.active && own.is(flagContested) != m.contested:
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
