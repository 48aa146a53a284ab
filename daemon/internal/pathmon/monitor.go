package pathmon

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// A Reader is a part of the daemon that requests probes.
type Reader uint8

// The readers.
const (
	// Detector counts time in rounds, so they keep the interval of the schedule.
	Detector Reader = iota
	// Diagnosis also gets pairs of a small and a full probe.
	Diagnosis
	// Route gets its rounds as fast as the budget allows, unless another reader is active.
	Route
	readers
)

// The ID of a probe is the number of its round, and pairID for one of a pair.
const (
	roundIDs = 2 * Slots
	pairID   = roundIDs
)

// pair is the number of probes that a diagnosis adds to a round.
const pair = 2

// Monitor has the paths to the peers, and schedules their probes in rounds. A round is [Monitor.Begin] and then [Monitor.Send].
type Monitor struct {
	Schedule
	Pause Pause

	requests [readers]request
	paths    map[totem.NodeID]*Path

	nextAt clock.Instant // 0 while there are no rounds
	round  uint8
	sentAt [roundIDs]clock.Instant
	peers  []totem.NodeID // of this round, ascending
	probes []Probe
}

type request struct {
	peers  []totem.NodeID
	rounds int
}

// Probe is a probe to send.
type Probe struct {
	To totem.NodeID
	ID uint8
	// Paired marks the probes of History.Small and History.Full, and Full the second. They must not be fragmented.
	Paired, Full bool
}

// Path returns the record of a peer. It is empty until the peer has been probed.
func (m *Monitor) Path(peer totem.NodeID) *Path {
	if p := m.paths[peer]; p != nil {
		return p
	}
	return new(Path)
}

// Request replaces what a reader wants: some rounds of probes to some peers. It keeps the slice.
func (m *Monitor) Request(now clock.Instant, r Reader, peers []totem.NodeID, rounds int) {
	if m.requests[r] = (request{peers, rounds}); m.Pending(r) {
		m.nextAt = cmp.Or(m.nextAt, now.Add(m.phase))
	}
}

// Pending reports whether a reader has yet to get some of its rounds.
func (m *Monitor) Pending(r Reader) bool { return m.requests[r].rounds > 0 }

// Next returns when the next round is due.
func (m *Monitor) Next() clock.Instant { return cmp.Or(m.nextAt, clock.Never) }

// Round returns the ID of the last round's probes.
func (m *Monitor) Round() uint8 { return m.round }

// Begin starts a slot on each requested path.
func (m *Monitor) Begin(now clock.Instant) {
	var peers []totem.NodeID
	for _, r := range m.requests {
		if r.rounds > 0 {
			peers = append(peers, r.peers...)
		}
	}
	slices.Sort(peers)
	peers = slices.Compact(peers)
	if m.paths == nil || len(m.paths) > 2*totem.MaxNodes {
		m.paths = map[totem.NodeID]*Path{}
	}
	for _, id := range peers {
		p := m.Path(id)
		p.Sending(now)
		if _, probed := slices.BinarySearch(m.peers, id); !probed {
			p.Restart()
		}
		m.paths[id] = p
	}
	m.peers, m.round = peers, (m.round+1)%roundIDs
	m.sentAt[m.round] = now
}

// Skip cancels this round's probe to a peer.
func (m *Monitor) Skip(peer totem.NodeID) { m.Path(peer).Sent &^= 1 }

// Send ends a round. It returns the probes, which are valid until its next call, and charges them to the budget.
func (m *Monitor) Send(now clock.Instant) []Probe {
	m.probes = m.probes[:0]
	for _, id := range m.peers {
		if m.paths[id].Sent&1 != 0 {
			m.probes = append(m.probes, Probe{To: id, ID: m.round})
		}
	}
	wait := time.Duration(len(m.peers)) * m.spacing
	if m.Pending(Diagnosis) {
		m.addPair()
		wait += pair * m.spacing
	}
	if m.Pending(Detector) || m.Pending(Diagnosis) {
		// The interval varies by a quarter, so that the probes cannot lock on to the phase of a periodic fault.
		const steps = 32
		wait = max(wait, m.Interval) * (3*steps + 1 + 2*(time.Duration(m.round)*13%steps)) / (4 * steps)
	}
	if m.nextAt = now.Add(wait); wait == 0 {
		m.nextAt = 0
	}
	for i := range m.requests {
		m.requests[i].rounds = max(m.requests[i].rounds-1, 0)
	}
	return m.probes
}

// addPair serves the peers of the diagnosis in turn.
func (m *Monitor) addPair() {
	peers := m.requests[Diagnosis].peers
	if i := int(m.round) % max(len(peers), tuning.PairEvery); i < len(peers) && m.Path(peers[i]).Sent&1 != 0 {
		p, small := m.Path(peers[i]), Probe{To: peers[i], ID: pairID | m.round, Paired: true}
		p.Small.Sent, p.Full.Sent = p.Small.Sent|1, p.Full.Sent|1
		m.probes = append(m.probes, small, Probe{To: small.To, ID: small.ID, Paired: true, Full: true})
	}
}

// Responded takes the response to a probe, and reports whether that answers the round's own probe in time.
func (m *Monitor) Responded(now clock.Instant, from totem.NodeID, id uint8, full bool) bool {
	p, sent := m.Path(from), m.sentAt[id%roundIDs]
	switch slot := p.slot(sent); {
	case id&pairID == 0:
		return sent != 0 && p.sentAt[0] != 0 && p.Responded(now, sent, Latest(m.Timeout))
	case full:
		p.Full.Arrived |= p.Full.Sent & slot
	default:
		p.Small.Arrived |= p.Small.Sent & slot
	}
	return false
}

// Widen returns the ID of the latest round whose own, modulo n, is short.
func (m *Monitor) Widen(short, n uint8) uint8 { return (m.round - (m.round-short)%n) % roundIDs }
