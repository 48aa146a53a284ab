package rekey

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	// Timeout is how long a prepared key waits for slow readers, silent members and the return of nodes that have left.
	Timeout = 20 * time.Second
	// roundTime is the least time for the reports of a round, from the delivery of its query.
	roundTime = 2 * time.Second
	// retryInterval applies while the send queue is full.
	retryInterval = 10 * time.Millisecond
	// barriers is the number of token visits after the switch for which the old key stays valid.
	barriers = 2
)

// Host is the node around a Machine.
type Host interface {
	State() State
	// Name returns the name of a node, and whether it is in the nodelist.
	Name(id totem.NodeID) (name string, listed bool)
	// Multicast sends an ordered message, unless the queue is full.
	Multicast(body []byte) bool
	// Switch starts to send with the prepared key.
	Switch()
	// Finish ends a proposal. It discards the old key, or with a refusal the prepared one.
	Finish(refusal error)
}

// Machine is one node's part of the agreement. Without a proposal it only responds to queries.
type Machine struct {
	self    totem.NodeID
	host    Host
	clock   clock.Scheduler
	members []totem.NodeID

	proposal *proposal
	round    *round
	queries  int
	// inFlight limits the node to one undelivered message, so that n simultaneous queries do not cause n² reports.
	inFlight bool
	timer    clock.Timer
	// expiry is when this node ends the current round, if it has a proposal.
	expiry clock.Instant
}

type proposal struct {
	next     string
	left     []totem.NodeID
	deadline clock.Instant
	hurried  bool
	switched bool
	barriers int // delivered since the switch
}

// New returns the machine of a node with the given current members.
func New(self totem.NodeID, members []totem.NodeID, host Host, scheduler clock.Scheduler) *Machine {
	return &Machine{self: self, members: slices.Clone(members), host: host, clock: scheduler}
}

// Propose starts the agreement on a prepared fingerprint, which ends with Host.Finish. left are the nodes that have
// left the ring since the reload was requested. Only one proposal may be open.
func (m *Machine) Propose(next string, left []totem.NodeID) {
	m.proposal, m.round = &proposal{next: next, left: left, deadline: m.clock.Now().Add(Timeout)}, nil
	if next == m.host.State().Active || !slices.ContainsFunc(m.needed(), func(id totem.NodeID) bool { return id != m.self }) {
		m.host.Switch()
		m.finish(nil)
	}
	m.Wake()
}

// Follow activates the open proposal because a member without this protocol has switched, and cannot go back.
func (m *Machine) Follow() {
	if p := m.proposal; p != nil && !p.switched {
		p.switched = true
		m.host.Switch()
		m.Wake()
	}
}

// Hurry ends the wait for nodes that have left, because a newer reload is ready.
func (m *Machine) Hurry() {
	if m.proposal != nil {
		m.proposal.hurried = true
	}
}

// Confchg takes a membership change.
func (m *Machine) Confchg(c *totem.Configuration) {
	if m.proposal != nil {
		m.proposal.left = Union(m.proposal.left, c.Left)
	}
	if c.Type == totem.RegularConfiguration {
		m.members, m.round, m.inFlight = slices.Clone(c.Members), nil, false
		m.Wake()
	}
}

// Union returns the nodes of both lists, sorted.
func Union(a, b []totem.NodeID) []totem.NodeID {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// Receive takes an ordered message.
func (m *Machine) Receive(from totem.NodeID, body []byte) {
	var msg message
	if json.Unmarshal(body, &msg) != nil {
		return
	}
	m.inFlight = m.inFlight && from != m.self
	switch p, r := m.proposal, m.round; {
	case msg.Kind == kindQuery:
		m.round = &round{id: msg.Round, members: m.members, reports: map[totem.NodeID]*message{}}
		m.expiry = m.clock.Now().Add(roundTime)
	case msg.Kind == kindBarrier && from == m.self && p != nil && p.switched:
		if p.barriers++; p.barriers == barriers {
			m.finish(nil)
		}
	case r == nil || r.id != msg.Round || r.expired:
	case msg.Kind == kindReport:
		r.reports[from] = &msg
		m.decide()
	case msg.Kind == kindTimeout:
		r.expired = true
		m.decide()
	}
	m.Wake()
}

func (m *Machine) decide() {
	if m.proposal == nil || m.proposal.switched {
		return
	}
	objections, final := m.round.decide(m.proposal.next, m.self)
	if !final {
		return
	}
	name := func(id totem.NodeID) string { name, _ := m.host.Name(id); return name }
	if err := refusal(objections, name); err != nil {
		m.finish(err)
	} else {
		m.Follow()
	}
}

func (m *Machine) finish(refusal error) {
	m.proposal = nil
	m.host.Finish(refusal)
}

// needed returns the members since the request, except for those that the reload has removed.
func (m *Machine) needed() []totem.NodeID {
	return slices.DeleteFunc(Union(m.members, m.proposal.left), func(id totem.NodeID) bool {
		_, listed := m.host.Name(id)
		return !listed
	})
}

// Wake must be called when the host's State has changed.
func (m *Machine) Wake() { m.sendAfter(0) }

func (m *Machine) sendAfter(d time.Duration) {
	clock.Cancel(&m.timer)
	if !m.inFlight && (m.proposal != nil || m.round != nil) {
		m.timer = m.clock.After(d, m.send)
	}
}

// send multicasts the message that is due, or waits for the timeout.
func (m *Machine) send() {
	m.timer = nil
	p, r := m.proposal, m.round
	switch report := m.report(); {
	case p != nil && p.switched:
		m.multicast(&message{Kind: kindBarrier})
	case p != nil && r == nil:
		m.queries++
		m.multicast(&message{Kind: kindQuery, Round: fmt.Sprintf("%d.%d", m.self, m.queries)})
	case report != nil:
		m.multicast(report)
	case p == nil:
	case m.clock.Now() < max(p.deadline, m.expiry) && (!p.hurried || !r.answered()):
		m.sendAfter(max(p.deadline, m.expiry).Sub(m.clock.Now()) + retryInterval) // never early, despite rounding
	default:
		m.multicast(&message{Kind: kindTimeout, Round: r.id})
	}
}

// report returns the report that this node owes to the current round, or nil.
func (m *Machine) report() *message {
	if m.round == nil || m.round.expired {
		return nil
	}
	msg := &message{Kind: kindReport, Round: m.round.id, State: m.host.State()}
	if p := m.proposal; p != nil {
		msg.Next, msg.Needed, msg.Left, msg.Busy = p.next, m.needed(), p.left, false
	}
	if last := m.round.reports[m.self]; last != nil && (!last.Busy || msg.Busy) {
		return nil
	}
	return msg
}

func (m *Machine) multicast(msg *message) {
	body, _ := json.Marshal(msg) // it has only strings and numbers
	if m.inFlight = m.host.Multicast(body); !m.inFlight {
		m.sendAfter(retryInterval)
	}
}
