package transaction

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/totem"
)

// split is the coordinator's view of the votes in a change.
type split struct {
	changesVotes bool
	// first, unless nil, is the file to commit before, because the majorities would not overlap otherwise.
	first      []byte
	impossible bool
}

func splitChange(running, next []byte, members []totem.NodeID) split {
	if assess.SameVotes(running, next) {
		return split{}
	}
	first, possible := assess.FirstStep(running, next, func(id uint32) bool { return slices.Contains(members, totem.NodeID(id)) })
	return split{true, first, !possible}
}

// planStep reports whether another transaction must precede an accepted change.
//
// Majorities overlap only between neighbouring revisions. So the votes change only from a revision that is settled: otherwise
// an absent node could have another successor of it, or a member its predecessor. Committing the running file again settles
// it. Raft's single-server changes need the same rule.
func (s *Sync) planStep(t *transaction, checks reports) bool {
	if !t.split.changesVotes || !s.env.Quorate() || !s.requested(s.self, t.id) {
		return false
	}
	text := t.split.first
	if !s.settled(t, checks) {
		text = s.running().text
	}
	if text == nil {
		return false
	}
	s.client.first = &api.Request{Op: api.OpChange, Base: t.Base, Text: text, Summary: api.StepPrefix + t.Summary, Force: t.Force}
	// The request has accepted the risks of the whole change. A step may have others on the way, but must keep quorum.
	s.client.first.Accept = slices.DeleteFunc(slices.Clone(api.Risks), func(k api.Kind) bool {
		return (k == api.RiskQuorum || k == api.RiskOverlap) && !slices.Contains(t.Accept, k)
	})
	return true
}

// takeStep runs the transaction that planStep has chosen, and then proposes the client's request again.
func (s *Sync) takeStep(c *client) {
	changesVotes := !assess.SameVotes(s.running().text, c.first.Text)
	respond := func(r api.Response) {
		if changesVotes && r.Outcome != api.Done && r.Outcome != api.Unchanged {
			r.Outcome = api.Uncertain
			r.Errors = append(r.Errors, api.Finding{Text: "the votes change in several steps, and only some are done; repeat the command"})
		}
		r.Plan = c.response.Plan
		c.respond(r)
	}
	s.proposeSoon(c.first, func(r api.Response) {
		if r.Outcome != api.Done {
			c.respond(r)
			return
		}
		rest := *c.request
		rest.Base, rest.Accept = s.running().digest, c.first.Accept
		s.proposeSoon(&rest, respond)
	})
}

// proposeSoon lets the transaction that is ending finish first.
func (s *Sync) proposeSoon(req *api.Request, respond func(api.Response)) {
	s.stepping = true
	s.env.Turns.Next(func() {
		s.stepping = false
		s.propose(req, respond)
	})
}
