package detector

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Suspicion implements silence_timeout. A token proves that all members are alive, so nothing is sent while it circulates.
// When it is overdue, all nodes exchange heartbeats and observe each other. All times are fractions of the timeout:
//
//	last token   probing              silence of a node
//	    |-- 0.2 --|---- 0.3 ----|---- 0.3 ----|-- 0.2 --|-- 0.2 --|
//	                        reported        JOINs   presumed lost  failed
//
// Members are normally at most 0.1 apart in this schedule, because that is the longest hold of the token. So an isolated node stops
// counting the others for its quorum before they continue without it. A node may still receive although nobody receives from
// it, so only a report that does not suspect it keeps a member in its quorum. It does so for 0.6, and nobody who
// receives that report declares the node failed within 0.7.
type Suspicion struct {
	self    totem.NodeID
	nodes   []totem.NodeID
	timeout time.Duration
	terms   terms
	// joinLead is how long a node that sends no heartbeats has for its JOIN before it is presumed lost.
	joinLead time.Duration

	tokenAt   clock.Instant // 0 if unknown
	overdueAt clock.Instant // of the last token
	// safeUntil is how long the last token keeps the members in this node's quorum. It is 0 if that is unknown.
	safeUntil clock.Instant
	since     clock.Instant // start of the observation; 0 while the token circulates
	beatAt    clock.Instant // of the next heartbeat
	checkAt   clock.Instant // when Tick is due
	peers     []peer        // by ID
	lost      []totem.NodeID
	own       wire.Suspicion
	in        wire.Suspicion
}

type peer struct {
	id    totem.NodeID
	heard clock.Instant // its last frame, or when it became known
	// watchedAt is when it became a member or a candidate, or 0 if it is neither. It may not have been running before.
	watchedAt clock.Instant
	// reportedAt is the time of its last report, or 0 if it has sent none since the last ring was installed.
	reportedAt clock.Instant
	report     wire.Suspicion
	// clearedAt is its last report that did not suspect this node, and vouchedAt the last one of an observer that did not suspect it.
	clearedAt, vouchedAt clock.Instant
	// excused: it sends no heartbeats, and may be in COMMIT, where it sends no JOINs either.
	excused bool
}

// Verdict is the result of a Tick. Its slices are valid until the next one.
type Verdict struct {
	// Heartbeat, if not nil, is to be multicast.
	Heartbeat *wire.Suspicion
	// Gather asks for JOINs, which also C nodes answer.
	Gather bool
	Failed []totem.NodeID
	// Next is when Tick is due again.
	Next clock.Instant
}

func (s *Suspicion) configure(cfg Config, timeout time.Duration, t terms) {
	if timeout != s.timeout {
		s.since, s.lost, s.tokenAt, s.safeUntil = 0, nil, 0, 0
	}
	s.self, s.nodes, s.timeout, s.terms = cfg.Self, cfg.Nodes, timeout, t
	s.joinLead = min(max(cfg.SendJoin+2*cfg.Join, s.tenths(2)), s.tenths(4))
}

func (s *Suspicion) tenths(n time.Duration) time.Duration { return s.timeout * n / 10 }

// Enabled reports whether there is a timeout.
func (s *Suspicion) Enabled() bool { return s.timeout > 0 }

// Hold limits the time for which the token of an idle ring is held.
func (s *Suspicion) Hold(configured time.Duration) time.Duration {
	if !s.Enabled() {
		return configured
	}
	return min(configured, s.tenths(1))
}

// Token ends the probing, and returns when Tick is due. Tick may be called earlier, but silence counts only from then.
//
// A token that was delayed shows only that the others have seen it since its last visit. They may have been waiting for long.
func (s *Suspicion) Token(now clock.Instant) clock.Instant {
	seenAt := min(now, cmp.Or(s.tokenAt, now).Add(s.tenths(1)))
	s.since, s.lost, s.tokenAt, s.overdueAt, s.safeUntil = 0, s.lost[:0], now, now.Add(s.tenths(2)), seenAt.Add(s.timeout)
	s.checkAt = min(s.overdueAt, max(s.safeUntil, now.Add(s.tenths(1))))
	return s.checkAt
}

// Probing reports whether Tick has been called since the last token.
func (s *Suspicion) Probing() bool { return s.since != 0 }

// Next returns when Tick is due while it is probing. A frame can advance that.
func (s *Suspicion) Next() clock.Instant {
	if !s.Probing() {
		return clock.Never
	}
	return s.checkAt
}

// Lost returns the nodes that must not count towards quorum any more.
func (s *Suspicion) Lost() []totem.NodeID { return s.lost }

// installed keeps only what this node's quorum rests on.
func (s *Suspicion) installed() {
	s.peers = slices.DeleteFunc(s.peers, func(p peer) bool { return p.clearedAt == 0 })
	for i, p := range s.peers {
		s.peers[i] = peer{id: p.id, clearedAt: p.clearedAt}
	}
}

// peer returns the entry of a node, or nil if the table is full.
func (s *Suspicion) peer(now clock.Instant, id totem.NodeID) *peer {
	i, found := slices.BinarySearchFunc(s.peers, id, func(p peer, id totem.NodeID) int { return cmp.Compare(p.id, id) })
	if !found {
		if id == s.self || len(s.peers) == totem.MaxNodes {
			return nil
		}
		s.peers = slices.Insert(s.peers, i, peer{id: id, heard: now})
	}
	return &s.peers[i]
}

// heard takes a frame, and reports whether its trailer is a report.
func (s *Suspicion) heard(now clock.Instant, from totem.NodeID, trailer []byte, foreign bool) bool {
	isReport := s.in.Parse(trailer, foreign)
	if !s.Enabled() {
		return isReport
	}
	p := s.peer(now, from)
	if p == nil {
		return isReport
	}
	if s.Probing() && slices.Contains(s.own.Suspects, from) { // its quorum depends on the next report
		s.beatAt, s.checkAt = now, min(s.checkAt, now)
	}
	if p.heard, p.excused = now, false; !isReport {
		return false
	}
	p.reportedAt, p.report.Observing = now, s.in.Observing
	if p.report.Suspects = append(p.report.Suspects[:0], s.in.Suspects...); !slices.Contains(s.in.Suspects, s.self) {
		p.clearedAt = now
	}
	for i := range s.peers {
		if other := &s.peers[i]; p.watchedAt != 0 && !slices.Contains(s.in.Suspects, other.id) {
			other.vouchedAt = now
		}
	}
	return true
}

// replied takes the reply to a probe, which clears this node as a report does. A member sends no reports while it does not apply the
// timeout, as at the start of a ring with a new member.
func (s *Suspicion) replied(now clock.Instant, from totem.NodeID) {
	if p := s.peer(now, from); p != nil {
		p.clearedAt = now
	}
}

func (s *Suspicion) silentSince(p *peer) clock.Instant { return max(p.heard, s.since) }

// Tick judges the watched nodes: the members, or those of the ring being formed. committing says that they have agreed on it.
func (s *Suspicion) Tick(now clock.Instant, pause pathmon.Pause, watched []totem.NodeID, committing bool) Verdict {
	// A node that was paused has observed nothing.
	if paused := pause.Since(s.checkAt) > s.tenths(2); paused || !s.Probing() {
		if s.since, s.beatAt = max(now, s.overdueAt), now; paused || s.safeUntil == 0 {
			s.safeUntil = s.since.Add(s.tenths(8))
		}
	}
	for _, id := range slices.Concat(s.nodes, watched) {
		s.peer(now, id)
	}
	var v Verdict
	if now >= s.beatAt {
		v.Heartbeat, s.beatAt = s.report(now), now.Add(s.tenths(1))
	}
	v.Next, s.lost = s.beatAt, s.lost[:0]
	reached := func(at clock.Instant) bool {
		if at > now {
			v.Next = min(v.Next, at)
		}
		return at <= now
	}
	for i := range s.peers {
		p := &s.peers[i]
		member := s.terms.of(p.id)
		p.excused = p.excused || committing && p.reportedAt == 0 && member == nil
		if !slices.Contains(watched, p.id) {
			p.watchedAt = 0
			continue
		}
		p.watchedAt = cmp.Or(p.watchedAt, now)
		applies := member != nil && member.applied != 0
		if applies && reached(max(s.safeUntil, p.clearedAt.Add(s.tenths(6)))) {
			v.Gather, s.lost = true, append(s.lost, p.id)
		}
		silentFrom := max(s.silentSince(p), p.watchedAt)
		lostAt := silentFrom.Add(s.tenths(8))
		if p.excused || !reached(lostAt.Add(-s.joinLead)) {
			continue
		}
		confirmed, refuted := s.witnesses(now, p.id, watched)
		if refuted {
			continue
		}
		yields := member == nil || applies && member.applied <= s.timeout
		if v.Gather = v.Gather || yields; !applies && reached(lostAt) {
			s.lost = append(s.lost, p.id)
		}
		if reached(max(silentFrom.Add(s.timeout), p.vouchedAt.Add(s.tenths(7)))) && confirmed && yields {
			v.Failed = append(v.Failed, p.id)
		}
	}
	s.checkAt = v.Next
	return v
}

// report covers all known nodes, because receivers take a node that it omits for alive.
func (s *Suspicion) report(now clock.Instant) *wire.Suspicion {
	s.own.Observing, s.own.Suspects = now.Sub(s.since) >= s.tenths(3), s.own.Suspects[:0]
	for i := range s.peers {
		if p := &s.peers[i]; now.Sub(s.silentSince(p)) >= s.tenths(3) {
			s.own.Suspects = append(s.own.Suspects, p.id)
		}
	}
	return &s.own
}

// witnesses weighs the current reports about a suspect. One observer that receives from it refutes the suspicion. It is
// confirmed by two observers, or by all if there are fewer. A live member is an observer even if its reports are lost, or
// else a node with heavy loss would accuse a healthy one on its own.
func (s *Suspicion) witnesses(now clock.Instant, suspect totem.NodeID, watched []totem.NodeID) (confirmed, refuted bool) {
	const needed = 2
	observers, agreeing := 0, 0
	for i := range s.peers {
		p := &s.peers[i]
		switch member := s.terms.of(p.id); {
		case p.id == suspect || !slices.Contains(watched, p.id):
		case p.reportedAt == 0 || now.Sub(p.reportedAt) >= s.tenths(4):
			if member != nil && member.applied != 0 && now.Sub(s.silentSince(p)) < s.timeout {
				observers++
			}
		case slices.Contains(p.report.Suspects, suspect):
			observers, agreeing = observers+1, agreeing+1
		case p.report.Observing:
			return false, true
		default:
			observers++
		}
	}
	return agreeing >= min(needed, observers), false
}
