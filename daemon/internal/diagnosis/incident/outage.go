package incident

import (
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// outage is a time without delivery. It ends with a new ring, or as a near miss.
type outage struct {
	began    clock.Instant
	tokenSeq uint32 // of the last token before it
	// tokenAt is the first token since then. A node that resumes after a pause may find an old one in its socket, so only the
	// second proves that the ring has survived.
	tokenAt  clock.Instant
	overdue  bool // it began with a late token, and not with a membership message
	stalled  time.Duration
	facts    []fact
	received []fact // from the near-miss accounts of faster nodes
	savedAt  clock.Instant
	survey   *survey
	record   *record // once it has ended
}

// observe runs at the end of every iteration of the loop, which is at least five times per token timeout.
func (r *Recorder) observe(p srp.Progress) {
	now := r.env.Turns.Now()
	r.confirmRing(p)
	turnAt, tokenAt, tokenSeq, late := r.turnAt, r.tokenAt, r.tokenSeq, r.late
	r.turnAt, r.tokenAt, r.tokenSeq, r.late = now, p.TokenAt, p.TokenSeq, r.timeouts.late()
	if r.members == nil || turnAt == 0 || r.outage == nil && !p.Forming && now.Sub(tokenAt) <= late {
		return
	}
	if r.outage == nil {
		if r.outage = (&outage{began: tokenAt, tokenSeq: tokenSeq.Uint32(), overdue: now.Sub(tokenAt) > late}); !r.outage.overdue {
			r.outage.began = p.Since
		}
	}
	o := r.outage
	if stall := r.env.Monitor.Pause.Ending(now); now > turnAt && stall > late && turnAt.Sub(max(o.began, o.tokenAt))-o.stalled <= r.timeouts.Token {
		o.stalled += stall // a starved daemon runs for moments in between
		o.facts = addFacts(o.facts, fact{Kind: factPaused, Node: r.env.Self, Millis: o.stalled.Milliseconds()})
	}
	for _, pair := range p.Unheard {
		if o.survey != nil { // only probes can rule out heavy loss
			o.facts = addFacts(o.facts, fact{Kind: factUnheard, Node: uint32(pair[0]), Peer: uint32(pair[1])})
		}
	}
	age := now.Sub(o.began)
	if age <= 2*r.timeouts.Token {
		r.observeInterfaces(o)
	}
	if age > late && (o.overdue || age > r.timeouts.Token) { // a large ring takes a while to form
		r.startSurvey(o, neighbours(r.members, r.env.Self))
	}
	switch {
	case p.Forming || p.TokenAt == tokenAt:
		r.saveOutage(o)
	case o.tokenAt == 0:
		o.tokenAt = p.TokenAt
	default:
		r.outage = nil
		r.nearMiss(o, o.tokenAt.Sub(o.began))
	}
}

// saveOutage stores what is known once the token is lost. If this node is fenced now, its next start must not blame the reboot.
func (r *Recorder) saveOutage(o *outage) {
	now := r.env.Turns.Now()
	if age := now.Sub(o.began); age < r.timeouts.Token || now.Sub(o.savedAt) < max(r.timeouts.Token/2, age/4) {
		return
	}
	facts := slices.Clone(o.facts)
	if o.survey != nil {
		facts = addFacts(facts, r.surveyFacts(o.survey)...)
	}
	o.savedAt, r.run.Outage = now, &savedOutage{Time: r.wall(o.began), Millis: now.Sub(o.began).Milliseconds(), Facts: facts}
	r.file.Changed()
}

func (r *Recorder) newRecord(kind string, began clock.Instant, length time.Duration) *record {
	return &record{
		Incident: ipcmsg.Incident{
			Kind: kind, Time: r.wall(began), Outage: length.Milliseconds(), Ring: r.ring.String(), Members: slices.Clone(r.members),
			Nodes: []uint32{}, Joined: []uint32{}, Left: []ipcmsg.Departure{}, Evidence: []string{},
		},
		Basis: basis{From: r.ring.Seq, To: r.ring.Seq + 1, Token: r.timeouts.Token.Milliseconds(), Detection: r.timeouts.Detection.Milliseconds()},
		began: began,
	}
}

func (r *Recorder) nearMiss(o *outage, length time.Duration) {
	for _, rec := range r.records {
		// Another node has reported this black hole first.
		if length == 0 && rec.Kind == ipcmsg.IncidentNearMiss && rec.Outage == 0 && rec.began >= o.began && rec.Basis.Own == nil {
			o.record, rec.Basis.Own = rec, o.facts
			r.conclude(o)
			return
		}
	}
	rec := r.newRecord(ipcmsg.IncidentNearMiss, o.began, length)
	rec.Basis.Others, rec.tokenSeq = o.received, o.tokenSeq
	r.close(o, rec)
}

// Confchg records a membership change.
func (r *Recorder) Confchg(c *totem.Configuration) {
	if r.left = append(r.left, numbers(c.Left)...); c.Type != totem.RegularConfiguration {
		return
	}
	p, now := r.env.Progress(), r.env.Turns.Now()
	ended, before, left, announced := r.ring, r.members, r.left, r.announced
	if before != nil {
		p.Forming = true // until this ring is recorded
		r.observe(p)
	}
	o := r.outage
	r.ring, r.members, r.left, r.announced, r.outage = c.Ring, numbers(c.Members), nil, nil, nil
	r.run.Ring, r.run.Members, r.tokenAt = c.Ring.Seq, r.members, now
	r.stall = stall{}
	if len(left)+len(c.Joined) > 0 {
		r.gaps.current, r.gaps.wakeAt = nil, 0
		r.requestProbes()
	}
	defer r.sendSoon()
	if before == nil {
		r.started()
		return
	}
	if o == nil {
		o = &outage{began: p.Since}
	}
	rec := r.newRecord(ipcmsg.IncidentMembership, o.began, now.Sub(o.began))
	rec.Joined, rec.Basis.From, rec.Basis.To, rec.Basis.Before = numbers(c.Joined), ended.Seq, c.Ring.Seq, before
	rec.unconfirmed, r.unconfirmed = r.unconfirmed > 0, confirmingTokens
	// Nodes that start together often need two attempts to merge.
	attempt := p.Reason >= srp.ReasonForeignOperational && p.Reason <= srp.ReasonJoinRecovery && now.Sub(o.began) <= r.timeouts.late()
	if len(left) == 0 && (len(rec.Joined) > 0 && (!o.overdue || len(before) == 1) || attempt) {
		r.joined(rec)
		return
	}
	for _, id := range left {
		rec.Left = append(rec.Left, ipcmsg.Departure{Node: id})
	}
	r.explain(o, rec, announced, p.Reason)
	r.close(o, rec)
	r.returned(rec.Joined)
}

// explain adds the facts that belong to the end of a ring, and starts a survey if they leave a question open.
func (r *Recorder) explain(o *outage, rec *record, announced []fact, reason srp.Reason) {
	for _, f := range announced {
		if rec.departure(f.Node) != nil {
			o.facts = addFacts(o.facts, f)
		}
	}
	for _, id := range rec.Basis.Before {
		if r.peer(id).removed && (rec.departure(id) != nil || id == r.env.Self) {
			o.facts = addFacts(o.facts, fact{Kind: factRemoved, Node: id, Peer: r.env.Self})
		}
	}
	if reason == srp.ReasonFailedToReceive {
		o.facts = addFacts(o.facts, fact{Kind: factBehind, Node: r.env.Self})
	}
	unexplained := slices.ContainsFunc(rec.Left, func(d ipcmsg.Departure) bool {
		return !slices.ContainsFunc(announced, func(f fact) bool { return f.Node == d.Node })
	})
	if unexplained || len(rec.Left) == 0 {
		rec.Basis.Trigger = fmt.Sprintf("%s began the membership change with the reason %q.", r.name(r.env.Self), reason)
	}
	if unexplained || reason == srp.ReasonFailedToReceive {
		r.startSurvey(o, neighbours(rec.Basis.Before, r.env.Self))
	}
	o.facts = addFacts(o.facts, r.lostRelays(o, rec)...)
	quarantined := r.quarantined(rec)
	if o.facts = addFacts(o.facts, quarantined...); len(quarantined) > 0 {
		rec.includeStall(r.env.Detection().Stall)
	}
	// After a LEAVE or a withdrawal nobody waits for the token, so a short outage says nothing about the clock.
	if unexplained && len(announced)+len(quarantined) == 0 && 4*rec.Outage < 3*rec.Basis.Detection {
		o.facts = addFacts(o.facts, fact{Kind: factFrozen, Node: r.env.Self, Millis: rec.Outage})
	}
}

// close turns an outage that has ended into an incident.
func (r *Recorder) close(o *outage, rec *record) {
	o.record, r.run.Outage = rec, nil
	rec.Pending = o.survey != nil && !o.survey.done
	rec.Basis.Own = o.ownFacts()
	r.add(rec)
	r.conclude(o)
}

// ownFacts leaves out the working paths that say nothing about the incident. In a large ring they are most.
func (o *outage) ownFacts() []fact {
	faulty := slices.ContainsFunc(o.facts, func(f fact) bool {
		return f.Kind == factSilent || o.record.Kind == ipcmsg.IncidentStall && f.Peer != 0 && f.Kind != factReachable
	})
	return slices.DeleteFunc(slices.Clone(o.facts), func(f fact) bool {
		return f.Kind == factReachable && !faulty && o.record.departure(f.Peer) == nil
	})
}

func (r *Recorder) endSurvey(o *outage) {
	o.facts = addFacts(o.facts, r.surveyFacts(o.survey)...)
	switch rec := o.record; {
	case rec != nil:
		rec.Pending, rec.Basis.Own = false, o.ownFacts()
		r.conclude(o)
	case o != r.outage && slices.ContainsFunc(o.facts, func(f fact) bool { return f.Kind == factBlackHole }):
		r.nearMiss(o, 0) // see checkPeers
	}
}

// conclude publishes the current state of an incident.
func (r *Recorder) conclude(o *outage) {
	rec := o.record
	switch {
	case rec.Kind == ipcmsg.IncidentMembership:
		rec.Basis.Untold = without(rec.Basis.Before, r.env.Self)
	case len(rec.Basis.Own) > 0:
		rec.Basis.Untold = without(rec.Members, r.env.Self)
	}
	r.update(rec)
	r.sendSoon()
}

// joined records a ring that lost no member.
func (r *Recorder) joined(rec *record) {
	r.run.Outage = nil
	rec.Cause, rec.Nodes, rec.Summary = ipcmsg.CauseJoin, rec.Joined, namer(r.name).list(rec.Joined)+" joined"
	if len(rec.Joined) == 0 {
		rec.Summary = "the ring was formed again with the same members, at the request of another node"
	}
	rec.Evidence = append(rec.Evidence, r.absenceEvidence(rec)...)
	r.returned(rec.Joined)
	r.add(rec)
	r.update(rec)
}

func numbers(ids []totem.NodeID) []uint32 {
	out := make([]uint32, len(ids))
	for i, id := range ids {
		out[i] = uint32(id)
	}
	return out
}

func has(nodes []uint32, id uint32) bool { return slices.Contains(nodes, id) }

func without(nodes []uint32, id uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(nodes), func(n uint32) bool { return n == id })
}
