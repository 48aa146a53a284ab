package srp

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Members install a ring one after the other, during the last rotation of its recovery. If a sick node loses that token, the
// healthy ones reach the next ring from different ones, and their clients see each other leave. So a node that has to
// abandon a recovery first completes it, if another member has.

// announceInstalled is needed from the first members only. There are two, because one may be the sick node.
func (m *Machine) announceInstalled() {
	if m.cfg.Adapt && len(m.newMemb) > 2 && m.installedBy < 2 {
		from := m.beginExtension()
		m.control = wire.AppendInstalled(m.control, m.ring)
		m.emit(Output{Kind: Multicast, Frame: m.controlFrom(from)})
	}
}

// receiveInstalled reports whether a trailer is an announcement.
func (m *Machine) receiveInstalled(from totem.NodeID, trailer []byte, foreign bool) bool {
	ring, ok := wire.ParseInstalled(trailer, foreign)
	if ok && m.cfg.Adapt && m.state == Recovery && ring == m.ring && m.newMemb.has(from) {
		m.installedBy++
	}
	return ok
}

// completeRecovery precedes a GATHER, and keeps what has been learned for it.
func (m *Machine) completeRecovery() {
	if m.state != Recovery || m.installedBy == 0 || m.rotationCount == 0 || m.failedToRecv {
		return
	}
	candidates, leavers := m.candidates(), slices.Clone(m.leavers)
	m.enterOperational()
	m.failed.setMinus(m.memb, candidates)
	m.proc.addAll(candidates)
	m.leavers = slices.DeleteFunc(leavers, func(id totem.NodeID) bool { return !m.memb.has(id) })
}

// recovering reports whether a recovery is advancing. An eviction can wait for its end.
func (m *Machine) recovering() bool {
	return m.state == Recovery && m.now.Sub(m.tokenAt) < m.tokenOverdue()
}
