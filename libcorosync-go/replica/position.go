package replica

import (
	"maps"
	"slices"
)

// An event of a member with a [Store] goes through three stages:
//
//	delivered  it is held in memory, and part of the stamp
//	placed     a session has given it a position and a token, which never change, and it is in the log
//	applied    it is committed
//
// Nothing is placed outside a primary, and a recovery applies only what is known to be committed. So the copy of a node that
// has been absent is normally a prefix of the primary's history.

// Origin describes the session in which an event was ordered. It must not be changed.
type Origin struct {
	Ring           uint64
	Nodes, Members []uint32
}

// Origin is that of the event that is being applied. It is nil at other times, and if an earlier release has stored the event.
func (m *Machine) Origin() *Origin {
	if m.applying == nil {
		return nil
	}
	return m.applying.origin
}

// label tells which session has placed an event. A stamp does not cover that, but a state may depend on it.
type label struct{ token, ring uint64 }

func (e *entry) label() label {
	if e.origin == nil {
		return label{}
	}
	return label{e.token, e.origin.Ring}
}

// matches also accepts an event that an earlier release has passed on without its label.
func (l label) matches(o label) bool { return l == o || l == label{} || o == label{} }

func (l label) append(b []byte) []byte { return appendNumbers(b, l.token, l.ring) }

func readLabel(in *reader) label { return label{in.u64(), in.u64()} }

// placement is what protocol 3 adds to a history.
type placement struct {
	identity                uint64 // see Session.History
	applied                 Stamp  // of the state
	placed                  int    // events at the front of held
	lastPlaced, lastApplied label
	tipAt                   uint64 // position of the last applied change
	// cuts has the position at which the history left a session, if it continued from a disk. That may have lost
	// acknowledged changes. It has all of those of the other sessions in the lineage.
	cuts map[uint64]uint64
	// behind says that the state lacks acknowledged changes until the events from before the session are applied.
	behind    bool
	rejoining bool // Rejoined is due then
}

// position is where a copy stands in its history.
type position struct {
	identity        uint64
	number, session uint64 // of the last session whose beginning it has
	placed          Stamp
	last            label
}

func (m protocol3) position() position {
	return position{m.identity, m.marked.holds, m.loggedSession, m.stampAt(m.placed), m.lastPlaced}
}

// stampAt returns the stamp of the history with the first n held events.
func (m *Machine) stampAt(n int) Stamp {
	s, from := m.stamp, m.old
	if n < m.old {
		s, from = m.applied, 0
	}
	for i := from; i < n; i++ {
		s = s.add(&m.held[i])
	}
	return s
}

// place makes the delivered events part of the history, if this member has that of the primary.
func (m protocol3) place() {
	if !m.decided() || m.needs || m.pause.imported {
		return
	}
	for m.placed < len(m.held) {
		e := &m.held[m.placed]
		e.token, e.origin = m.tokenAt(m.placed), m.origin
		m.logPlaced()
	}
}

// beginSession continues this member's history in the session that has been established. The log names the session only
// after all that the session begins with.
func (m protocol3) beginSession() {
	p := m.plan
	if p.cut {
		m.cutLineage()
	}
	if p.renumber {
		m.placed = 0
	}
	for i := m.placed; i < len(m.held); i++ {
		m.held[i].protocol = eventProtocol(m)
	}
	m.place()
	m.identity = p.session.History
	m.descend(p.session.ID)
	m.logSession(p.session.ID)
}

func (m protocol3) logSession(id uint64) {
	m.logPlacement(false)
	m.logMark(mark{holds: m.plan.session.Number, ring: m.ring}, id)
	m.logEstablished(false)
}

// cutLineage notes that the history has its last session, and the attempts after that, only up to here.
func (m protocol3) cutLineage() {
	cuts, end := make(map[uint64]uint64), m.stampAt(m.placed).Events
	open := !slices.Contains(m.lineage, m.loggedSession)
	for _, id := range m.lineage {
		open = open || id == m.loggedSession
		if earlier, cut := m.cuts[id]; cut {
			cuts[id] = earlier
		} else if open {
			cuts[id] = end
		}
	}
	m.cuts = cuts
}

func appendCuts(b []byte, cuts map[uint64]uint64) []byte {
	b = appendNumbers(b, uint64(len(cuts)))
	for _, id := range slices.Sorted(maps.Keys(cuts)) {
		b = appendNumbers(b, id, cuts[id])
	}
	return b
}

func readCuts(in *reader) map[uint64]uint64 {
	cuts := make(map[uint64]uint64)
	for range in.count() {
		id := in.u64()
		cuts[id] = in.u64()
	}
	return cuts
}

func (s Stamp) append(b []byte) []byte { return appendNumbers(b, s.Events, s.Digest) }

func readStamp(in *reader) Stamp { return Stamp{Events: in.u64(), Digest: in.u64()} }
