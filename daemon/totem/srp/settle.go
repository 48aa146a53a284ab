package srp

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/earshot"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Where not all hear each other, each node refuses those that package earshot keeps apart from it.
//
//	without a ring   A JOIN tells to whom this node is deaf. Who is refused is on the failed list.
//	on a ring        A node calls as long as somebody else is heard, or, for all, the representative as long as one is missing. It
//	                 does so with a TOKEN_HOLD_CANCEL of no ring, which means nothing to a C node.
//
// The C daemon has neither. Among its nodes the rings go on to fall apart, since it lets everybody in whom it hears.

// maxReport is the size of a frame with what this node knows of others. It fits into a packet.
const maxReport = 1200

// maxVain bounds how often the time for which a ring keeps together is doubled.
const maxVain = 4

// maxUnanswered bounds how often the time between MERGE_DETECTs is doubled.
const maxUnanswered = 5

func newEars(cfg *Config) earshot.Table {
	t := earshot.Table{Self: cfg.NodeID}
	listen(&t, cfg)
	t.Expect(cfg.Nodes, nil)
	return t
}

// listen sets how long nodes may be silent. Those that form a ring call by JOINs, which are rare in a large one.
func listen(t *earshot.Table, cfg *Config) {
	t.Listen(max(cfg.Merge, cfg.Join+cfg.SendJoin), cfg.Consensus)
}

// fellows are the nodes that are on a ring with this one now.
func (m *Machine) fellows() []totem.NodeID {
	if m.state == Operational {
		return m.memb
	}
	return nil
}

// lastRing is the ring that this node is on, or was on last.
func (m *Machine) lastRing() totem.RingID {
	if m.oldSaved {
		return m.oldRing
	}
	return m.ring
}

// appendReport appends to a frame what this node knows of who hears whom. Mostly that is nothing.
func (m *Machine) appendReport(from int) {
	if m.cfg.CRules {
		return
	}
	m.reports = m.ears.Report(m.now, m.reports[:0], m.lastRing(), m.fellows())
	m.control = wire.AppendHearings(m.control, from+maxReport, m.reports)
}

// hear takes note of a frame that a node has sent itself, and of the report at its end, behind n bytes.
func (m *Machine) hear(from totem.NodeID, frame []byte, n int, foreign bool) {
	if m.cfg.CRules || from == m.id {
		return
	}
	if !m.memb.has(from) {
		m.unanswered = 0
	}
	m.ears.Heard(m.now, from)
	wire.ParseHearings(frame, n, foreign, func(h *wire.Hearing) { m.ears.Take(m.now, h) })
	m.settle()
	if m.state == Operational && !m.timers.running(timerCall) {
		m.startCalling()
	}
}

// settle finds out whom this node has to refuse.
func (m *Machine) settle() {
	a := m.ears.Apart(m.now, m.lastRing(), m.fellows())
	if !slices.Equal(a.Shut, m.nextShut) {
		m.nextShut, m.nextSince = a.Shut, m.now
	}
	if len(a.Shut) > 0 && m.now.Sub(m.nextSince) < m.cfg.Merge {
		return // word of several pairs comes one after the other
	}
	m.apart = a
	if m.state == Operational && !slices.Equal(a.Shut, m.shutTold) {
		m.shutTold = a.Shut
		m.tellApart(&a)
	}
	if m.state == Gather && !m.failed.hasAll(a.Shut) {
		m.enterGather(ReasonMergeGather)
	}
}

func (m *Machine) tellApart(a *earshot.Apart) {
	if len(a.Shut) == 0 {
		m.emit(Output{Kind: Unheard})
		m.emit(Output{Kind: Notice, Text: "Partial partition resolved: all nodes receive traffic from each other again."})
		return
	}
	var b strings.Builder
	for i, p := range a.Pairs {
		if i == 8 {
			fmt.Fprintf(&b, ", and %d more", len(a.Pairs)-i)
			break
		}
		if i > 0 {
			b.WriteString(", ")
		}
		fmt.Fprintf(&b, "node %d receives no traffic from node %d", p[0], p[1])
	}
	m.emit(Output{Kind: Unheard, Text: b.String()})
	m.emit(Output{Kind: Notice, Text: fmt.Sprintf("Partial partition: %s. Restricting membership to%s.", b.String(), list("", a.With))})
}

// refuses reports whether a frame of another ring is to be ignored.
func (m *Machine) refuses(from totem.NodeID, ring totem.RingID) bool {
	if slices.Contains(m.apart.Shut, from) || slices.Contains(m.apart.Rings, ring) {
		return true
	}
	return m.follows(from)
}

// follows reports whether this node refuses another one because its ring does: the ring was formed without it, and it and a member do not
// hear each other. A node that has just come, or was away, does not know that for itself yet. It would let the other one in, and break
// the ring each time (simulation, seeds 41523 and 55066 of partial networks).
func (m *Machine) follows(from totem.NodeID) bool {
	return m.state == Operational && m.outside.has(from) && m.now.Sub(m.ringSince) < 2*m.ears.Window && m.ears.Parted(m.now, from, m.memb)
}

// keeps reports whether this ring stays although another one is heard. It gave way to that before, in vain: the members are the same. So
// the next attempt waits. Who has just started is heard by both sides of a missing path, and goes to and fro between them until it knows.
func (m *Machine) keeps() bool {
	return !m.cfg.CRules && m.vain > 0 && m.now.Sub(m.ringSince) < m.cfg.Merge/8<<min(m.vain, maxVain)
}

// callInterval lets others hear this node several times in each window.
func (m *Machine) callInterval() time.Duration { return m.ears.Window / 8 }

// startCalling lets a node on a ring call if there is a reason to.
func (m *Machine) startCalling() {
	switch {
	case m.cfg.CRules:
	case m.ears.Needed(m.now, m.memb):
		m.ears.Call(m.now, true)
		m.start(timerCall, m.callInterval())
	case m.isRep() && m.ears.Missing(m.memb):
		m.ears.Call(m.now, true)
		m.start(timerCall, 2*m.callInterval())
	default:
		m.ears.Call(m.now, false)
		m.timers.stop(timerCall)
		m.settle()
	}
}

// call is the end of the timer. A node that forms a ring calls as well, so that nobody who has none takes it for silent.
func (m *Machine) call() {
	if m.state != Operational {
		m.sendCall()
		m.start(timerCall, m.callInterval())
		return
	}
	m.settle()
	for _, id := range m.apart.With {
		if !m.memb.has(id) && m.ears.Calls(m.now, id) && !m.keeps() {
			// While some are refused there is no MERGE_DETECT, which C nodes would answer.
			m.proc.add(id)
			m.enterGather(ReasonMergeOperational)
			return
		}
	}
	m.sendCall()
	m.startCalling()
}

func (m *Machine) sendCall() {
	c := wire.NoRing(m.id)
	from := len(m.control)
	m.control = c.Append(m.control)
	m.appendReport(from)
	m.emit(Output{Kind: Multicast, Frame: m.control[from:len(m.control):len(m.control)]})
}
