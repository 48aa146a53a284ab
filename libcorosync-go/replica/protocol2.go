package replica

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
)

// protocol2 is that of release 0.3.0. It waits for all members and their disks, trusts what they have stored, and always
// transfers the whole state. A member without a [Store] blocks on its voting record, and logs each event as it is delivered.
type protocol2 struct{ *Machine }

func (protocol2) version() int           { return 2 }
func (protocol2) acceptance() kind       { return kindAccept }
func (m protocol2) holds(r *report) bool { return r.stamp == m.plan.winner.stamp }
func (m protocol2) established()         { m.consulted, m.succession = false, Record{} }
func (m protocol2) assignToken(i int)    { m.held[i].token = m.tokenAt(i) }
func (m protocol2) expiresClients() bool { return m.options.Leases != nil }
func (m protocol2) extending() bool      { return m.postponed }
func (m protocol2) mayExtend() bool      { return m.postponed }
func (protocol2) buffering() bool        { return true }
func (protocol2) countsAsCopy() bool     { return true }

// A round of protocol 2 has no messages of its own, no catch-up, and is not repeated for a better result.

func (protocol2) deliver(kind, Member, uint64, *reader) {}
func (protocol2) continued()                            {}
func (protocol2) moving()                               {}
func (protocol2) betterSource(_, _ *report) bool        { return false }
func (protocol2) suffix() (io.Reader, bool)             { return nil, true }
func (m protocol2) limitRecent()                        { m.recent = recent{} }
func (protocol2) outdated() bool                        { return false }

func (protocol2) prepareImport(Backup) error {
	return errors.New("a member runs a release that cannot restore backups; upgrade the service on all nodes")
}

func (m protocol2) conclude(uint64) {
	e := m.election()
	decide := e.decide
	if m.options.Ephemeral {
		decide = e.decideEphemeral
	}
	p := decide(m.nonce)
	p.election, m.consulted = e, m.consulted && p.waits()
	m.adoptPlan(p)
	m.accept()
}

// decide applies the rule for a state that outlives its clients.
func (e *election) decide(id uint64) plan {
	best := e.latest()
	p := plan{winner: best.here, record: e.known}
	if legacy, continued := e.legacy(); continued {
		p.winner = legacy
		return e.complete(p, id)
	}
	sessions := append([]Session{e.known.Last}, e.known.Attempts...)
	for _, s := range sessions {
		if s.Number == 0 || e.succeeds(s) {
			continue
		}
		absent := e.absent(s.Voters)
		if len(absent) == 0 && s.ID == e.known.Last.ID { // a voter has lost its record, and may have gone on with any node
			absent = without(e.configured, e.ringNodes)
		}
		p.missing = union(p.missing, absent)
	}
	if slices.ContainsFunc(sessions, e.lacks) {
		holders := e.absent(e.known.Holders)
		if !e.known.Durable { // without a process, a node has no copy
			holders = without(holders, e.ringNodes)
		}
		p.missing = union(p.missing, holders)
		p.outcome.Lost = e.lacks(e.known.Last)
		p.outcome.Empty = best.stamp == Stamp{}
	}
	if len(p.missing) > 0 {
		if !e.any(func(r *report) bool { return r.is(flagForce) }) {
			return plan{missing: p.missing}
		}
		p.missing, p.outcome = nil, Outcome{Forced: true}
	}
	if p.outcome.Forced || p.outcome.Lost { // no other copy counts any longer
		p.record.Holders = nil
		p.record.Durable = e.any(func(r *report) bool { return r.is(flagDurable) })
	}
	return e.complete(p, id)
}

// latest returns a member with the latest history. Among equally late ones it prefers those that cost the fewest clients.
func (e *election) latest() *report {
	live := func(r *report) int {
		return len(e.nodes(func(o *report) bool { return o.stamp == r.stamp && !o.is(flagRecovered) }))
	}
	return slices.MaxFunc(e.reports, func(a, b *report) int {
		if a.holds != b.holds || a.stamp == b.stamp {
			return cmp.Compare(a.holds, b.holds)
		}
		return cmp.Or(cmp.Compare(live(a), live(b)), cmp.Compare(a.stamp.Events, b.stamp.Events),
			cmp.Compare(a.stamp.Digest, b.stamp.Digest))
	})
}

// vouch adds the session to the lineage already.
func (m protocol2) vouch(k mark) {
	m.inherit()
	m.descend(m.plan.session.ID)
	m.logMark(k, m.plan.session.ID)
}

// inherit adds the sessions to the lineage in which no acknowledged change can be missing from this history: those that
// have led to an equal one, and those that a member vouches for.
func (m protocol2) inherit() {
	var ids []uint64
	for _, member := range m.members {
		r := m.reports[member]
		if ids = append(ids, r.vouched...); r.stamp == m.stamp {
			ids = append(ids, r.recent...)
		}
	}
	m.descendFrom(ids)
}

func (m protocol2) beginSession() {
	m.own.place()
	m.own.logSession(0)
}

// The rest is the memberProtocol. It has no notes, and a recovery applies the whole log.

func (protocol2) joining()                      {}
func (protocol2) skipsMembers() bool            { return false }
func (protocol2) forecast() (waits, empty bool) { return false, false }
func (protocol2) recordRepair()                 {}
func (protocol2) syncsToAccept() bool           { return true }
func (m protocol2) delivered(e *entry)          { m.logEvent(e, 0) }
func (protocol2) place()                        {}
func (m protocol2) loggedEvents() int           { return len(m.held) }
func (protocol2) imageNote() *placement         { return nil }
func (protocol2) backlogged() bool              { return false }
func (protocol2) imagePending() bool            { return false }
func (m protocol2) replayMark(k mark) bool      { m.marked = k; return true }
func (protocol2) withheld(uint64) uint64        { return 0 }
func (protocol2) lagging() bool                 { return false }

func (m protocol2) report() *report {
	r := m.baseReport()
	var err error
	if r.record, err = m.options.Env.ReadRecord(); err != nil {
		m.failure = fmt.Errorf("reading the voting record: %w", err)
		return nil
	}
	return r
}

func (m protocol2) writeRecord(r Record) {
	if err := m.options.Env.WriteRecord(r); err != nil {
		m.failure = fmt.Errorf("writing the voting record: %w", err)
	}
}

func (m protocol2) logSession(id uint64) {
	m.logMark(mark{holds: m.plan.session.Number, ring: m.ring}, id)
	m.logEstablished(slices.ContainsFunc(m.held, func(e entry) bool { return e.kind == kindChange }))
}

func (m protocol2) keepDiverged(h *image) error {
	if !m.diverged(h) {
		return nil
	}
	snapshot, err := m.stream()
	if err != nil {
		return err
	}
	return m.options.Env.SetAside(snapshot)
}
