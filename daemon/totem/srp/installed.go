package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Members install a ring one after the other, during the last rotation of its recovery. If a sick node loses that token, the
// healthy ones reach the next ring from different ones, and their clients see each other leave. So a node that has to
// abandon a recovery first completes it, if another member has.

// sendInstalled announces that a member has installed the ring.
func (m *Machine) sendInstalled() {
	m.send(0, wire.AppendInstalled(m.control.extension(m.id), m.members.ring))
}

// receiveInstalled reports whether a trailer is an announcement.
func (m *Machine) receiveInstalled(from totem.NodeID, trailer []byte, foreign bool) bool {
	ring, ok := wire.ParseInstalled(trailer, foreign)
	if ok && m.cfg.Adapt && m.members.state == Recovery && ring == m.members.ring && m.members.newMemb.has(from) {
		// The second announcement follows within a hop. Otherwise the first may be from a sick node, and have reached only this one.
		if m.recovery.memberInstalled(); m.recovery.installedBy == 1 {
			m.timers.advance(timerRetransmit, m.now.Add(tuning.QueueDelay))
		} else if m.recovery.installedBy == 2 {
			m.startRetransmit()
		}
	}
	return ok
}

// completeRecovery precedes a GATHER, and keeps what has been learned for it.
func (m *Machine) completeRecovery() {
	if m.members.state != Recovery || !m.recovery.completable() || m.members.failedToRecv {
		return
	}
	candidates, leavers := m.members.candidates(), slices.Clone(m.members.leavers)
	m.enterOperational()
	m.members.resume(candidates, leavers)
}

// recovering reports whether a recovery is advancing. An eviction can wait for its end.
func (m *Machine) recovering() bool {
	return m.members.state == Recovery && m.now.Sub(m.order.tokenAt) < m.flow.tokenOverdue(m.members.state)
}

// installing reports whether some members may have installed a ring that others have yet to. A C node cannot complete a recovery
// without the token, and an announcement can be lost. So evictions wait for that token, at most until the token timeout.
func (m *Machine) installing() bool {
	return m.members.state == Recovery && m.recovery.ending() || m.justInstalled()
}

// justInstalled reports whether the token has yet to return since this node installed its ring.
func (m *Machine) justInstalled() bool {
	return m.members.state == Operational && len(m.members.memb) > 1 && m.order.tokenAt <= m.detector.InstalledAt()
}
