package replica

import (
	"math/bits"
	"slices"
)

// A process that hangs stays in the group. Under protocol 3, a round that does not need its report ends without it, at a
// message that names it. It finds all of that in the total order when it continues, and follows the session like any other
// member. So a timeout decides only when the others stop waiting.

// responsiveness is known of the processes that have spoken protocol 3. Only they can follow a round that ends without them.
type responsiveness uint8

const (
	responding responsiveness = 1 + iota // it has reported since the last plan or timeout
	quiet
	suspect // it has missed a timeout, so no round waits for it until it reports again
)

// InRound reports whether a ring with quorum is between two sessions. The host calls [Machine.Timeout] at intervals meanwhile.
func (m *Machine) InRound() bool { return m.own.skipsMembers() && m.phase == Asking && !m.frozen }

// Timeout stops waiting for the members and the disks that the round can do without.
func (m *Machine) Timeout() {
	if !m.InRound() {
		return
	}
	for i, member := range m.members {
		if m.peers[member] == quiet && m.reports[member] == nil && (m.nonce != 0 || i == 0) {
			m.peers[member] = suspect
		}
	}
	m.expectReports()
	m.timeouts++
	m.voting.loading = false
	m.sendReport()
	m.accept()
	if m.nonce == 0 && m.timeouts == bits.Len(uint(slices.Index(m.members, m.self))) { // few members at once
		m.beginRound()
	}
	m.skipSuspects()
}

func (m *Machine) expectReports() {
	for member, r := range m.peers {
		m.peers[member] = max(r, quiet)
	}
}

// initiator is the member that begins a round.
func (m *Machine) initiator() Member {
	if lowest := m.members[0]; lowest == m.self || m.peers[lowest] != suspect {
		return lowest
	}
	i := slices.IndexFunc(m.members, func(o Member) bool { return m.peers[o] == responding || m.peers[o] == quiet })
	return m.members[max(i, 0)]
}

func (m *Machine) beginRound() { m.host.Send(message(kindRound, max(m.host.Random(), 1))) }

// skipSuspects proposes to end the round, if all other members have reported and suffice.
func (m *Machine) skipSuspects() {
	if !m.InRound() || m.plan != nil || m.skipping || m.reports[m.self] == nil {
		return
	}
	var silent []uint64
	for _, member := range m.members {
		if r := m.reports[member]; r == nil && m.peers[member] == suspect {
			silent = append(silent, member.number())
		} else if r == nil || !r.is(flagPositions) {
			return
		}
	}
	if m.skipping = (protocol3{m}).makePlan().lenient && !m.election().needsSilent(); m.skipping {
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
		} else if m.reports[member] == nil {
			m.peers[member] = suspect
		}
	}
	if len(reports) > 0 {
		m.reports = reports
		m.negotiate(place)
	}
}
