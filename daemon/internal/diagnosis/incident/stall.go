package incident

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// stallMemory is how long after a stall the next one on the same ring counts as the same incident.
	stallMemory = time.Minute
	// maxTickGap keeps a pause of this daemon from counting as a stall.
	maxTickGap = 2 * time.Second
)

// stall tracks what holds up delivery, other than a single late token. It is sampled at each Tick.
type stall struct {
	// kind is factLagging, factSyncing or factForming, and empty while nothing is outstanding.
	kind factKind
	// awaited is the newest message when the wait began. Judging by its age also catches a ring that merely crawls.
	awaited seq.Num
	began   clock.Instant
	// waited is the length so far, and counted the part that incident includes.
	waited, counted time.Duration

	tickAt, tokenAt clock.Instant
	// incident is that of the latest stall on this ring, which was last seen at seenAt.
	incident           *outage
	seenAt, surveyedAt clock.Instant
}

// obstacle returns what delivery waits for, and at which nodes.
func (r *Recorder) obstacle(p srp.Progress) (kind factKind, nodes []uint32, newest seq.Num) {
	if p.Forming {
		return factForming, nil, newest
	}
	laggard, newest := r.env.Laggard()
	if awaited := r.env.Synchronizing(); len(awaited) > 0 {
		return factSyncing, numbers(awaited), newest
	}
	if laggard != 0 {
		return factLagging, []uint32{uint32(laggard)}, newest
	}
	return "", nil, newest
}

func (r *Recorder) checkStall() {
	s, p, now := &r.stall, r.env.Progress(), r.env.Turns.Now()
	step, circulates := min(now.Sub(s.tickAt), maxTickGap), p.TokenAt != s.tokenAt
	s.tickAt, s.tokenAt = now, p.TokenAt
	kind, nodes, newest := r.obstacle(p)
	if kind == "" || kind != s.kind || kind == factLagging && s.awaited.LTE(p.Received) {
		if s.counted > 0 {
			r.update(s.incident.record)
		}
		s.kind, s.awaited, s.began, s.waited, s.counted = kind, newest, now, 0, 0
		return
	}
	limit := max(r.timeouts.Token, maxTickGap)
	if kind == factForming {
		limit += 2 * r.timeouts.Detection
	} else if !circulates {
		return // that becomes a near miss or a membership change
	}
	if s.waited += step; s.waited > limit {
		r.recordStall(nodes)
	}
}

// stallIncident returns the incident for a stall on the current ring.
func (r *Recorder) stallIncident(began clock.Instant) *outage {
	s, now := &r.stall, r.env.Turns.Now()
	if s.incident == nil || s.counted == 0 && now.Sub(s.seenAt) > stallMemory {
		s.incident = &outage{began: began, record: r.newRecord(ipcmsg.IncidentStall, began, 0)}
		s.incident.record.Basis.To = r.ring.Seq // an empty range, so that earlier releases match its account with no ring
		r.add(s.incident.record)
	}
	s.seenAt = now
	return s.incident
}

// recordStall extends the incident. While a stall lasts, it probes and writes once per stallMemory.
func (r *Recorder) recordStall(nodes []uint32) {
	s, now := &r.stall, r.env.Turns.Now()
	o := r.stallIncident(s.began)
	rec := o.record
	o.stalled, s.counted = o.stalled+s.waited-s.counted, s.waited
	rec.Outage, rec.encoded = max(rec.Outage, o.stalled.Milliseconds()), nil
	if rec.Pending || len(o.facts) > 0 && now.Sub(s.surveyedAt) < stallMemory {
		return
	}
	if s.kind == factForming {
		o.facts = addFacts(o.facts, fact{Kind: factForming, Node: r.env.Self})
	}
	for _, id := range nodes[:min(len(nodes), maxEvidence)] {
		o.facts = addFacts(o.facts, fact{Kind: s.kind, Node: id})
	}
	peers := neighbours(r.members, r.env.Self)
	if len(nodes) == 1 && nodes[0] != r.env.Self && !has(peers, nodes[0]) {
		peers = append(peers, nodes[0])
	}
	o.survey, s.surveyedAt = nil, now
	r.startSurvey(o, peers)
	rec.Pending, rec.Basis.Own = o.survey != nil, o.ownFacts()
	r.conclude(o)
}

// receiveStall takes the account of a stall. It may arrive on a later ring, or at a node that noticed none.
func (r *Recorder) receiveStall(from uint32, a *account) {
	if a.From == r.ring.Seq {
		r.stallIncident(r.env.Turns.Now().Add(-time.Duration(a.Outage) * time.Millisecond))
	}
	for _, rec := range slices.Backward(r.records) {
		if rec.Kind == ipcmsg.IncidentStall && rec.Basis.From == a.From && has(rec.Members, from) {
			rec.Outage, rec.encoded = max(rec.Outage, a.Outage), nil
			r.merge(rec, from, a)
			return
		}
	}
}

// Stuck returns the incident of a stall that is in progress although the token circulates, or nil.
func (r *Recorder) Stuck() *ipcmsg.Incident {
	if s := &r.stall; s.counted > 0 && s.kind != factForming {
		return &s.incident.record.Incident
	}
	return nil
}

// whyStalled prefers what the probes show, because the node that lacks a message need not be the one that loses it.
func (d *diagnosis) whyStalled() verdict {
	// Even a little loss stops messages of many fragments.
	rules := append(slices.Clone(pathRules), rule{factErratic, ipcmsg.CausePacketLoss})
	if v, ok := d.apply(rules, d.crosses); ok {
		v.cleared = d.cleared(v.facts)
		return v
	}
	if found := d.match(factSyncing, d.crosses); len(found) > 0 && !d.Pending {
		return verdict{cause: ipcmsg.CauseSlowSync, facts: found}
	}
	v, _ := d.apply([]rule{{kind: factLagging}, {kind: factSyncing}, {kind: factSilent}}, d.crosses)
	v.cause, v.cleared = ipcmsg.CauseUnknown, d.cleared(nil)
	return v
}

// cleared returns the ends of the paths that worked throughout. A faulty one can pass a single survey.
func (d *diagnosis) cleared(faulty []fact) (nodes []uint32) {
	for _, f := range d.match(factReachable, d.crosses) {
		if !slices.ContainsFunc(faulty, func(o fact) bool { return o.Node == f.Node && o.Peer == f.Peer }) {
			nodes = append(nodes, f.Node, f.Peer)
		}
	}
	return nodes
}
