package replica

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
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

// application is what a snapshot contains. It is the same under all protocols.
type application struct {
	state   State
	clients map[Client]Member // those that have made changes, and through whom
}

func (a *application) sortedClients() []Client {
	return slices.SortedFunc(maps.Keys(a.clients), Client.Compare)
}

// owners returns the members that have clients in the state or in the events.
func (a *application) owners(events []entry) []Member {
	owners := slices.Collect(maps.Values(a.clients))
	for i := range events {
		owners = append(owners, events[i].by)
	}
	slices.SortFunc(owners, Member.compare)
	return slices.Compact(owners)
}

// snapshot encodes the clients and the state; see docs/snapshot-format.md.
func (a *application) snapshot() ([]byte, error) {
	state, err := a.state.Save()
	if err != nil {
		return nil, err
	}
	return append(a.envelope(), state...), nil
}

// envelope encodes the version and the clients.
func (a *application) envelope() []byte {
	var header []uint64
	if version := snapshotVersion(a.state); version > 1 {
		header = append(header, versionMark, version)
	}
	header = append(header, uint64(len(a.clients)))
	for _, c := range a.sortedClients() {
		by := a.clients[c]
		header = append(header, uint64(by.Node), uint64(by.Process), c.Number)
	}
	return appendNumbers(nil, header...)
}

// restore is the inverse of snapshot.
func (a *application) restore(snapshot []byte) error {
	version, state, err := a.openEnvelope(snapshot)
	if err != nil {
		return err
	}
	return a.loadState(version, state)
}

// openEnvelope restores the clients, and returns what follows them.
func (a *application) openEnvelope(snapshot []byte) (version uint64, state []byte, err error) {
	r := reader{b: snapshot}
	version, count := uint64(1), r.u64()
	if count == versionMark {
		version, count = r.u64(), r.u64()
	}
	own := snapshotVersion(a.state)
	if version > own {
		return 0, nil, fmt.Errorf("the snapshot has version %d, and this executable reads up to version %d", version, own)
	}
	clear(a.clients)
	for ; count > 0 && !r.bad; count-- {
		node, process, number := r.u64(), r.u64(), r.u64()
		c := Client{Node: uint32(node), Number: number}
		if _, duplicate := a.clients[c]; duplicate || max(node, process) > math.MaxUint32 {
			return 0, nil, errClientTable
		}
		a.clients[c] = Member{Node: c.Node, Process: uint32(process)}
	}
	if r.bad || version == 0 {
		return 0, nil, errClientTable
	}
	return version, r.b, nil
}

func (a *application) loadState(version uint64, state []byte) error {
	own := snapshotVersion(a.state)
	if version == own {
		return a.state.Load(state)
	}
	migrated, err := a.state.(Versioned).Migrate(version, state)
	if err != nil {
		return fmt.Errorf("migrating the snapshot from version %d to %d: %w", version, own, err)
	}
	return a.state.Load(migrated)
}
