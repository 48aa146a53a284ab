package replica

import (
	"bytes"
	"errors"
	"io"
	"slices"
)

const (
	// defaultCatchUp is Limits.CatchUp. A large durable state raises it to 1/stateShare of its size, up to maxGrowth times.
	defaultCatchUp        = 16 << 20
	stateShare, maxGrowth = 6, 4
	// While all nodes are present, a state in memory keeps 1/inFlightShare of it: what may be in flight when one leaves.
	inFlightShare = 16
	// eventCost is about the memory that a kept event takes besides its change.
	eventCost = 160
)

var errSuffix = errors.New("the received changes do not continue this copy")

// Rejoiner is a [State] that must know when its member has caught up after [Host.Lost]. Lost is followed either by Load, or
// by the events that the member has missed and then by Rejoined.
type Rejoiner interface{ Rejoined() }

// recent has the last applied events, for members that have missed them.
type recent struct {
	events       []step
	bytes, limit int
}

// step is an event and the end of the history before it.
type step struct {
	entry
	before   Stamp
	previous label
}

// add is called before the state gets the event, because the state may change its bytes.
func (r *recent) add(e *entry, before Stamp, previous label) {
	cost := eventCost + len(e.change)
	if r.shrink(r.limit - cost); cost <= r.limit {
		s := step{*e, before, previous}
		s.change = bytes.Clone(e.change)
		r.events, r.bytes = append(r.events, s), r.bytes+cost
	}
}

func (r *recent) shrink(limit int) {
	for len(r.events) > 0 && r.bytes > limit {
		r.bytes -= eventCost + len(r.events[0].change)
		r.events[0], r.events = step{}, r.events[1:]
	}
}

// limitRecent keeps as many events as another node may come to need.
func (m protocol3) limitRecent() {
	p, limit := m.plan, m.options.Limits.CatchUp
	absent := len(without(p.record.Holders, union(p.election.present, p.session.Idle))) > 0
	switch log, sized := m.options.Log.(interface{ Size() int }); {
	case len(m.configured) == 1 && len(m.members) == 1:
		limit = 0
	case sized && (absent || len(m.receivers) > 0):
		limit = min(max(limit, log.Size()/stateShare), maxGrowth*limit)
	case m.options.Log == nil && !absent:
		limit /= inFlightShare
	}
	m.recent.limit = limit
	m.recent.shrink(limit)
}

// steps returns the events that lead to the beginning of the session, and a last step with the stamp there.
func (m protocol3) steps() []step {
	steps, s, l := slices.Clip(m.recent.events), m.applied, m.lastApplied
	for i := range m.old {
		steps, s, l = append(steps, step{m.held[i], s, l}), s.add(&m.held[i]), m.held[i].label()
	}
	if s != m.stamp { // an earlier release has sent them, without the stamp of its state
		steps = nil
	}
	return append(steps, step{before: m.stamp, previous: l})
}

// resumeAt returns the first step that a receiver lacks, or -1 if it needs an image. Equal stamps prove that what it keeps is
// a prefix of this history.
func (m protocol3) resumeAt(steps []step, r *report) int {
	find := func(s Stamp, last label) int {
		if i := s.Events - steps[0].before.Events; i < uint64(len(steps)) && steps[i].before == s && steps[i].previous.matches(last) {
			return int(i)
		}
		return -1
	}
	// A snapshot is usually smaller than all events, or than those of an ephemeral state. A replacement must be able to refuse it.
	replacing := slices.ContainsFunc(m.members, func(o Member) bool { return o.Node == r.member.Node && o != r.member })
	if r.is(flagForeign) || r.stamp != m.stamp && (r.copy.placed.Events == 0 || m.options.Ephemeral || replacing) ||
		m.plan.renumber && r.applied != m.applied {
		return -1
	}
	return max(find(r.copy.placed, r.copy.last), find(r.applied, r.lastApplied))
}

// suffix encodes the receivers, the position from which each continues, and the header of an image without a snapshot.
func (m protocol3) suffix() (stream io.Reader, others bool) {
	steps := m.steps()
	first := len(steps)
	var members, positions []uint64
	for _, member := range m.receivers {
		if i := m.resumeAt(steps, m.reports[member]); i >= 0 {
			first, members, positions = min(first, i), append(members, member.number()), append(positions, steps[i].before.Events)
		}
	}
	if len(members) == 0 {
		return nil, true
	}
	h := m.header(m.old)
	h.held, h.placement.applied = make([]entry, 0, len(steps)-first), steps[first].before
	for _, s := range steps[first : len(steps)-1] {
		h.held = append(h.held, s.entry)
	}
	return io.MultiReader(bytes.NewReader(appendList(appendList(nil, members), positions)), bytes.NewReader(h.encode())),
		len(members) < len(m.receivers)
}

// receiveSuffix continues this member's copy, if the stream is meant for it.
func (m protocol3) receiveSuffix(stream io.Reader) error {
	b, _ := io.ReadAll(stream) // from memory
	in := reader{b: b}
	members, positions := readList[uint64](&in), readList[uint64](&in)
	i := slices.Index(members, m.self.number())
	if i < 0 || len(members) != len(positions) {
		return nil
	}
	h, err := readImage(bytes.NewReader(in.b))
	if err != nil {
		return err
	}
	keep, missing := positions[i]-(m.stamp.Events-uint64(m.old)), h.stamp.Events-positions[i]
	if h.placement == nil || keep > uint64(m.placed) || missing > uint64(len(h.held)) {
		return errSuffix
	}
	return m.extend(&h, int(keep), h.held[len(h.held)-int(missing):])
}

// extend replaces the held events from before the session, after the first keep, by those of the primary.
func (m protocol3) extend(h *image, keep int, events []entry) error {
	s, common := m.stampAt(keep), keep
	for i := range events {
		next := s.add(&events[i])
		if common == keep+i && common < m.placed && s.add(&m.held[common]) == next {
			common++
		}
		s = next
	}
	if s != h.stamp {
		return errSuffix
	}
	m.keepUnapplied(h, common, true)
	lost := m.stamp != h.stamp && m.reliedOn()
	m.detached = m.detached || keep < m.placed && m.options.Log != nil // a log cannot be truncated
	m.held = slices.Concat(m.held[:keep], events, m.held[m.old:])
	m.old, m.stamp, m.bytes = keep+len(events), s, 0
	for i := range m.held {
		m.bytes += len(m.held[i].change)
	}
	for m.placed = keep; m.placed < m.old; {
		m.logPlaced()
	}
	m.adoptLineage(h)
	if lost {
		m.served, m.rejoining = false, true
		m.host.Lost()
	}
	if m.old == 0 {
		m.rejoined()
	}
	m.caughtUp()
	return m.failure
}

func (m *Machine) rejoined() {
	if s, ok := m.state.(Rejoiner); ok && m.rejoining {
		s.Rejoined()
	}
	m.rejoining = false
}

// adoptLineage describes this copy as the primary's, once it has the same events.
func (m protocol3) adoptLineage(h *image) {
	m.identity, m.cuts, m.lastPlaced = h.placement.identity, h.placement.cuts, h.placement.lastPlaced
	m.logPlacement(false)
	m.descendFrom(h.lineage) // for release 1bd4f04, which reads no notes
	m.lineage, m.loggedSession = h.lineage, h.session
	if m.tip != 0 && !h.contains(m.tip, m.tipAt) { // the stamps have proved more than the lineage says
		m.tip = h.session
	}
	m.logPlacement(true)
	m.logEstablished(false)
}
