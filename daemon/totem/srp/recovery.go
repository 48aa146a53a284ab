package srp

import (
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// recoverySource yields the messages of the old ring that this node sends again, encapsulated, on the new one. The old queue
// does not change during RECOVERY, so the messages stay there until it is their turn.
type recoverySource struct {
	next  seq.Num `handover:"next"`  // where to go on looking
	count int     `handover:"count"` // messages left
}

// noteRecovered takes a message that another member has sent again from what this node is going to send: all members will
// have it from there.
func (m *Machine) noteRecovered(inner []byte) {
	if m.retrans.count == 0 || !m.cfg.uses(ruleRecoverOnce) {
		return
	}
	in := &m.in.mcast
	if in.Parse(inner) != nil || in.Ring != m.oldRing || in.Seq.Sub(m.retrans.next) > m.oldHigh.Sub(m.retrans.next) {
		return
	}
	if it := m.recoverable(in.Seq); it != nil && !it.recovered {
		it.recovered = true
		m.retrans.count--
	}
}

// enterRecovery is entered with the complete commit token in m.commit.
func (m *Machine) enterRecovery() {
	m.log.Debugf("entering RECOVERY state.")
	m.heardCommit()
	m.restart()
	m.sendCommitToken()
	c := &m.commit
	m.emit(Output{Kind: ProcessorCount, N: len(c.Addrs)})
	for i, e := range c.Members {
		m.log.Debugf("position [%d] member %d: previous ringid (%v) aru %v high delivered %v received flag %d",
			i, c.Addrs[i], e.Ring, e.ARU, e.HighDelivered, e.ReceivedFlg)
	}
	m.retrans, m.originated, m.setRetransFlg = recoverySource{}, false, false
	if low, complete := m.findTransitional(m.memb); complete {
		m.log.Debugf("Did not need to originate any messages in recovery.")
	} else {
		m.originateFrom(low)
	}
	m.installSeq, m.recoveryVisits = m.startSeq, 0
	m.installedBy = 0
	if m.cfg.uses(ruleBoundedRecovery) {
		m.retransFlgCount, m.rotationCount = 0, 0
	}
	m.startToken()
	m.startRetransmit()
	m.state = Recovery
	m.stats.RecoveryEntered++
	m.stats.ContinuousGather = 0
}

// originateFrom prepares to send again all messages of the old ring after low that this node has. Every member does, so
// duplicates are to be expected.
func (m *Machine) originateFrom(low seq.Num) {
	n := m.oldHigh.Sub(low)
	if n > queueSize {
		// An aru that is this far behind was not sent by this protocol: everything that is here must do.
		n = queueSize
		low = seq.New(m.oldHigh.Uint32() - queueSize)
	}
	m.log.Debugf("copying all old ring messages from %v-%v.", low.Next(), m.oldHigh)
	m.retrans.next = low.Next()
	for s := low.Next(); n > 0; n, s = n-1, s.Next() {
		if it := m.recoverable(s); it != nil {
			it.recovered = false
			m.retrans.count++
		}
	}
	m.log.Debugf("Originated %d messages in RECOVERY.", m.retrans.count)
}

// recoverable returns the message s of the old ring if it can be encapsulated.
func (m *Machine) recoverable(s seq.Num) *item {
	if it := m.regular.get(s); it != nil && len(it.frame)+wire.McastHeaderLen <= wire.MaxFrame {
		return it
	}
	return nil
}

// nextRecovered returns the next old message in a buffer with room for the outer header in front; nil if there is none.
func (m *Machine) nextRecovered() []byte {
	for m.retrans.count > 0 {
		it := m.recoverable(m.retrans.next)
		m.retrans.next = m.retrans.next.Next()
		if it == nil || it.recovered {
			continue
		}
		m.retrans.count--
		b := m.pool.get(wire.McastHeaderLen + len(it.frame))
		copy(b[wire.McastHeaderLen:], it.frame)
		return b
	}
	return nil
}

// sendFirstToken creates the ordering token of the new ring, once the commit token has told everybody.
func (m *Machine) sendFirstToken() {
	m.log.Debugf("Sending initial ORF token")
	t := &m.in.token
	*t = wire.Token{RTR: t.RTR[:0]}
	t.Seq = m.startSeq
	t.TokenSeq = m.startSeq
	// All members lower it: this node when the token comes back, the others when they see it.
	t.ARU = m.startSeq.Prev()
	t.ARUAddr = m.id
	t.Ring = m.ring
	m.setRetransFlg = m.retrans.count > 0
	if m.setRetransFlg {
		t.RetransFlg = 1
	}
	m.passToken(t, true)
	m.startToken()
	m.startRetransmit()
}

// recoveryStuckRotations is how many rotations without a new message a recovery may take while retrans_flg says that there are
// some. Who has one sends it at its next visit, so a few are enough; the number is that of an idle ring in OPERATIONAL.
const recoveryStuckRotations = 30

// recoveryStuck reports whether the recovery is not going to end: retrans_flg is set, but nobody will clear it; or there were more
// visits than a full queue takes with one message each.
func (m *Machine) recoveryStuck(t *wire.Token) bool {
	if m.state != Recovery || !m.cfg.uses(ruleBoundedRecovery) {
		return false
	}
	m.recoveryVisits++
	// After an abandoned recovery, a C node can install the next ring too early. It then sends new messages, and accepts no old ones.
	premature := m.retransFlgCount > recoveryStuckRotations && t.ARU.LT(m.installSeq) && m.installSeq.LT(t.Seq)
	return premature || t.RetransFlg != 0 && m.seqUnchanged > recoveryStuckRotations || m.recoveryVisits > queueSize+m.cfg.FailRecvConst
}

// recoveryVisit installs the ring when the recovery is over.
func (m *Machine) recoveryVisit(t *wire.Token) {
	finished := m.finished(t, m.aru)
	m.log.Debugf("token retrans flag is %d my set retrans flag%t retrans queue empty %t count %d, aru %v",
		t.RetransFlg, m.setRetransFlg, m.retrans.count == 0, m.retransFlgCount, t.ARU)
	m.log.Debugf("install seq %v aru %v high seq received %v", m.installSeq, m.aru, m.high)
	if finished {
		m.announceInstalled()
		m.enterOperational()
	}
}
