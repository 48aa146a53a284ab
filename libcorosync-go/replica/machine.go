package replica

import (
	"cmp"
	"fmt"
	"slices"
)

// Member is a process that holds the state.
type Member struct {
	Node, Process uint32
}

func (m Member) compare(o Member) int {
	return cmp.Or(cmp.Compare(m.Node, o.Node), cmp.Compare(m.Process, o.Process))
}

func (m Member) number() uint64 { return uint64(m.Node)<<32 | uint64(m.Process) }

// Client is somebody who makes changes through a member of its node. It may go on through another
// one there.
type Client struct {
	Node   uint32 `json:"Node"`
	Number uint64 `json:"Number"` // never used again
}

// State is what the members keep equal. Its methods depend on nothing but their arguments and the
// state itself: no clock, no randomness, no order of a Go map.
type State interface {
	// Change makes a change and returns the answer for the client.
	Change(by Client, change []byte) (answer []byte)
	// Gone says that a client that has made changes is gone: its program, its member, or its node.
	Gone(c Client)
	// Save returns the whole state. Load puts another one in its place.
	Save() ([]byte, error)
	Load(saved []byte) error
}

// Host is the member's connection to the group, and to its clients.
type Host interface {
	// Send sends a message to all members, this one included, in the order of the calls.
	Send(message []byte)
	// Answer is the answer to a change of a client of this member, and with number 0 to its adoption.
	Answer(c Client, number uint64, answer []byte)
	// Lost says that the other members have gone on without this one. Nobody knows what has become
	// of the changes without an answer, and the clients count as gone.
	Lost()
	// Random returns a number that no other member returns.
	Random() uint64
}

// Phase says what a member does.
type Phase uint8

// The phases.
const (
	Outside Phase = iota // not in the group yet
	Asking               // members are telling what they have
	Moving               // the state is on its way to those who need it
	Running
	Waiting // for nodes that may have a later history; see [Machine.Missing]
)

// String is the word for listings.
func (p Phase) String() string {
	return [...]string{"joining", "comparing", "copying", "running", "waiting"}[p]
}

// MaxWaiting bounds the bytes of changes that wait while a state is copied. Members that wait for
// their answers stay far below it.
const MaxWaiting = 256 << 20

var errWaiting = fmt.Errorf("too many pending changes; the limit is %d MiB", MaxWaiting>>20)

// entry is an event that waits to be applied.
type entry struct {
	kind   kind
	by     Member
	client Client // zero: all of the member
	number uint64
	change []byte
	direct bool   // made without a message
	place  uint64 // of the message

	index    uint64 // among the events since the last change of the membership
	protocol int    // under which it is applied
	token    uint64 // 0 until it is placed
	origin   *Origin
}

// Machine is the protocol of one member. Use [NewWith].
type Machine struct {
	self Member
	host Host
	application

	own    memberProtocol
	agreed roundProtocol // of the last complete round

	phase   Phase
	frozen  bool
	alone   bool   // nobody else has a say in the order
	under   int    // own messages that have not come back
	busy    bool   // changes are being made
	safe    uint64 // all nodes have the messages up to this place
	since   uint64 // place of the message that let this history go on in this ring
	members []Member
	nonce   uint64 // of the round; 0 before it has begun
	heres   map[Member]here

	// The state, and the entries in held, in this order, are the history. The first old entries came
	// before the last change of the membership; stamp covers these.
	stamp Stamp
	held  []entry
	bytes int // of the changes in held
	old   int
	// straddles is set if the other entries began in an earlier ring. The C daemon can omit the view that has made others count them.
	straddles bool
	// epoch is the last ring with quorum in which this history went on.
	ring, epoch uint64
	claimed     bool // this member has told the others that this ring has quorum
	quorate     bool // somebody has, and all will know

	winner  here
	source  Member
	needs   bool // this member needs the state
	served  bool // clients of this member have had answers
	failure error

	count  uint64 // events since the last change of the membership
	flowed int    // and their bytes
	standing
	session
	journal
	sender
	placement
	voting voting
	recent recent
	reads  barrier

	observer observer
}

// New returns a member with an empty state that speaks only protocol 1. Under that protocol the last ring with quorum
// wins even if its state is stale or empty, so overlapping faults can lose acknowledged changes. Prefer [NewWith].
func New(self Member, state State, host Host) *Machine {
	m := &Machine{self: self, host: host, application: application{state, make(map[Client]Member)}}
	m.own, m.agreed = m.ownProtocol(), beforeFirstRound{newProtocol1(m)}
	m.retiring, m.peers = make(map[Member]bool), make(map[Member]responsiveness)
	return m
}

// Phase tells what the member does.
func (m *Machine) Phase() Phase {
	if m.phase == Running && m.own.lagging() {
		return Moving
	}
	return m.phase
}

// Stamp is that of the state, with all that has been delivered.
func (m *Machine) Stamp() Stamp { return m.stampAt(len(m.held)) }

// Serving says that the state is there, and that changes are applied at once.
func (m *Machine) Serving() bool { return m.Phase() == Running && !m.frozen }

// InSession is Serving, but also holds while the changes from before a restart wait for a majority of disks.
func (m *Machine) InSession() bool { return m.phase == Running && !m.frozen }

// Backlog returns the number and the size of the events that have been delivered but not applied.
func (m *Machine) Backlog() (events, bytes int) { return len(m.held), m.bytes }

// Err is an error of the state's Save or Load. The member must end then.
func (m *Machine) Err() error { return m.failure }

// Members are those of the group. The slice must not be changed.
func (m *Machine) Members() []Member { return m.members }

// View takes a change of the membership. left are members that are gone, also if they are back
// already.
func (m *Machine) View(members, left []Member) {
	if m.phase == Outside {
		m.own.joining()
	}
	m.phase = Asking // the departures belong to the next session
	before := m.members
	m.members = slices.Clone(members)
	slices.SortFunc(m.members, Member.compare)
	for _, gone := range left {
		if gone == m.self || !slices.Contains(before, gone) {
			continue
		}
		delete(m.retiring, gone)
		if m.peers[gone] == suspect { // a new process may get its ID
			m.peers[gone] = quiet
		}
		if !m.agreed.expiresClients() {
			m.hold(entry{kind: kindGone, by: gone})
		}
	}
	m.regroup()
}

// regroup ends the session, and has a round begin.
func (m *Machine) regroup() {
	m.behind, m.straddles = m.behind && m.old > 0, false
	// Those who come now have none of this.
	for ; m.old < len(m.held); m.old++ {
		m.stamp = m.stamp.add(&m.held[m.old])
	}
	if m.active {
		m.floor = m.plan.session.Number + (tokenOrigin+m.count)>>tokenBits
		m.incomplete = m.needs && m.options.Ephemeral
	}
	m.session, m.count, m.flowed, m.storedIndex, m.told = session{}, 0, 0, 0, 0
	for i := range m.unstored {
		m.unstored[i].index = 0
	}
	m.nonce, m.heres, m.needs, m.beats = 0, nil, false, nil
	if !slices.Contains(m.members, m.self) {
		m.phase = Outside
		return
	}
	m.phase = Asking
	if m.initiator() == m.self {
		m.beginRound()
	}
	m.claim()
}

// Formed tells the number of a new ring. Later rings have higher ones.
func (m *Machine) Formed(ring uint64) {
	if ring == m.ring {
		return
	}
	if !m.postponed {
		m.previous = m.ring
	}
	m.judged, m.postponed, m.force, m.vacant, m.beats = false, false, false, nil, nil
	m.ring, m.frozen, m.quorate, m.claimed, m.since = ring, true, false, false, 0
	if m.plan != nil { // a session belongs to one ring
		m.regroup()
	}
	m.straddles = m.old < len(m.held)
}

// Freeze says that this member may be in a minority. It applies nothing then. The host calls it
// before each View that comes of a new ring.
func (m *Machine) Freeze() { m.frozen = true }

// Thaw says that this ring has quorum.
func (m *Machine) Thaw() {
	m.frozen, m.judged, m.postponed = false, true, false
	m.claim()
	m.sendReport()
	m.accept()
	m.proceed()
}

// claim tells the others that this ring has quorum.
func (m *Machine) claim() {
	if !m.frozen && !m.quorate && !m.claimed && m.phase != Outside {
		m.claimed = true
		m.host.Send(message(kindQuorum, m.ring))
	}
}

// goOn takes a message that may have let this history go on.
func (m *Machine) goOn(place uint64) {
	m.since = max(m.since, place)
	if m.quorate && m.decided() && !m.needs {
		m.epoch = m.ring
		m.agreed.continued()
	}
}

// decided says that the members know which history goes on.
func (m *Machine) decided() bool { return m.phase == Moving || m.phase == Running }

// hold adds an event to the history.
func (m *Machine) hold(e entry) {
	m.count++
	e.index, e.protocol = m.count, eventProtocol(m.agreed)
	m.held = append(m.held, e)
	m.flowed += len(e.change)
	if m.bytes += len(e.change); m.bytes > MaxWaiting {
		m.failure = errWaiting
	}
	m.own.delivered(&m.held[len(m.held)-1])
}

// Safe says that all nodes of the ring have the messages up to a place. A change waits for that: if its node was cut off after the
// answer, the others would go on without it.
func (m *Machine) Safe(place uint64) {
	m.safe = place
	m.accept()
	m.proceed()
}

// Alone says whether this node is the only one in its ring. Then the order of changes is that in which they are proposed, and no
// message is needed. The host calls it before each Thaw, and Proceed after each of its turns.
func (m *Machine) Alone(yes bool) { m.alone = yes }

// Propose sends a change. Its number is not 0. Host.Answer is called with it when the change has been
// made. That is never during this call.
func (m *Machine) Propose(client, number uint64, change []byte) {
	if m.alone && m.under == 0 && len(m.members) == 1 && m.phase == Running && !m.frozen {
		m.hold(entry{kind: kindChange, by: m.self, client: Client{m.self.Node, client}, number: number, change: change, direct: true})
		return
	}
	m.send(appendBytes(message(kindChange, client, number), change))
}

// Proceed makes the changes that were proposed without a message.
func (m *Machine) Proceed() { m.proceed() }

// Adopt says that a client goes on through this member. Host.Answer tells when all know it.
func (m *Machine) Adopt(client uint64) { m.send(message(kindAdopt, client)) }

// Leave tells the members that a client of this one is gone.
func (m *Machine) Leave(client uint64) { m.send(message(kindGone, client)) }

// Deliver takes a message of the group, and its place among all messages. That is 0 if the host cannot tell what is safe. The machine
// keeps the slice. An error says that the message is not one of this protocol.
func (m *Machine) Deliver(from Member, place uint64, msg []byte) error {
	if len(msg) == 0 {
		return errMessage
	}
	k := kind(msg[0])
	if from == m.self && k.isEvent() {
		m.under--
	}
	if m.phase == Outside {
		return nil
	}
	r := reader{b: msg[1:]}
	switch k {
	case kindRound:
		nonce := r.u64()
		if nonce == 0 {
			return errMessage
		}
		m.unsafe = place == 0
		m.round(nonce)
	case kindHere:
		m.deliverReport(from, place, r.u64(), &r)
	case kindQuorum:
		if ring := r.u64(); !r.bad && ring == m.ring && !m.quorate {
			m.quorate = true
			m.goOn(place)
		}
	case kindBarrier:
		m.deliverBarrier(from, place, r.u64())
		r.bad = false // only its sender reads the number
	case kindChange, kindGone, kindAdopt:
		r.bad = !m.deliverEvent(k, from, place, &r)
	default:
		m.deliverSession(k, from, place, &r)
	}
	if r.bad {
		return errMessage
	}
	m.confirm()
	m.flush()
	m.proceed()
	return nil
}

// proceed applies what can be applied, and sends what can be sent. It waits until all nodes know that this history goes on. Otherwise one
// that is cut off could take an older one for the later.
func (m *Machine) proceed() {
	if m.agreed.extending() {
		m.renewed()
	}
	if m.frozen || m.failure != nil || !m.decided() || !m.quorate || m.since > m.safe {
		return
	}
	m.confirmSuccession()
	m.renewed()
	if m.phase == Moving {
		m.agreed.moving()
	} else if !m.busy { // otherwise more was proposed, and comes next
		m.busy = true
		for n := m.ready(); n > 0; n = m.ready() {
			m.apply(n)
		}
		m.serveReads()
		m.busy = false
	}
}

// ready counts the events at the front that may be applied.
func (m *Machine) ready() int {
	index, ok := m.committed()
	if !ok || m.pause.imported {
		return 0
	}
	if m.pause.versions != nil {
		index = min(index, m.pause.index)
	}
	for i := range m.held {
		if m.held[i].place > m.safe || i >= m.old && m.held[i].index > index {
			return i
		}
	}
	return len(m.held)
}

// apply makes the first n events that are held. The stamp has the old ones already.
func (m *Machine) apply(n int) {
	for i := range n {
		e := &m.held[i]
		m.agreed.assignToken(i)
		if m.recent.add(e, m.applied, m.lastApplied); e.token == 0 { // a member that lacks it gets an image
			m.recent.shrink(0)
		}
		if m.applied = m.applied.add(e); i >= m.old {
			m.stamp = m.applied
		} else if i == m.old-1 && m.applied != m.stamp { // see steps
			m.applied = m.stamp
			m.recent.shrink(0)
		}
		m.applying, m.token, m.lastApplied = e, e.token, e.label()
		if m.one(e); i == m.old-1 {
			m.rejoined()
		}
		m.notifyObserver()
		m.advanced()
	}
	m.applying = nil
	m.forget(n)
}

// forget removes the first n events that are held.
func (m *Machine) forget(n int) {
	for i := range n {
		m.bytes -= len(m.held[i].change)
	}
	rest := copy(m.held, m.held[n:])
	clear(m.held[rest:])
	m.held = m.held[:rest]
	m.old, m.placed = max(m.old-n, 0), max(m.placed-n, 0)
}

func (m *Machine) one(e *entry) {
	switch {
	case e.kind == kindChange:
		m.clients[e.client] = e.by
		m.advanceTip()
		answer := m.state.Change(e.client, e.change)
		if e.by == m.self {
			m.served = true
			m.host.Answer(e.client, e.number, answer)
		}
	case e.isMarker():
		m.lastImport = e.client.Number
		m.advanceTip()
	case e.kind == kindAdopt:
		if _, ok := m.clients[e.client]; ok {
			m.clients[e.client] = e.by
		}
		if e.by == m.self {
			m.host.Answer(e.client, 0, nil)
		}
	default:
		gone := []Client{e.client}
		if e.client == (Client{}) {
			gone = m.sortedClients()
		}
		for _, c := range gone {
			if by, ok := m.clients[c]; ok && by == e.by {
				delete(m.clients, c)
				m.state.Gone(c)
			}
		}
	}
}

// advanceTip notes an event that must not be discarded silently.
func (m *Machine) advanceTip() {
	if m.tipAt = m.applied.Events; m.active {
		m.tip = m.plan.session.ID
	} else if m.replaying != 0 {
		m.tip = m.replaying
	}
}

// Compare orders clients by node, then by number.
func (c Client) Compare(o Client) int {
	return cmp.Or(cmp.Compare(c.Node, o.Node), cmp.Compare(c.Number, o.Number))
}
