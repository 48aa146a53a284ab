package replica

import (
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
	// A report of protocol 2 has the last recentLineage of them.
	maxLineage, recentLineage = 4096, 32
)

// standing is what a member keeps from round to round.
type standing struct {
	options Options

	ringNodes, configured []uint32
	previous              uint64 // see report
	judged                bool   // it is known whether this ring has quorum
	postponed             bool   // it has, but the host waits for fencing
	gated                 uint64 // the last ring that has waited for fencing
	consulted             bool   // since its last session, none can have been established in its ring without it
	first, established    uint64 // see report
	floor                 uint64
	recovered, force      bool
	unknownLeases         bool
	retiring              map[Member]bool

	incomplete                      bool     // see reportFlags
	unsafe, stalled, minorityQuorum bool     // see reportFlags
	contested, shrinking            bool     // see Machine.Contested
	succession                      Record   // likewise
	vacant, unloaded                []uint32 // see report
	peers                           map[Member]responsiveness

	// lineage has the IDs of the sessions that the history went through, and tip that of the last one in which this
	// member applied a change.
	lineage []uint64
	tip     uint64

	beats []pendingBeat // delivered to the present members in the present ring

	applying *entry
	token    uint64

	importFloor uint64 // what the number of a session must exceed for Pause, or 0
	lastImport  uint64 // token of the last restore that this member has seen committed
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
	origin     *Origin

	timeouts          int
	skipping, retried bool   // this member has sent kindSkip, and kindRetry
	planned           uint64 // place of a message that must be safe before this member accepts
	commit            uint64 // one more than the index up to which most voters have stored the events
	streaming         bool   // the source has more to send

	receivers []Member // that lack the state yet
	// confirmed has one more than the index up to which each holder has the events, on disk if it is durable. It is nil
	// unless a member is durable.
	confirmed map[Member]uint64
	outgoing  []outflow
	incoming  []io.Reader
	received  uint64 // bytes of the transfer

	pause pause
	move  // of protocol 1
}

// Nodes tells the nodes of the ring, before Formed, and those of the configuration, whenever they change. configured is
// empty if it is not known.
func (m *Machine) Nodes(ring, configured []uint32) {
	changed := !slices.Equal(m.configured, union(configured))
	m.ringNodes, m.configured = union(ring), union(configured)
	if changed && m.phase == Waiting {
		m.retry()
	} else if changed {
		m.reconsider()
	}
}

// Deny says that this ring has no quorum. A machine of protocol 2 needs Thaw or Deny for each ring.
func (m *Machine) Deny() {
	m.frozen, m.consulted = true, false
	if m.lapse(); !m.judged {
		m.judged, m.postponed, m.previous = true, false, 0
		m.sendReport()
	}
}

// Postpone says that this ring has quorum, but that Thaw must wait until the absent nodes are fenced. No primary forms in the
// ring meanwhile, nor in another one, whose members would have to fence this node first. So if the ring ends before Thaw, the
// next one takes its place as the successor of the one before.
func (m *Machine) Postpone() { m.frozen, m.postponed, m.gated = true, !m.judged, m.ring }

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

// Cause says why the service waits, in phase Waiting.
func (m *Machine) Cause() Cause {
	if m.phase != Waiting {
		return LaterState
	}
	return m.plan.cause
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

// establish begins the session that enough members have accepted.
func (m *Machine) establish(place uint64) {
	p := m.plan
	if m.attempt(); !m.options.Ephemeral && !p.session.Majority {
		if m.recordSession(); m.failure != nil {
			return
		}
	}
	p.outcome.Continuous = p.continuous[m.self]
	m.active, m.established, m.quorate, m.winner = true, m.ring, true, p.winner
	m.judged, m.postponed, m.vacant = true, false, nil
	p.outcome.UnknownLeases = p.outcome.UnknownLeases && m.options.Leases != nil
	m.unknownLeases = p.outcome.UnknownLeases
	m.agreed.established()
	m.assignRoles()
	if m.needs = !m.holding(); m.needs {
		m.phase = Moving
	} else {
		m.phase, m.behind = Running, m.behind || m.recovered
		m.agreed.beginSession()
		m.holdHistory()
	}
	m.goOn(place)
	m.options.Env.Established(p.outcome)
	if m.streaming = len(m.receivers) > 0; m.streaming && m.source == m.self {
		m.beginTransfer()
	}
	m.agreed.limitRecent()
	m.reconsider()
}

// assignRoles names the receivers, their source, and the members whose confirmations count.
func (m *Machine) assignRoles() {
	var source *report
	for _, r := range m.plan.election.reports {
		if !m.agreed.holds(r) {
			m.receivers = append(m.receivers, r.member)
		} else if source == nil || m.agreed.betterSource(r, source) {
			source, m.source = r, r.member
		}
	}
	if m.plan.election.any(has(flagDurable)) {
		m.confirmed = make(map[Member]uint64)
	}
	m.origin = &Origin{Ring: m.ring, Nodes: m.ringNodes}
	for _, member := range m.members {
		m.origin.Members = append(m.origin.Members, member.Node)
		if m.confirmed != nil && (!slices.Contains(m.receivers, member) || m.countsFromStart(member)) {
			m.confirmed[member] = 0
		}
	}
}

// holdHistory is called when this member has the history of the session, and has given all of it to the log.
func (m *Machine) holdHistory() {
	m.barrier, m.recovered, m.voting.damaged, m.voting.moved = m.logged, false, false, false
	m.own.recordRepair()
}

// deliverSession handles the other messages. Each begins with the nonce of its round.
func (m *Machine) deliverSession(k kind, from Member, place uint64, in *reader) {
	nonce := in.u64()
	current := m.plan != nil && nonce == m.nonce
	switch k {
	case kindAccept, kindAgree, kindHeartbeat:
		beat := Heartbeat{Sent: time.Duration(in.u64()), Duration: time.Duration(in.u64())}
		if in.bad {
			break
		}
		m.heard(from, beat, current, place)
		if current && k == m.agreed.acceptance() && m.phase == Asking && m.reports[from] != nil {
			if m.accepts[from] = true; m.plan.acceptedBy(m.accepts, m.options.Ephemeral) {
				m.establish(place)
			}
		}
	case kindSkip:
		if silent := readList[uint64](in); !in.bad && nonce == m.nonce && m.phase == Asking && m.plan == nil && m.own.skipsMembers() {
			m.skip(silent, place)
		}
	case kindChunk:
		if end := in.u64(); !in.bad && current && m.active && from == m.source {
			m.chunk(in.b, end, m.receive)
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
	case kindPart, kindSuffix, kindPause, kindPaused:
		if in.bad = in.bad || len(in.b) < fixedSize[k]; !in.bad && nonce == m.nonce {
			m.agreed.deliver(k, from, place, in)
		}
	case kindRetire:
		if m.retiring[from] = true; len(in.b) > 0 && in.u64() == 1 {
			m.unloaded = union(m.unloaded, []uint32{from.Node})
		}
	case kindExpire:
		by := Member{Node: uint32(in.u64()), Process: uint32(in.u64())}
		if client := in.u64(); !in.bad && current && m.active && !slices.Contains(m.members, by) {
			m.hold(entry{kind: kindGone, by: by, client: Client{by.Node, client}, place: place})
		}
	case kindResume:
		m.unknownLeases = m.unknownLeases && !current
	default:
		in.bad = true
	}
}

// holders returns the nodes that have the state. If staying is set, it leaves out members that retire.
func (m *Machine) holders(staying bool) (nodes []uint32) {
	for _, member := range m.members {
		silent := m.active && m.reports[member] == nil
		if !silent && !slices.Contains(m.receivers, member) && (!staying || !m.retiring[member]) {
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
