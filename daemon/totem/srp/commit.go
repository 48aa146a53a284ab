package srp

// receiveCommitToken handles a commit token. It goes round twice: the first time it collects what each member has of its old
// ring, the second time it tells everybody.
func (m *Machine) receiveCommitToken(frame []byte) {
	c := &m.in.commit
	if err := c.Parse(frame); err != nil {
		m.malformed(frame, err)
		return
	}
	m.stats.MembCommitTokenRx++
	switch m.members.state {
	case Operational:
		return
	case Gather:
		if !m.members.expects(c) {
			return
		}
		if !fillsNext(c, m.id) {
			m.dropped()
			return
		}
		m.recovery.copyCommit(c)
		m.enterCommit()
	case Commit:
		if m.members.confirmedBy(c) && m.recovery.hasOwnEntry(c, m.id) {
			m.recovery.copyCommit(c)
			m.enterRecovery()
		}
	case Recovery:
		if c.Ring == m.members.ring && m.members.isRep(m.id) && m.recovery.commitReturned(c) {
			m.sendFirstToken()
		}
	}
}

// enterCommit accepts the ring that m.recovery.commit proposes: it adds what this node has of its old ring, and sends it on.
func (m *Machine) enterCommit() {
	if m.recovery.saveOldRing(m.members.ring, m.order.aru, m.order.high) {
		m.log.Debugf("Saving state aru %v high seq received %v", m.order.aru, m.order.high)
	}
	m.recovery.fillCommitEntry(m.order.delivered)
	m.forecast.heardCommit(m.recovery.commit, &m.members, m.id, m.recovery.oldRing)
	m.members.commitTo(m.recovery.commit)
	m.forecast.committed(m.members.ring)
	// A ring id must be stored before anybody can have seen it, or a restart could use it again.
	m.emit(Output{Kind: StoreRing, Seq: m.members.ring.Seq})
	m.sendCommitToken()
	for _, t := range []timer{timerJoin, timerSendJoin, timerConsensus} {
		m.timers.stop(t)
	}
	m.log.Debugf("entering COMMIT state.")
	m.members.enter(Commit)
	m.startToken()
	m.stats.CommitEntered++
	m.stats.ContinuousGather = 0
	m.flow.restart()
	m.cfg.congestion().NewRing()
}

// sendCommitToken sends m.recovery.commit to the next member.
func (m *Machine) sendCommitToken() {
	m.stats.MembCommitTokenTx++
	m.order.saveToken(m.recovery.passCommit(m.control.spare(), m.id, m.members.target))
	m.sendToken()
	m.startRetransmit()
}
