package replica

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// A member restores a backup by replacing its own state at the end of a paused session. Its copy then differs from the others
// only after the last committed change, like one with an uncommitted event. So the next election may choose either, and the
// usual transfer and commit make the restore atomic and durable.
//
// The first event after the backup is a marker: an adoption by no member, which all releases read without effect. It keeps
// the state from being read before it is committed.
const (
	markerMagic = 0x31_65_72_6f_74_73_65_72
	// maxSession keeps tokens below 2^63. The clock reaches it in the year 2242.
	maxSession = 1 << (63 - tokenBits)
)

// Restorer is a [State] that must know when it has been loaded from a backup.
type Restorer interface {
	// Restored is called after Load, and before Gone for the clients of the backup. The token is above all earlier ones, and
	// below all later ones. Only one member calls it. The others load that member's snapshot, which must include the effect.
	Restored(token uint64)
}

// Backup is a state without its history.
type Backup struct {
	// Snapshot includes the envelope.
	Snapshot io.Reader
	// Token is that of the last event in it, and Time is when it was taken. Both are zero if they are not known.
	Token uint64
	Time  time.Time
}

// Export returns the present state. It may be read later, on any goroutine.
func (m *Machine) Export() (b Backup, err error) {
	b = Backup{Token: max(m.token, m.lastApplied.token), Time: m.options.Env.Now()}
	if _, ok := m.state.(Streamer); ok {
		b.Snapshot, err = m.stream()
		return b, err
	}
	copied, err := m.snapshot() // Save may reuse its buffer
	b.Snapshot = bytes.NewReader(copied)
	return b, err
}

// Import begins to replace the state of all members, and returns the token for [Machine.Imported]. previous is a snapshot from
// after [Machine.Pause]. It is loaded if the state refuses the backup, so that an error leaves the service unchanged.
func (m *Machine) Import(snapshot, previous io.Reader) (token uint64, err error) {
	if m.pause.by != m.self || !m.Serving() || m.retried || m.checkPaused() != nil {
		return 0, errors.New("a membership change has interrupted the restore")
	}
	token = m.plan.session.Number<<tokenBits + tokenOrigin + m.pause.index + 1
	if err := m.loadBackup(snapshot, token); err != nil {
		if err := m.restoreStream(previous); err != nil {
			m.failure = fmt.Errorf("loading the previous state after a refused backup: %w", err)
			m.stamp, m.epoch, m.marked, m.placement = Stamp{}, 0, mark{}, placement{} // as in install
			m.phase = Outside
			return 0, m.failure
		}
		return 0, fmt.Errorf("the service refuses the snapshot: %w", err)
	}
	m.forkHistory(token)
	m.resetLog(m.marked)
	m.served, m.rejoining = false, true
	m.host.Lost()
	m.retry()
	return token, nil
}

// sessionAfter returns a session number above all earlier ones. Only the clock bounds those of a cluster whose disks are
// lost: sessions begin less often than it ticks.
func (m protocol3) sessionAfter(b Backup) uint64 {
	ticks := func(t time.Time) uint64 {
		return uint64(max(t.Unix(), 0))*uint64(time.Second/tokenTick) + uint64(time.Duration(t.Nanosecond())/tokenTick)
	}
	then := ticks(b.Time)
	now := max(ticks(m.options.Env.Now()), then)
	return 1 + max(now, b.Token>>tokenBits+now-then, m.plan.session.Number)
}

// loadBackup survives a panic, because a backup may be the first foreign snapshot that Load has ever seen.
func (m *Machine) loadBackup(snapshot io.Reader, token uint64) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	if err := m.restoreStream(snapshot); err != nil {
		return err
	}
	if s, ok := m.state.(Restorer); ok {
		s.Restored(token)
	}
	return nil
}

// forkHistory replaces the withheld events by the marker and the departure of the backup's clients. The new digest keeps
// either side from catching up with events alone.
func (m *Machine) forkHistory(token uint64) {
	m.forget(len(m.held))
	m.recent.shrink(0)
	m.applied = Stamp{Events: m.applied.Events + 1, Digest: m.host.Random()}
	marker := entry{kind: kindAdopt, number: markerMagic, client: Client{Number: token}, protocol: 2, token: token, origin: m.origin}
	m.held, m.placed, m.lastPlaced = append(m.held, marker), 1, marker.label()
	for _, by := range m.owners(nil) {
		m.held = append(m.held, entry{kind: kindGone, by: by, protocol: 2})
	}
	for m.stamp = m.applied; m.old < len(m.held); m.old++ {
		m.stamp = m.stamp.add(&m.held[m.old])
	}
	m.behind, m.pause.imported = true, true
}

func (e *entry) isMarker() bool { return e.kind == kindAdopt && e.number == markerMagic }

// importing reports that this process has loaded a backup with which no session has begun yet.
func (m protocol3) importing() bool {
	return !m.recovered && len(m.held) > 0 && m.held[0].isMarker() && m.held[0].token>>tokenBits == m.marked.holds
}

// Imported returns nil once an import is on the disks of most voters, or else on all members. After an error other than
// [ErrNotYet], this member cannot tell whether the others have continued with the backup.
func (m *Machine) Imported(token uint64) error {
	pending := func(e entry) bool { return e.isMarker() && e.client.Number == token }
	switch {
	case m.lastImport != token && !slices.ContainsFunc(m.held, pending):
		return errors.New("the other nodes have continued without this one")
	case m.lastImport != token || !m.Serving() || !m.active || len(m.receivers) > 0 && m.commit == 0:
		return fmt.Errorf("%w: too few nodes have stored the backup", ErrNotYet)
	}
	return nil
}
