package replica

import (
	"maps"
	"slices"
)

// Each round follows the latest protocol that all of its members speak, so a rolling upgrade and a rollback need no other
// step. A member's report shows what it speaks: each protocol appends to the report of the one before.

// ownProtocol returns the latest protocol that the options allow. Protocol 1 stores nothing, and shares the rest with protocol 2.
func (m *Machine) ownProtocol() memberProtocol {
	if m.options.Store != nil {
		return protocol3{m}
	}
	return protocol2{m}
}

// Protocol is 1 while a member speaks nothing else, and otherwise 2. In a method of the state it is the same on all members.
func (m *Machine) Protocol() int {
	if m.applying != nil {
		return m.applying.protocol
	}
	return eventProtocol(m.agreed)
}

// WireProtocol is like Protocol, but 3 if all members speak that.
func (m *Machine) WireProtocol() int { return m.agreed.version() }

// eventProtocol is the version that events are stored with. A state cannot tell protocol 3 from 2.
func eventProtocol(p roundProtocol) int { return min(p.version(), 2) }

// round begins a round. The latest one counts.
func (m *Machine) round(nonce uint64) {
	if m.phase != Asking {
		return // it was begun for members that have changed again, and that is over
	}
	m.nonce = nonce
	m.heres = make(map[Member]here, len(m.members))
	if m.options.Env == nil {
		m.host.Send(message(kindHere, nonce, m.epoch, m.stamp.Events, m.stamp.Digest))
		return
	}
	m.session = session{owesReport: true, reports: make(map[Member]*report, len(m.members))}
	m.sendReport()
}

// deliverReport handles kindHere. The last report ends the round.
func (m *Machine) deliverReport(from Member, place, nonce uint64, in *reader) {
	h := here{epoch: in.u64(), stamp: readStamp(in)}
	var more *report
	if m.options.Env != nil && len(in.b) > 0 {
		more = parseReport(in, from, h)
	}
	if in.bad {
		return
	}
	m.noteProtocol(from, nonce, more)
	if nonce != m.nonce || nonce == 0 || m.phase != Asking || m.plan != nil || !slices.Contains(m.members, from) {
		return
	}
	if m.heres[from] = h; more != nil {
		m.reports[from] = more
	}
	switch {
	case len(m.heres) < len(m.members):
		m.skipSuspects()
	case len(m.reports) < len(m.members):
		if m.agreed.expiresClients() {
			dropDeparted(m)
		}
		m.switchTo(newProtocol1(m), place)
	default:
		m.negotiate(place)
	}
}

// negotiate ends a round in which all members speak at least protocol 2.
func (m *Machine) negotiate(place uint64) {
	var next roundProtocol = protocol3{m}
	for _, r := range m.reports {
		if r.ring != m.ring { // it was sent in an earlier ring
			if m.agreed.version() == 1 {
				m.agreed = protocol2{m}
			}
			m.regroup()
			return
		}
		if !r.is(flagPositions) || m.options.Store == nil {
			next = protocol2{m}
		}
	}
	m.switchTo(next, place)
}

// switchTo ends the round under a protocol, which also applies to the events that were delivered during the round.
func (m *Machine) switchTo(p roundProtocol, place uint64) {
	m.agreed = p
	for i := m.old; i < len(m.held); i++ {
		m.held[i].protocol = eventProtocol(p)
	}
	p.conclude(place)
}

// noteProtocol takes any report, also a late one. If a round has ended without a member of an earlier release, because its
// process ID has been used before, the round is repeated.
func (m *Machine) noteProtocol(from Member, nonce uint64, r *report) {
	if m.peers[from] == 0 {
		maps.DeleteFunc(m.peers, func(o Member, _ responsiveness) bool { return o.Node == from.Node && !slices.Contains(m.members, o) })
	}
	if r != nil && r.is(flagPositions) {
		m.peers[from] = responding
		return
	}
	delete(m.peers, from)
	if m.agreed.version() == 3 && m.plan != nil && nonce == m.nonce {
		m.retry()
	}
}
