package replica

import (
	"errors"
	"fmt"
	"slices"
)

// ErrNotYet is matched by the errors of [Machine.Pause] and [Machine.Imported] that a later input may resolve.
var ErrNotYet = errors.New("the service is not ready")

var errChanging = fmt.Errorf("%w: its membership is changing, or it waits for fencing", ErrNotYet)

// pause keeps all members from applying the rest of a session, so that one of them knows its final state. It ends with the
// session, and so with that member.
type pause struct {
	requested bool // by this member
	by        Member
	index     uint64            // of the last event that may be applied
	versions  map[Member]string // of the members that have paused; nil without a pause
	imported  bool              // this member has replaced its history
}

// Pause prepares [Machine.Import]. The host repeats it while it returns [ErrNotYet]. After nil, the state has every change
// that any member acknowledges in this session. Whatever the result, the host must call [Machine.Unpause] in the end.
//
// It first begins a session whose tokens are above those of the backup's cluster, so that the voting records have that number
// before any disk has the backup. It does not read the snapshot.
func (m *Machine) Pause(b Backup) error {
	switch {
	case m.options.Ephemeral:
		return errors.New("the state is ephemeral")
	case !m.Serving():
		return errChanging
	}
	return m.agreed.prepareImport(b)
}

func (m protocol3) prepareImport(b Backup) error {
	switch p := &m.pause; {
	case m.retried:
		return errChanging
	case len(m.receivers) > 0:
		return fmt.Errorf("%w: node %d is receiving the state", ErrNotYet, m.receivers[0].Node)
	case p.versions != nil && p.by != m.self:
		return fmt.Errorf("%w: node %d is restoring a backup", ErrNotYet, p.by.Node)
	case m.importFloor == 0 || m.plan.session.Number <= m.importFloor:
		floor := m.sessionAfter(b)
		if floor >= maxSession {
			return errors.New("the clock, or the time or the token of the backup, is too far in the future")
		}
		m.importFloor = floor
		m.retry()
		return fmt.Errorf("%w: it is beginning a session", ErrNotYet)
	case !p.requested:
		p.requested = true
		m.host.Send(message(kindPause, m.nonce))
	}
	return m.checkPaused()
}

func (m *Machine) checkPaused() error {
	for _, member := range m.members {
		version, paused := m.pause.versions[member]
		if !paused {
			return fmt.Errorf("%w: node %d does not respond", ErrNotYet, member.Node)
		}
		if version != m.serviceVersion() { // it might refuse the snapshot when the others have it already
			return fmt.Errorf("node %d runs version %s of the service, and this node version %s", member.Node, version, m.serviceVersion())
		}
	}
	if _, ok := m.committed(); !ok || m.since > m.safe || m.old > 0 || len(m.held) > 0 && m.held[0].index <= m.pause.index {
		return fmt.Errorf("%w: earlier changes are not committed", ErrNotYet)
	}
	return nil
}

func (m *Machine) serviceVersion() string {
	return fmt.Sprintf("%q (snapshot version %d)", m.options.Version, snapshotVersion(m.state))
}

// Unpause ends the session if this member has paused it.
func (m *Machine) Unpause() {
	m.importFloor = 0
	if p := &m.pause; p.requested && (p.versions == nil || p.by == m.self) {
		m.retry()
	}
}

// deliverPause takes kindPause or kindPaused of the present session.
func (m protocol3) deliverPause(k kind, from Member, version []byte) {
	switch p := &m.pause; {
	case !slices.Contains(m.members, from):
	case k == kindPause && p.versions == nil:
		p.by, p.index, p.versions = from, m.count, make(map[Member]string)
		m.served = true // clients that have only read must also learn of another history
		m.host.Send(append(message(kindPaused, m.nonce), m.serviceVersion()...))
	case k == kindPaused && p.versions != nil:
		p.versions[from] = string(version)
	}
}
