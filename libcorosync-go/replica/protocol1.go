package replica

import (
	"fmt"
	"slices"
)

// partsAhead is how many parts the source sends before the first of them has come back.
const partsAhead = 4

// protocol1 is that of release 0.2.0. It has no voting record and no sessions: the history that was the last to continue with
// quorum wins, and all members stop applying changes during a transfer. It makes no plan, so of the methods that it shares with
// protocol2, only those that need none are called.
type protocol1 struct{ protocol2 }

func newProtocol1(m *Machine) protocol1 { return protocol1{protocol2{m}} }

// beforeFirstRound keeps the tokens of the events that a recovery applies.
type beforeFirstRound struct{ protocol1 }

func (beforeFirstRound) assignToken(int) {}

// move is a transfer of protocol 1.
type move struct {
	saved []byte // on its way: to this member, or from it
	sent  int    // bytes of it
}

func (protocol1) version() int         { return 1 }
func (protocol1) expiresClients() bool { return false }
func (protocol1) extending() bool      { return false }
func (protocol1) mayExtend() bool      { return false }

func (m protocol1) conclude(place uint64) {
	m.winner, m.phase, m.behind, m.recent = longest(m.heres), Running, false, recent{}
	for _, id := range slices.Backward(m.members) {
		if m.heres[id].stamp == m.winner.stamp {
			m.source = id
		} else {
			m.phase = Moving
		}
	}
	m.needs = m.stamp != m.winner.stamp
	m.own.place()
	m.goOn(place)
}

// continued marks the history, because no voting record shows a later round that it has continued.
func (m protocol1) continued() {
	if !m.marked.legacy || m.marked.ring != m.ring {
		m.recovered = false
		m.logMark(mark{holds: m.marked.holds, ring: m.ring, legacy: true}, 0)
	}
}

func (m protocol1) deliver(k kind, from Member, place uint64, in *reader) {
	if k == kindPart && m.phase == Moving && from == m.source {
		whole, offset := in.u64(), in.u64()
		m.part(whole, offset, in.b)
		m.goOn(place)
	}
}

// moving begins to send the state, if this member is the source.
func (m protocol1) moving() {
	if m.source != m.self || m.saved != nil {
		return
	}
	m.apply(m.old)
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

func (m protocol1) sendPart() {
	if m.sent == len(m.saved) {
		return
	}
	n := min(PartSize, len(m.saved)-m.sent)
	head := message(kindPart, m.nonce, uint64(len(m.saved)), uint64(m.sent))
	m.host.Send(append(head, m.saved[m.sent:m.sent+n]...))
	m.sent += n
}

// part takes a part of the state. All members do, since the last one tells them to go on.
func (m protocol1) part(whole, offset uint64, b []byte) {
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
	m.own.place()
}

// load puts the winner's history in the place of this member's own.
func (m protocol1) load() {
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

// dropDeparted removes the clients of departed members when the group falls back to protocol 1, which cannot expire
// them. All members with this history do the same after they have told its stamp, so the events are not part of it.
func dropDeparted(m *Machine) {
	for _, by := range m.owners(m.held[:m.old]) {
		if !slices.Contains(m.members, by) {
			m.held = slices.Insert(m.held, m.old, entry{kind: kindGone, by: by, protocol: 1})
			m.old++
		}
	}
}
