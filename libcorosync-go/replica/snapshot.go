package replica

import (
	"errors"
	"fmt"
	"math"
)

// Versioned is a [State] whose snapshot format has changed. Any other state has version 1.
//
// The version travels with the snapshot. A member refuses one that is newer than its own, without calling Load.
type Versioned interface {
	// SnapshotVersion is the version that Save writes and Load reads.
	SnapshotVersion() uint64
	// Migrate converts a snapshot of an older version for Load, or returns why it cannot.
	Migrate(version uint64, saved []byte) ([]byte, error)
}

// versionMark precedes the version in snapshots after version 1. Release 06049e7 reads it as an impossible number of
// clients and refuses the snapshot.
const versionMark = math.MaxUint64

var errClientTable = errors.New("the snapshot's client table is malformed")

func snapshotVersion(s State) uint64 {
	if v, ok := s.(Versioned); ok {
		return max(v.SnapshotVersion(), 1)
	}
	return 1
}

// snapshot encodes the clients and the state; see docs/snapshot-format.md.
func (m *Machine) snapshot() ([]byte, error) {
	state, err := m.state.Save()
	if err != nil {
		return nil, err
	}
	return append(m.envelope(), state...), nil
}

// envelope encodes the version and the clients.
func (m *Machine) envelope() []byte {
	var header []uint64
	if version := snapshotVersion(m.state); version > 1 {
		header = append(header, versionMark, version)
	}
	header = append(header, uint64(len(m.clients)))
	for _, c := range m.sortedClients() {
		by := m.clients[c]
		header = append(header, uint64(by.Node), uint64(by.Process), c.Number)
	}
	return appendNumbers(nil, header...)
}

// restore is the inverse of snapshot.
func (m *Machine) restore(snapshot []byte) error {
	version, state, err := m.openEnvelope(snapshot)
	if err != nil {
		return err
	}
	return m.loadState(version, state)
}

// openEnvelope restores the clients, and returns what follows them.
func (m *Machine) openEnvelope(snapshot []byte) (version uint64, state []byte, err error) {
	r := reader{b: snapshot}
	version, count := uint64(1), r.u64()
	if count == versionMark {
		version, count = r.u64(), r.u64()
	}
	own := snapshotVersion(m.state)
	if version > own {
		return 0, nil, fmt.Errorf("the snapshot has version %d, and this executable reads up to version %d", version, own)
	}
	clear(m.clients)
	for ; count > 0 && !r.bad; count-- {
		node, process, number := r.u64(), r.u64(), r.u64()
		c := Client{Node: uint32(node), Number: number}
		if _, duplicate := m.clients[c]; duplicate || max(node, process) > math.MaxUint32 {
			return 0, nil, errClientTable
		}
		m.clients[c] = Member{Node: c.Node, Process: uint32(process)}
	}
	if r.bad || version == 0 {
		return 0, nil, errClientTable
	}
	return version, r.b, nil
}

func (m *Machine) loadState(version uint64, state []byte) error {
	own := snapshotVersion(m.state)
	if version == own {
		return m.state.Load(state)
	}
	migrated, err := m.state.(Versioned).Migrate(version, state)
	if err != nil {
		return fmt.Errorf("migrating the snapshot from version %d to %d: %w", version, own, err)
	}
	return m.state.Load(migrated)
}
