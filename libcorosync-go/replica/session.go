package replica

import (
	"fmt"
	"io"
	"slices"
	"time"
)

// A fencing token is a session's number followed by tokenBits for the position in that session. Changes that were
// delivered before the session count down from tokenOrigin.
const (
	tokenBits   = 24
	tokenOrigin = 1 << 22
	// tokenTick is the unit in which the session numbers of an ephemeral state follow the wall clock.
	tokenTick = time.Second / 64
	// maxLineage bounds the sessions that a history remembers. An older ancestor counts as diverged.
	// A report has the last recentLineage of them.
	maxLineage, recentLineage = 4096, 32
)

// standing is what a member of protocol 2 keeps from round to round.
type standing struct {
	options  Options
	protocol int // of the last complete round

	ringNodes, configured []uint32
	previous              uint64 // see report
	judged                bool   // it is known whether this ring has quorum
	postponed             bool   // it has, but the host waits for fencing
	first, established    uint64 // see report
	floor                 uint64
	recovered, force      bool
	unknownLeases         bool
	retiring              map[Member]bool

	// lineage has the IDs of the sessions that the history went through, and tip that of the last one in which this
	// member applied a change.
	lineage []uint64
	tip     uint64

	applying *entry
	token    uint64
}

// session is what a member knows of the present round and of the session that follows. Each round resets it.
type session struct {
	ownIndex uint64 // of this member's last event

	owesReport bool
	reports    map[Member]*report
	plan       *plan
	attempted  bool // the attempt is in the record
	accepted   bool // and the others have been told
	accepts    map[Member]bool
	active     bool // established

	receivers []Member // that lack the state yet
	// confirmed has one more than the index up to which each holder has the events, on disk if it is durable. It is nil
	// unless a member is durable.
	confirmed map[Member]uint64
	outgoing  io.Reader // the rest of the image, on the source
	incoming  []io.Reader
	beat      Heartbeat // own, delivered but not safe yet
	beatPlace uint64
}

// Nodes tells the nodes of the ring, before Formed, and those of the configuration, whenever they change. configured is
// empty if it is not known.
func (m *Machine) Nodes(ring, configured []uint32) {
	changed := !slices.Equal(m.configured, union(configured))
	m.ringNodes, m.configured = union(ring), union(configured)
	if changed && m.phase == Waiting {
		m.host.Send(message(kindRetry, m.nonce))
	}
}

// Deny says that this ring has no quorum. A machine of protocol 2 needs Thaw or Deny for each ring.
func (m *Machine) Deny() {
	m.frozen = true
	if !m.judged {
		m.judged, m.postponed, m.previous = true, false, 0
		m.sendReport()
	}
}

// Postpone says that this ring has quorum, but that Thaw must wait until the absent nodes are fenced. No primary forms in the
// ring meanwhile, nor in another one, whose members would have to fence this node first. So if the ring ends before Thaw, the
// next one takes its place as the successor of the one before.
func (m *Machine) Postpone() { m.frozen, m.postponed = true, !m.judged }

// Protocol is 1 while a member speaks nothing else, and otherwise 2. In a method of the state it is the same on all members.
func (m *Machine) Protocol() int {
	if m.applying != nil {
		return m.applying.protocol
	}
	return max(m.protocol, 1)
}

// Token is the fencing token of the event that is being applied: a number that increases along the history, and also
// after an ephemeral state has been lost. It is 0 under protocol 1.
func (m *Machine) Token() uint64 { return m.token }

// Missing are the nodes that the service waits for, in phase Waiting.
func (m *Machine) Missing() []uint32 {
	if m.phase != Waiting {
		return nil
	}
	return m.plan.missing
}

// Force makes a waiting service go on with the latest history that its members have.
func (m *Machine) Force() {
	if m.phase == Waiting {
		m.force = true
		m.host.Send(message(kindRetry, m.nonce))
	}
}

// Owner returns the member through which a client makes its changes.
func (m *Machine) Owner(c Client) (by Member, known bool) {
	by, known = m.clients[c]
	return by, known
}

// sendReport answers the round, once it is known whether the ring has quorum.
func (m *Machine) sendReport() {
	if !m.owesReport || !m.judged {
		return
	}
	m.owesReport = false
	record, err := m.options.Env.ReadRecord()
	if err != nil {
		m.failure = fmt.Errorf("reading the voting record: %w", err)
		return
	}
	r := report{
		ring: m.ring, previous: m.previous, holds: m.marked.holds, vouched: m.marked.vouched, first: m.first, established: m.established, floor: m.floor,
		recent: m.lineage[max(len(m.lineage)-recentLineage, 0):], configured: m.configured, record: record,
		flags: flagIf(m.options.Log != nil, flagDurable) | flagIf(m.recovered, flagRecovered) | flagIf(m.marked.legacy, flagLegacy) |
			flagIf(m.force, flagForce) | flagIf(m.retiring[m.self], flagRetiring) | flagIf(m.unknownLeases, flagUnknownLeases),
	}
	if m.options.Ephemeral {
		r.floor = max(r.floor, uint64(max(m.options.Env.Now().UnixNano(), 0)/int64(tokenTick)))
	}
	m.host.Send(r.append(message(kindHere, m.nonce, m.epoch, m.stamp.Events, m.stamp.Digest)))
}

// elect ends a round in which all members speak protocol 2.
func (m *Machine) elect() {
	m.protocol = 2
	reports := make([]*report, len(m.members))
	for i, member := range m.members {
		reports[i] = m.reports[member]
		if reports[i].ring != m.ring { // it was sent in an earlier ring
			m.regroup()
			return
		}
		if reports[i].is(flagRetiring) {
			m.retiring[member] = true
		}
	}
	for i := m.old; i < len(m.held); i++ {
		m.held[i].protocol = 2
	}
	e := newElection(reports, m.ringNodes)
	decide := e.decide
	if m.options.Ephemeral {
		decide = e.decideEphemeral
	}
	p := decide(m.nonce)
	m.plan, m.accepts = &p, make(map[Member]bool, len(m.members))
	if len(p.missing) > 0 {
		m.phase = Waiting
	}
	m.accept()
}

// accept records the planned session as an attempt, and then tells the others.
func (m *Machine) accept() {
	if m.plan == nil || m.phase != Asking || m.frozen || m.accepted || m.failure != nil {
		return
	}
	if !m.attempted {
		m.attempt()
	}
	if m.failure != nil || m.stored < m.barrier {
		return
	}
	m.accepted = true
	m.sendHeartbeat(kindAccept)
}

func (m *Machine) attempt() {
	s := m.plan.session
	record := m.plan.record.attempt(s)
	if m.options.Ephemeral {
		record = Record{Last: s} // for its number only
	}
	if !m.writeRecord(record) {
		return
	}
	m.attempted, m.force = true, false
	if m.first == 0 {
		m.first = s.Number
	}
	if m.stamp == m.plan.winner.stamp {
		k := m.marked
		obsolete := func(id uint64) bool { return !record.has(Session{ID: id}) }
		k.vouched = append(slices.DeleteFunc(slices.Clone(k.vouched), obsolete), s.ID)
		m.inherit()
		m.descend(s.ID)
		m.logMark(k, s.ID)
		m.barrier = m.logged
	} else if m.options.Leases != nil {
		m.options.Leases.Superseded()
	}
}

func (m *Machine) writeRecord(r Record) bool {
	if err := m.options.Env.WriteRecord(r); err != nil {
		m.failure = fmt.Errorf("writing the voting record: %w", err)
	}
	return m.failure == nil
}

// inherit adds the sessions to the lineage in which no acknowledged change can be missing from this history: those that
// have led to an equal one, and those that a member vouches for.
func (m *Machine) inherit() {
	known := make(map[uint64]bool, len(m.lineage))
	for _, id := range m.lineage {
		known[id] = true
	}
	for _, member := range m.members {
		r := m.reports[member]
		ids := slices.Clone(r.vouched)
		if r.stamp == m.stamp {
			ids = append(ids, r.recent...)
		}
		for _, id := range ids {
			if !known[id] {
				known[id] = true
				m.descend(id)
				m.logMark(m.marked, id)
			}
		}
	}
}

// descend adds a session to the lineage.
func (m *Machine) descend(id uint64) {
	m.lineage = append(m.lineage[max(len(m.lineage)+1-maxLineage, 0):], id)
}

// establish begins the session that all members have accepted.
func (m *Machine) establish(place uint64) {
	p := m.plan
	if !m.options.Ephemeral && !m.writeRecord(Record{Last: p.session, Holders: p.record.Holders, Durable: p.record.Durable}) {
		return
	}
	p.outcome.Continuous = p.continuous[m.self]
	m.active, m.established, m.quorate, m.winner = true, m.ring, true, p.winner
	p.outcome.UnknownLeases = p.outcome.UnknownLeases && m.options.Leases != nil
	m.unknownLeases = p.outcome.UnknownLeases
	if slices.ContainsFunc(m.members, func(o Member) bool { return m.reports[o].is(flagDurable) }) {
		m.confirmed = make(map[Member]uint64)
	}
	for _, member := range slices.Backward(m.members) {
		r := m.reports[member]
		if r.stamp != p.winner.stamp {
			m.receivers = append(m.receivers, member)
			continue
		}
		if m.source = member; m.confirmed != nil {
			m.confirmed[member] = 0
		}
	}
	if m.needs = m.stamp != p.winner.stamp; m.needs {
		m.phase = Moving
	} else {
		m.phase, m.recovered = Running, false
		m.logMark(mark{holds: p.session.Number, ring: m.ring}, 0)
		m.logEstablished()
		m.barrier = m.logged
	}
	m.goOn(place)
	m.options.Env.Established(p.outcome)
	if m.source == m.self && len(m.receivers) > 0 {
		m.beginTransfer()
	}
}

// deliverSession handles the messages that only protocol 2 has. Each begins with the nonce of its round.
func (m *Machine) deliverSession(k kind, from Member, place uint64, in *reader) error {
	nonce := in.u64()
	current := m.plan != nil && nonce == m.nonce
	switch k {
	case kindAccept, kindHeartbeat:
		beat := Heartbeat{Sent: time.Duration(in.u64()), Duration: time.Duration(in.u64())}
		if in.bad {
			break
		}
		m.heard(from, beat, current, place)
		if k == kindAccept && current && m.phase == Asking {
			if m.accepts[from] = true; len(m.accepts) == len(m.members) {
				m.establish(place)
			}
		}
	case kindChunk:
		if last := in.u64() != 0; !in.bad && current && m.active && from == m.source {
			m.chunk(in.b, last)
		}
	case kindConfirm:
		if index := in.u64(); !in.bad && current && m.active {
			m.confirmedBy(from, index)
		}
	case kindBatch:
		m.deliverBatch(from, place, current && m.active, in)
	case kindRetry:
		if current {
			m.regroup()
		}
	case kindRetire:
		m.retiring[from] = true
	case kindExpire:
		by := Member{Node: uint32(in.u64()), Process: uint32(in.u64())}
		if client := in.u64(); !in.bad && current && m.active && !slices.Contains(m.members, by) {
			m.hold(entry{kind: kindGone, by: by, client: Client{by.Node, client}, place: place})
		}
	case kindResume:
		m.unknownLeases = m.unknownLeases && !current
	default:
		return errMessage
	}
	if in.bad {
		return errMessage
	}
	return nil
}

// committed returns the index up to which events may be applied. ok is false if none may.
func (m *Machine) committed() (index uint64, ok bool) {
	index = m.count
	if !m.active {
		return index, true
	}
	for _, confirmed := range m.confirmed {
		if confirmed == 0 {
			return 0, false
		}
		index = min(index, confirmed-1)
	}
	if len(m.receivers) > 0 {
		// The receivers buffer all changes meanwhile. And an acknowledgement must not rest on a minority of the voters.
		minority := !m.options.Ephemeral && 2*len(m.holders(false)) < len(m.plan.session.Voters)
		if minority || m.flowed > MaxWaiting/2 {
			return 0, false
		}
	}
	return index, !m.unknownLeases
}

// holders returns the nodes that have the state. If staying is set, it leaves out members that retire.
func (m *Machine) holders(staying bool) (nodes []uint32) {
	for _, member := range m.members {
		if !slices.Contains(m.receivers, member) && (!staying || !m.retiring[member]) {
			nodes = append(nodes, member.Node)
		}
	}
	return slices.Compact(nodes)
}

// tokenAt returns the fencing token of the event at position i of held.
func (m *Machine) tokenAt(i int) uint64 {
	if !m.active {
		return 0
	}
	origin := m.plan.session.Number<<tokenBits + tokenOrigin
	if i < m.old {
		return origin - uint64(min(m.old-1-i, tokenOrigin))
	}
	return origin + m.held[i].index
}
