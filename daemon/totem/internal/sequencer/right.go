package sequencer

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Right is one node's view of the right to assign sequence numbers. It must get a token before any other input: until then,
// it cannot tell that an appointment is out of date.
type Right struct {
	self totem.NodeID
	// latest is the latest appointment known. While it names this node, its Seq is the ring's counter.
	latest wire.Appointment
	terms  Terms
	// open has this node's grants whose messages it lacks. They outlast its appointment.
	open []openGrant
	// served has the nodes that got a grant since this one last sent.
	served []totem.NodeID
}

type openGrant struct {
	wire.Grant
	late bool // the token has visited since
}

func (g openGrant) last() seq.Num { return g.First.Add(g.Count - 1) }

// Terms limit a sequencer from one visit of the token to the next.
type Terms struct {
	// Wanted is set if the ring should have a sequencer. Otherwise the right does not move, so that the token finds it.
	Wanted bool
	// Last is the highest number that may be assigned.
	Last seq.Num
}

// NewRight returns the view of node self at the first token that it gets.
func NewRight(self totem.NodeID, t *wire.Shortcuts) Right {
	return Right{self: self, latest: t.Appointment}
}

// Appointment returns the latest one known.
func (r *Right) Appointment() wire.Appointment { return r.latest }

// Sequencer returns the node that has the right, or 0 if the token has it.
func (r *Right) Sequencer() totem.NodeID { return r.latest.Node }

// Learn takes an appointment from another node.
func (r *Right) Learn(a wire.Appointment) {
	if a.After(r.latest) {
		r.latest, r.served = a, r.served[:0]
	}
}

// Arrive takes a token, and raises its seq to the last number that is known to be assigned. It reports whether this node has
// the right. If so, the token's seq is the ring's counter until Depart.
func (r *Right) Arrive(t *wire.Token, s *wire.Shortcuts) (held bool) {
	if s.Appointment.Node == 0 {
		r.latest = wire.Appointment{Term: t.TokenSeq, Seq: t.Seq}
		return true
	}
	r.Learn(s.Appointment)
	if t.Seq = seq.Max(t.Seq, r.latest.Seq); r.latest.Node != r.self {
		return false
	}
	r.latest.Term, r.latest.Moves = t.TokenSeq, 0
	return true
}

// Depart ends a visit, in which this node has sent messages or not. It reports whether the right has left the token.
func (r *Right) Depart(t *wire.Token, s *wire.Shortcuts, terms Terms, sent bool) (taken bool) {
	r.terms = terms
	if free := s.Appointment.Node == 0; free || r.latest.Node == r.self {
		r.latest.Node, r.latest.Seq = 0, t.Seq
		if terms.Wanted && (sent || !free) {
			r.latest.Node, taken = r.self, free
		}
	}
	if sent {
		r.served = r.served[:0]
	}
	s.Appointment = r.latest
	for i := range r.open {
		if r.open[i].late && len(s.Grants) < wire.MaxGrants {
			s.Grants = append(s.Grants, r.open[i].Grant)
		}
		r.open[i].late = true
	}
	return taken
}

// Close forgets the grants whose messages have all arrived.
func (r *Right) Close(lacks func(seq.Num) bool) {
	r.open = slices.DeleteFunc(r.open, func(g openGrant) bool {
		for i := range g.Count {
			if lacks(g.First.Add(i)) {
				return false
			}
		}
		return true
	})
}

// Grant answers a request, which may be this node's own. Its Count is 0 if this node cannot assign a number now. moved is set
// if the right goes with it.
func (r *Right) Grant(request wire.Grant) (g wire.Grant, moved bool) {
	for _, o := range r.open {
		if o.Node == request.Node && request.First.LTE(o.last()) {
			return o.Grant, false
		}
	}
	if r.latest.Node != r.self || r.terms.Last.LTE(r.latest.Seq) {
		return wire.Grant{}, false
	}
	g = wire.Grant{Node: request.Node, First: r.latest.Seq.Next(), Count: min(request.Count, r.terms.Last.Sub(r.latest.Seq))}
	if len(r.open) > 0 {
		g.Count = 1 // simultaneous bursts would overflow the queues in front of the receivers
	}
	r.latest.Seq = r.latest.Seq.Add(g.Count)
	if g.Node == r.self {
		r.served = r.served[:0]
		return g, false
	}
	r.open = append(r.open, openGrant{Grant: g})
	if !slices.Contains(r.served, g.Node) {
		r.served = append(r.served, g.Node)
	} else if r.terms.Wanted {
		r.latest.Node, moved = g.Node, true
		r.latest.Moves++
	}
	return g, moved
}

// Check calls assert for each invariant.
func (r *Right) Check(members []totem.NodeID, assert func(ok bool, what string)) {
	assert(r.latest.Node == 0 || slices.Contains(members, r.latest.Node), "the sequencer is not a member")
	assert(len(r.served) < len(members), "a node without membership was served")
	for _, g := range r.open {
		assert(g.Node != r.self && g.Count > 0, "an open grant has no other owner")
	}
}
