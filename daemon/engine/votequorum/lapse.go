package votequorum

// lapse follows gaps in the vote of a quorum device. During one, the nodes that are missing from the next ring may have had quorum.
// If that ring had quorum from its start, clients would take it for the only successor of the last one.
type lapse struct {
	recent   bool // the ring has delivered nothing since a gap
	shrunk   bool // the synchronization has lost members
	withheld bool // the last poll on this ring had a vote that does not count yet
	restart  bool // corosync-qdevice has not polled since its restart
}

// deviceRestarted takes a registration that replaces another. The new process does not report that the old one had lost the vote.
func (e *Engine) deviceRestarted() {
	e.endSettling()
	e.lapse.restart = e.qnetdVotes()
}

// admitVote reports whether the vote of a poll counts. After a gap it does so only once the smaller ring has been announced.
func (e *Engine) admitVote(had, cast bool) bool {
	e.lapse.recent = e.lapse.recent || !had || !cast || e.lapse.restart
	e.pollUnannounced, e.lapse.restart = e.pollUnannounced || e.lapse.restart, false // the announcement ends the gap
	cast = !e.settles(cast && !had) && cast
	e.lapse.withheld = cast && !e.CRules && e.syncing && e.lapse.shrunk && e.lapse.recent
	return cast && !e.lapse.withheld
}

// endLapse follows the announcement of a ring. A vote that is withheld or settling counts now, unless quorum depends on it.
func (e *Engine) endLapse() {
	if e.lapse.withheld && !e.settles(true) || e.told && e.settling.running() {
		e.endSettling()
		e.countVote()
	}
	e.lapse = lapse{restart: e.lapse.restart}
}
