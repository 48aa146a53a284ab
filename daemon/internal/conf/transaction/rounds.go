package transaction

import (
	"crypto/hpke"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	// helloTimeout is how long a member may take to acknowledge a proposal, which needs no disk.
	helloTimeout = 5 * time.Second
	// roundTimeout outlasts one name lookup, and maxLinkWait.
	roundTimeout = 45 * time.Second
)

// transaction is the state of the current one. The fields up to decision are the same on all members.
type transaction struct {
	*proposal
	id          uint32
	coordinator totem.NodeID
	members     []totem.NodeID
	round       round
	reports     map[totem.NodeID]*report // of this round
	decision    decision

	timeout    clock.Timer
	valid      bool // this member has found no error
	split      split
	breaksTies bool // see assess.ChangesTies
	private    hpke.PrivateKey
	candidate  *config.Candidate
	next       *config.Config
	change     *storage.Change // set once staging has begun
	store      storage.Store
	previous   *storage.Switch // of the record, before staging
	trial      *trial
	confirmed  bool // this member has sent the report that lets any member commit
}

func (t *transaction) revision() storage.Revision {
	return storage.Revision{Number: t.decision.Number, ID: t.id}
}

// Deliver handles an ordered message.
func (s *Sync) Deliver(from totem.NodeID, body []byte) {
	var m ordered
	if json.Unmarshal(body, &m) != nil || m.Ring != s.env.Ring().Seq || !s.isMember(from) {
		return
	}
	switch t := s.txn; {
	case m.Opinion != nil:
		s.takeOpinion(from, *m.Opinion)
	case m.Proposal != nil && t == nil:
		s.txn = &transaction{proposal: m.Proposal, id: m.ID, coordinator: from, members: slices.Clone(s.env.Members())}
		s.enter(s.txn, roundHello)
	case m.Proposal != nil && s.requested(from, m.ID):
		s.answer(s.busyWith(t.coordinator))
	case t == nil || m.ID != t.id || m.Round != t.round:
	case m.Timeout:
		s.timedOut(t)
	case m.Report != nil:
		s.collect(t, from, m.Report)
	}
}

// requested reports whether a proposal is that of the local client.
func (s *Sync) requested(from totem.NodeID, id uint32) bool {
	return from == s.self && s.client != nil && s.client.id == id
}

func (s *Sync) collect(t *transaction, from totem.NodeID, r *report) {
	if r.Abort != "" && t.round != roundInstall {
		s.end(t, api.Response{Outcome: r.Abort, Errors: s.errorsOf(t, map[totem.NodeID]*report{from: r})})
		return
	}
	if t.reports[from] = r; len(t.reports) < len(t.members) {
		return
	}
	if t.round != roundInstall && (t.round != roundStage || t.Op != api.OpRetire) {
		s.enter(t, t.round+1)
	} else if errs := s.errorsOf(t, t.reports); len(errs) > 0 {
		s.end(t, api.Response{Outcome: api.Uncertain, Errors: errs})
	} else {
		s.end(t, api.Response{Outcome: api.Done})
	}
}

func (s *Sync) enter(t *transaction, r round) {
	last := t.reports
	t.round, t.reports = r, map[totem.NodeID]*report{}
	s.startTimeout(t)
	switch r {
	case roundHello:
		s.hello(t)
	case roundCheck:
		s.check(t)
	case roundDecide:
		s.decide(t, last)
	case roundStage:
		t.decision = last[t.coordinator].Decision
		s.stage(t)
	case roundTrial:
		s.env.Turns.Next(func() { s.try(t) })
	case roundInstall:
		s.commit(t)
	}
}

// report sends this member's report of the current round, unless the transaction has ended meanwhile.
func (s *Sync) report(t *transaction, r report) {
	if s.txn == t {
		s.multicast(&ordered{ID: t.id, Round: t.round, Report: &r})
	}
}

func (s *Sync) abort(t *transaction, outcome api.Outcome, reason string) {
	s.report(t, report{Abort: outcome, Errors: []string{reason}})
}

// startTimeout limits a round. The timeout is an ordered message, so all members agree on whether it came in time.
func (s *Sync) startTimeout(t *transaction) {
	if t.timeout != nil {
		t.timeout.Stop()
	}
	limit := roundTimeout
	if t.round == roundHello {
		limit = helloTimeout
	}
	if t.coordinator == s.self {
		t.timeout = s.env.Turns.After(limit, func() { s.multicast(&ordered{ID: t.id, Round: t.round, Timeout: true}) })
	}
}

func (s *Sync) timedOut(t *transaction) {
	r := failure(api.Refused, "no response within %v; check its disks and name resolution", roundTimeout)
	switch t.round {
	case roundHello:
		r.Errors[0].Text = "no response: it runs upstream corosync or an earlier release, or is paused; upgrade it, or " + manualWay
	case roundTrial:
		r = failure(api.Reverted, "the new settings were not confirmed within %v", roundTimeout)
	case roundInstall:
		r.Outcome = api.Uncertain
	default:
	}
	for _, id := range t.members {
		if t.reports[id] == nil {
			r.Errors[0].Nodes = append(r.Errors[0].Nodes, s.name(id))
		}
	}
	s.end(t, r)
}

// Confchg ends a transaction, because the members may no longer see the same reports.
func (s *Sync) Confchg(c *totem.Configuration) {
	cause := "the membership changed"
	if len(c.Left) > 0 {
		cause = fmt.Sprintf("%s left the membership", s.name(c.Left[0]))
	}
	switch t := s.txn; {
	case t == nil:
	case t.confirmed:
		s.end(t, failure(api.Uncertain, "%s during the commit", cause))
	case t.trial != nil:
		s.end(t, failure(api.Reverted, "%s during the trial of the new settings", cause))
	default:
		s.end(t, failure(api.Busy, "%s", cause))
	}
	if s.client != nil {
		s.answer(failure(api.Busy, "%s", cause))
	}
	s.outbox = nil
	s.forgetPeers()
	if c.Type == totem.RegularConfiguration {
		s.standing.opinions = nil
		s.announce(c.Ring.Seq, c.Members)
	}
}

func (s *Sync) end(t *transaction, r api.Response) {
	s.txn = nil
	if t.timeout != nil {
		t.timeout.Stop()
	}
	if t.change != nil {
		if t.round != roundInstall {
			s.undo(t, &r)
		}
		s.retuneSoon()
		s.forgetPeers()
	}
	if r.Outcome == api.Done || r.Outcome == api.Uncertain {
		r.Revision = t.decision.Number
	}
	if s.requested(t.coordinator, t.id) {
		s.answer(r)
	}
	s.stopIfRetired()
	s.env.Turns.Next(s.resumeReloads)
}
