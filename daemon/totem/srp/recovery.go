package srp

import "github.com/corosync-go/corosync/daemon/totem/wire"

// enterRecovery is entered with the complete commit token in m.recovery.commit.
func (m *Machine) enterRecovery() {
	m.log.Debugf("entering RECOVERY state.")
	m.forecast.heardCommit(m.recovery.commit, &m.members, m.id, m.recovery.oldRing)
	m.order.restart()
	m.sendCommitToken()
	c := m.recovery.commit
	m.emit(Output{Kind: ProcessorCount, N: len(c.Addrs)})
	for i, e := range c.Members {
		m.log.Debugf("position [%d] member %d: previous ringid (%v) aru %v high delivered %v received flag %d",
			i, c.Addrs[i], e.Ring, e.ARU, e.HighDelivered, e.ReceivedFlg)
	}
	m.recovery.begin(&m.cfg, m.log, &m.order, m.members.memb, m.besideC())
	m.startToken()
	m.startRetransmit()
	m.members.enter(Recovery)
	m.stats.RecoveryEntered++
	m.stats.ContinuousGather = 0
}

// sendFirstToken creates the ordering token of the new ring, once the commit token has told everybody.
func (m *Machine) sendFirstToken() {
	m.log.Debugf("Sending initial ORF token")
	t := &m.in.token
	m.recovery.firstToken(t, m.members.ring, m.order.startSeq)
	m.passToken(t, true)
	m.startToken()
	m.startRetransmit()
}

// recoveryVisit installs the ring when the recovery is over.
func (m *Machine) recoveryVisit(t *wire.Token) {
	finished := m.recovery.finished(t, m.order.aru)
	m.log.Debugf("token retrans flag is %d my set retrans flag%t retrans queue empty %t count %d, aru %v",
		t.RetransFlg, m.recovery.setRetransFlg, m.recovery.retrans.count == 0, m.recovery.retransFlgCount, t.ARU)
	m.log.Debugf("install seq %v aru %v high seq received %v", m.recovery.installSeq, m.order.aru, m.order.high)
	if !finished {
		return
	}
	// Only the first members announce it. There are two, because one may be the sick node.
	if m.cfg.Adapt && len(m.members.newMemb) > 2 && m.recovery.installedBy < 2 {
		m.sendInstalled()
	}
	m.enterOperational()
}
