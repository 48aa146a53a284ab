package replica

import (
	"iter"
	"maps"
)

// pendingBeat is a heartbeat of this member that has been delivered, but has not renewed the lease yet.
type pendingBeat struct {
	Heartbeat
	place uint64
}

// Renew sends a heartbeat, if this member is in a primary. In a ring with quorum that waits for fencing or for a round, it sends
// one too. That may only extend a lease that has not ended: until then, no other member has taken over what its clients own.
func (m *Machine) Renew() {
	if m.active || m.agreed.extending() {
		m.sendHeartbeat(kindHeartbeat)
	}
}

// Clients lists the clients that the state knows, each with its member.
func (m *Machine) Clients() iter.Seq2[Client, Member] { return maps.All(m.clients) }

// Expire removes a client whose member has departed. The host calls it once that member's lease has ended.
func (m *Machine) Expire(c Client) {
	if by, known := m.clients[c]; known && m.active {
		m.host.Send(message(kindExpire, m.nonce, uint64(by.Node), uint64(by.Process), c.Number))
	}
}

// UnknownLeases reports whether the primary waits for [Machine.Resume].
func (m *Machine) UnknownLeases() bool { return m.active && m.unknownLeases }

// Resume says that all leases which the primary does not know have ended.
func (m *Machine) Resume() { m.host.Send(message(kindResume, m.nonce)) }

func (m *Machine) sendHeartbeat(k kind) {
	var beat Heartbeat
	if m.options.Leases != nil {
		beat = m.options.Leases.Heartbeat()
	}
	m.host.Send(message(k, m.nonce, uint64(beat.Sent), uint64(beat.Duration)))
}

func (m *Machine) heard(from Member, beat Heartbeat, current bool, place uint64) {
	if m.options.Leases == nil {
		return
	}
	m.options.Leases.Heard(from, beat.Duration)
	if from == m.self && (current || m.agreed.mayExtend()) && beat.Duration > 0 {
		for len(m.beats) > 1 && m.beats[1].place <= m.safe { // without quorum, nothing else removes them
			m.beats = m.beats[1:]
		}
		m.beats = append(m.beats, pendingBeat{beat, place})
	}
}

// renewed reports this member's heartbeats once they are safe. On a slow ring the latest one never is.
func (m *Machine) renewed() {
	for len(m.beats) > 0 && m.beats[0].place <= m.safe && (m.active || m.agreed.extending()) {
		beat := m.beats[0].Heartbeat
		m.beats = m.beats[1:]
		m.options.Leases.Renewed(beat)
	}
}
