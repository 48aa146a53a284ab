package replica

import "slices"

// protocol3 is the current protocol. Its larger mechanisms have their own files: the election, positions and notes, catch-up,
// the voting record, and the pause for a restore.
type protocol3 struct{ *Machine }

func (protocol3) version() int                      { return 3 }
func (protocol3) acceptance() kind                  { return kindAgree }
func (protocol3) continued()                        {}
func (protocol3) moving()                           {}
func (m protocol3) holds(r *report) bool            { return m.plan.holds(r) }
func (protocol3) betterSource(r, than *report) bool { return r.recall > than.recall }
func (m protocol3) buffering() bool                 { return m.streaming }
func (m protocol3) expiresClients() bool            { return m.options.Leases != nil }
func (m protocol3) mayExtend() bool                 { return m.extending() || !m.judged }

func (m protocol3) extending() bool {
	return m.postponed || m.phase == Asking && !m.frozen && !m.contested
}

func (m protocol3) countsAsCopy() bool {
	return m.options.Ephemeral || slices.Contains(m.plan.session.Voters, m.self.Node)
}

func (m protocol3) conclude(place uint64) {
	p := m.makePlan()
	m.adoptPlan(p)
	if voters := p.session.Voters; !p.waits() && (m.reports[m.self] == nil || len(voters) > 2 || !slices.Contains(voters, m.self.Node)) {
		m.consulted = false
	}
	if p.lenient {
		// Half of the voters can establish it. The other half must know its number by then, lest they use that again.
		m.planned, m.floor = place, max(m.floor, p.session.Number)
	}
	m.accept()
	m.reconsider()
}

// makePlan applies the voting rule to the reports so far.
func (m protocol3) makePlan() plan {
	if m.options.Ephemeral {
		return m.election().chooseEphemeral(m.nonce)
	}
	return m.election().chooseContested(m.nonce)
}

func (m protocol3) vouch(k mark) {
	if m.plan.session.Majority { // the mark is true of this process, but not of its disk
		m.marked = k
	} else {
		m.logMark(k, 0)
	}
}

// assignToken numbers an event that an earlier release has passed on without a token, as that release does.
func (m protocol3) assignToken(i int) {
	if e := &m.held[i]; e.token == 0 && e.protocol == eventProtocol(m) {
		e.token = m.tokenAt(i)
	}
}

func (m protocol3) deliver(k kind, from Member, _ uint64, in *reader) {
	switch {
	case !m.active:
	case k == kindSuffix && from == m.source:
		end := in.u64()
		m.chunk(in.b, end, m.receiveSuffix)
	case k == kindPause || k == kindPaused:
		m.deliverPause(k, from, in.b)
	}
}

// The rest is the memberProtocol.

func (protocol3) skipsMembers() bool       { return true }
func (m protocol3) syncsToAccept() bool    { return m.holding() }
func (m protocol3) delivered(*entry)       { m.place() }
func (m protocol3) loggedEvents() int      { return m.placed }
func (m protocol3) imageNote() *placement  { p := m.placement; return &p }
func (m protocol3) imagePending() bool     { return m.stored < m.lastImage }
func (protocol3) withheld(n uint64) uint64 { return n }
func (m protocol3) lagging() bool          { return m.behind && m.old > 0 && m.applying == nil }

func (m protocol3) backlogged() bool {
	return m.loggedBytes-m.storedBytes > uint64(m.options.Limits.Unstored)
}

func (m protocol3) report() *report {
	r, v := m.baseReport(), &m.voting
	r.record, r.copy, r.applied, r.lastApplied, r.recall = v.record, m.position(), m.applied, m.lastApplied, uint64(len(m.recent.events))
	r.vacant, r.unloaded, r.floor = m.vacant, m.unloaded, max(r.floor, m.importFloor, r.holds, m.lastPlaced.token>>tokenBits)
	r.flags |= flagPositions | flagIncumbents | flagIf(v.damaged, flagDamaged) | flagIf(v.moved, flagMoved) | flagIf(m.unsafe, flagUnsafe) |
		flagIf(m.stalled, flagStalled) | flagIf(m.minorityQuorum, flagMinorityQuorum) | flagIf(v.restarted, flagRestarted) |
		flagIf(m.incomplete, flagIncomplete) | flagIf(m.options.UnreadLog, flagUnreadLog) | flagIf(m.importing(), flagImporting) |
		flagIf(m.consulted && m.gated == m.ring && len(m.ringNodes) == 1 && len(m.configured) == 2, flagSurvivor)
	r.succession = m.succession
	r.flags |= flagIf(m.contested, flagContested) | flagIf(m.succession.Highest() > 0, flagSuccession)
	r.flags |= flagIf(v.record.Overruled != 0 && v.record.Overruled == m.loggedSession, flagOverruled)
	if !m.options.Ephemeral && len(m.lineage) > recentLineage {
		r.older, r.flags = m.lineage[:len(m.lineage)-recentLineage], r.flags|flagLongLineage
	}
	if v.damaged { // it may lack any part of its last session
		r.holds, r.vouched = max(r.holds, 1)-1, nil
	}
	return r
}

func (m protocol3) forecast() (waits, empty bool) {
	if len(m.ringNodes) != 1 || m.options.Ephemeral {
		return false, false
	}
	r := m.report()
	p := newElection([]*report{r}, m.ringNodes).choose(m.nonce)
	return p.waits(), !r.whole()
}
