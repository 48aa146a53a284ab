package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/internal/route"
	"github.com/corosync-go/corosync/daemon/totem/internal/sequencer"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file has what the sequencer and the route add to a token visit; see docs/token-shortcuts.md.

// shortcuts exists from this process's first token visit on an installed ring until that ring ends.
type shortcuts struct {
	right   sequencer.Right
	sender  sequencer.Sender
	traffic sequencer.Traffic
	route   route.Route
	capable bool // all members are
	rest    resting
	repairs repairs

	receipts     sequencer.Receipts
	outstanding  sequencer.Outstanding
	acknowledged seq.Num         // by this node
	previewed    seq.Num         // see Machine.Preview
	pair         [2]totem.NodeID // scratch space
}

// parseToken decodes a token and its trailer into m.in.
func (m *Machine) parseToken(frame []byte) error {
	if err := m.in.token.Parse(frame); err != nil || !m.cfg.Shortcuts {
		return err
	}
	return m.in.shortcuts.Parse(&m.in.token, frame)
}

// plausible is false for an appointment that this protocol cannot have made.
func (o *ordering) plausible(a wire.Appointment, members nodeSet) bool {
	return a.Node == 0 || members.has(a.Node) && int32(a.Seq.Sub(o.aru)) < queueSize
}

// routing reports whether a token may have skipped members since its last visit.
func routing(s *wire.Shortcuts) bool { return s.Route&wire.Routing != 0 }

// beginShortcuts begins a visit. It reports whether this node may assign numbers, and the frames that it has sent since
// the last visit.
func (m *Machine) beginShortcuts(t *wire.Token) (mayAssign bool, sent uint32) {
	s := &m.in.shortcuts
	if m.short == nil {
		if !m.cfg.Shortcuts || m.members.state != Operational || len(m.members.memb) < 2 {
			return true, 0
		}
		m.short = &shortcuts{
			right: sequencer.NewRight(m.id, s), sender: sequencer.NewSender(t.Seq), route: route.New(m.id, m.members.memb),
			receipts: sequencer.NewReceipts(m.order.delivered), acknowledged: m.order.delivered, previewed: m.order.delivered,
			outstanding: sequencer.NewOutstanding(m.order.safe.all),
		}
	}
	if routing(s) {
		m.order.forgetRotation()
		m.flow.forgetRotation()
	}
	if s.Accepting > 0 && s.Confirmed.LTE(t.Seq) {
		m.short.receipts.Confirm(s.Confirmed)
	}
	s.Grants = slices.DeleteFunc(s.Grants, func(g wire.Grant) bool {
		if g.Node == m.id {
			m.useGrant(g, uint32(m.cfg.MaxMessages))
		}
		return !m.members.isFellow(m.id, g.Node)
	})
	if mayAssign = m.short.right.Arrive(t, s); mayAssign {
		m.short.sender.Withdraw()
	}
	sent, _ = m.short.sender.Used()
	return mayAssign, sent
}

// endShortcuts fills in the trailer of a token that is about to leave. The caller then announces a right that this node has taken.
func (m *Machine) endShortcuts(t *wire.Token, sent uint32, mayAssign bool) (taken bool) {
	if m.short == nil {
		return false
	}
	short, s, members, rotation := m.short, &m.in.shortcuts, len(m.members.memb), m.flow.unloadedRotation()
	promises := !m.waitingTransAck && m.capability.promises(m.now)
	short.capable = unanimous(&s.Capable, promises, members)

	idle := m.order.tokenHeld || short.rest.recent(m.now)
	visit := route.Visit{Now: m.now, Light: !idle && !m.flow.loaded, Capable: short.capable, Off: m.cfg.ShortcutsOff}
	if successor := short.route.Visit(visit, &m.detector.Monitor, s); successor != 0 {
		m.members.reroute(successor)
	}

	if m.waitingTransAck || m.order.seqUnchanged > m.cfg.SeqnoUnchangedConst+1 {
		short.traffic.Forget()
	}
	favourable := short.traffic.Favourable(rotation, &short.route, m.majority) != m.cfg.buggify("sequencer misjudged")
	congested := m.backlog() > maxGrant || mayAssign && m.backlog() > 0 || m.detector.Queueing()
	light := short.sender.Depart(m.now, m.order.aru) && !congested && !short.rest.due && promises && m.cfg.allowsSequencer(m.members.memb)
	terms := m.order.sequencerTerms(t)
	s.Confirmed = short.receipts.Confirmed()
	s.Light = 0 // keeps members with release 0.4.0 from appointing a sequencer
	terms.Wanted = unanimous(&s.Accepting, light, members) && short.capable && favourable
	short.right.Close(m.order.lacksRegular)
	taken = short.right.Depart(t, s, terms, sent > 0)
	m.noteRequests(t)
	m.capability.passed(t, s, members, m.order.completeTo)
	return taken
}

// allowsSequencer is false with limits that only the token can enforce, and for two nodes, where receipts take as long as the
// token. A minority delivers its unconfirmed messages when the ring ends, so it must be certain to lose quorum first.
func (c *Config) allowsSequencer(members nodeSet) bool {
	return !c.ShortcutsOff && c.WindowSize >= MaxWindow && c.MaxMessages > 1 && len(members) > 2 &&
		(c.Quorum == nil || c.Quorum.Yields() && c.Quorum.Majority(members))
}

func (o *ordering) sequencerTerms(t *wire.Token) sequencer.Terms {
	terms := sequencer.Terms{Last: t.Seq}
	const numbers = 2 * MaxVisit // all that a client and its server may send
	if !o.windowFull(t, numbers, MaxWindow) {
		terms.Last = t.Seq.Add(numbers)
	}
	return terms
}

// followToken sends the frames that need not delay the token.
func (m *Machine) followToken(taken bool) {
	if taken {
		m.sendSequencing(0, false, wire.Grant{})
	}
	if m.Sequenced() && m.short.right.Sequencer() != m.id {
		m.sendPending(m.short.sender.Late())
	}
}

// receiveRoundTrip reports whether a trailer is the probe with which release 0.4.0 measures its route, and responds to it.
func (m *Machine) receiveRoundTrip(from totem.NodeID, trailer []byte, foreign bool) bool {
	var r wire.RoundTrip
	if !m.cfg.Shortcuts || !r.Parse(trailer, foreign) {
		return false
	}
	if !r.Reply && m.members.isFellow(m.id, from) {
		reply := wire.RoundTrip{Reply: true, Sent: r.Sent}
		m.send(from, reply.Append(m.control.extension(m.id)))
	}
	return true
}

// ShortcutStats is the state of the token shortcuts, for monitoring.
type ShortcutStats struct {
	// Supported is set while all members have the shortcuts, and none is synchronizing or has suspended them.
	Supported bool
	// Sequencer assigns the sequence numbers; 0 stands for whoever has the token. Successor gets the token from this node.
	Sequencer, Successor totem.NodeID
	// Sent counts the frames that this node has sent without waiting for the token.
	Sent uint64
}

// describe completes the counters. s may be nil.
func (s *shortcuts) describe(stats *ShortcutStats, successor totem.NodeID) {
	if stats.Successor = successor; s != nil {
		stats.Supported, stats.Sequencer = s.capable, s.right.Sequencer()
	}
}

func (s *shortcuts) check(members *membership, assert assertion) {
	if s != nil {
		assert(members.state == Operational, "the shortcuts have outlasted their ring")
		s.right.Check(members.memb, assert)
		s.route.Check(members.memb, assert)
	}
}
