package replica

import (
	"fmt"
	"slices"
)

// partsAhead is how many parts the source sends before the first of them has come back.
const partsAhead = 4

// save begins to send the state.
func (m *Machine) save() {
	b, err := m.snapshot()
	if err != nil {
		m.failure = fmt.Errorf("saving the state: %w", err)
		return
	}
	m.saved = b
	for range partsAhead {
		m.sendPart()
	}
}

func (m *Machine) sendPart() {
	if m.sent == len(m.saved) {
		return
	}
	n := min(PartSize, len(m.saved)-m.sent)
	head := message(kindPart, m.nonce, uint64(len(m.saved)), uint64(m.sent))
	m.host.Send(append(head, m.saved[m.sent:m.sent+n]...))
	m.sent += n
}

// part takes a part of the state. All members do, since the last one tells them to go on.
func (m *Machine) part(whole, offset uint64, b []byte) {
	if m.source == m.self {
		m.sendPart()
	}
	if m.needs {
		if offset != uint64(len(m.saved)) {
			m.failure = fmt.Errorf("%d bytes of the state are missing", int64(offset)-int64(len(m.saved)))
			return
		}
		m.saved = append(m.saved, b...)
	}
	if offset+uint64(len(b)) < whole {
		return
	}
	if m.needs {
		m.load()
	}
	m.saved, m.needs = nil, false
	m.phase = Running
	m.place()
}

// load puts the winner's history in the place of this member's own.
func (m *Machine) load() {
	m.abandon()
	if err := m.restore(m.saved); err != nil {
		// Until it exits, this member must not be chosen as the source of a state.
		m.failure, m.stamp, m.epoch = fmt.Errorf("loading the state: %w", err), Stamp{}, 0
		return
	}
	m.stamp, m.epoch = m.winner.stamp, m.winner.epoch
	m.lineage, m.tip, m.loggedSession, m.recovered = nil, 0, 0, false
	m.placement = placement{applied: m.stamp}
	m.recent.shrink(0)
	m.resetLog(mark{ring: m.epoch, legacy: true})
}

// reliedOn reports whether clients of this member have a part in the history up to the round.
func (m *Machine) reliedOn() bool {
	return m.served || slices.ContainsFunc(m.held[:m.old], func(e entry) bool { return e.by == m.self })
}

// abandon drops the events from before the round, and tells the clients that have relied on this history.
func (m *Machine) abandon() {
	lost := m.reliedOn()
	m.forget(m.old)
	if m.served, m.lastImport = false, 0; lost {
		m.host.Lost()
	}
}
