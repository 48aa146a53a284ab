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
// Members are at most 0.1 apart in this schedule, because that is the longest hold of the token. So an isolated node stops
// counting the others for its quorum before they continue without it.
type Suspicion struct {
	self    totem.NodeID
	nodes   []totem.NodeID
	timeout time.Duration
	terms   terms
	// joinLead is how long a node that sends no heartbeats has for its JOIN before it is presumed lost.
	joinLead time.Duration

	overdueAt clock.Instant // of the last token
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
		s.since, s.lost = 0, nil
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
func (s *Suspicion) Token(now clock.Instant) clock.Instant {
	s.since, s.lost, s.overdueAt = 0, s.lost[:0], now.Add(s.tenths(2))
	return s.overdueAt
}

// Probing reports whether Tick has been called since the last token.
func (s *Suspicion) Probing() bool { return s.since != 0 }

// Lost returns the nodes that must not count towards quorum any more.
func (s *Suspicion) Lost() []totem.NodeID { return s.lost }

func (s *Suspicion) installed() { s.peers = s.peers[:0] }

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
	if p := s.peer(now, from); p != nil {
		if p.heard, p.excused = now, false; isReport {
			p.reportedAt, p.report.Observing = now, s.in.Observing
			p.report.Suspects = append(p.report.Suspects[:0], s.in.Suspects...)
		}
	}
	return isReport
}

func (s *Suspicion) silentSince(p *peer) clock.Instant { return max(p.heard, s.since) }

// Tick judges the watched nodes: the members, or those of the ring being formed. committing says that they have agreed on it.
func (s *Suspicion) Tick(now clock.Instant, pause pathmon.Pause, watched []totem.NodeID, committing bool) Verdict {
	if !s.Probing() || pause.Since(s.checkAt) > s.tenths(2) {
		// A node that was paused has observed nothing.
		s.since, s.beatAt = max(now, s.overdueAt), now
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
		silentFrom := max(s.silentSince(p), p.watchedAt)
		lostAt := silentFrom.Add(s.tenths(8))
		if p.excused || !reached(lostAt.Add(-s.joinLead)) {
			continue
		}
		confirmed, refuted := s.witnesses(now, p.id, watched)
		if refuted {
			continue
		}
		yields := member == nil || member.applied != 0 && member.applied <= s.timeout
		if v.Gather = v.Gather || yields; reached(lostAt) {
			s.lost = append(s.lost, p.id)
		}
		if reached(silentFrom.Add(s.timeout)) && confirmed && yields {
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
