package replica

import (
	"errors"
	"io"
	"maps"
	"slices"
)

// The first number of a log record.
const (
	recordEvent       = 1 + iota // an entry
	recordMark                   // a mark, and the ID of a session to add to the lineage or 0
	recordEstablished            // ID of a session, and whether earlier changes are applied in it
)

var errRecord = errors.New("a record of the log is malformed")

// mark says how recent the history is; see report.
type mark struct {
	holds, ring uint64
	legacy      bool
	vouched     []uint64
}

// journal tracks what has been given to the Log.
type journal struct {
	logged, stored uint64   // records
	barrier        uint64   // the record that must be on disk before this member accepts or confirms
	unstored       []uint64 // for each record after stored, the index of the last event up to it
	storedIndex    uint64
	told           uint64 // one more than the index in the last confirmation
	marked         mark
	loggedSession  uint64 // ID in the last recordEstablished
	replaying      uint64 // ID of the session that Replay is in
}

func (k mark) append(b []byte) []byte {
	return appendList(appendNumbers(b, k.holds, k.ring, uint64(flagIf(k.legacy, 1))), k.vouched)
}

func readMark(in *reader) mark {
	return mark{holds: in.u64(), ring: in.u64(), legacy: in.u64() != 0, vouched: readList[uint64](in)}
}

func (e *entry) append(b []byte) []byte {
	head := uint64(e.kind) | uint64(flagIf(e.direct, 1))<<8 | uint64(e.protocol)<<16
	by := uint64(e.by.Node)<<32 | uint64(e.by.Process)
	return appendBytes(appendNumbers(b, head, by, uint64(e.client.Node), e.client.Number, e.number), e.change)
}

func readEntry(in *reader) entry {
	head, by := in.u64(), in.u64()
	e := entry{
		kind: kind(head), direct: head>>8&1 != 0, protocol: int(head >> 16 & 0xff), by: Member{uint32(by >> 32), uint32(by)},
		client: Client{uint32(in.u64()), in.u64()}, number: in.u64(), change: in.bytes(),
	}
	// A snapshot stores one node for a client and its member.
	allClients := e.kind == kindGone && e.client == Client{}
	in.bad = in.bad || !e.kind.isEvent() || e.client.Node != e.by.Node && !allClients
	return e
}

func (m *Machine) log(record []byte) {
	m.options.Log.Append(record)
	m.logged++
	m.unstored = append(m.unstored, m.count)
}

func (m *Machine) logEvent(e *entry) {
	const head = 7 * 8
	if m.options.Log != nil {
		m.log(e.append(appendNumbers(make([]byte, 0, head+len(e.change)), recordEvent)))
	}
}

func (m *Machine) logMark(k mark, session uint64) {
	if m.marked = k; m.options.Log != nil {
		m.log(appendNumbers(k.append(appendNumbers(nil, recordMark)), session))
	}
}

func (m *Machine) logEstablished() {
	if m.loggedSession = m.plan.session.ID; m.options.Log != nil {
		carried := slices.ContainsFunc(m.held, func(e entry) bool { return e.kind == kindChange })
		m.log(appendNumbers(nil, recordEstablished, m.loggedSession, uint64(flagIf(carried, 1))))
	}
}

// resetLog replaces the history on disk by one that has been received.
func (m *Machine) resetLog(k mark) {
	if m.marked = k; m.options.Log == nil {
		return
	}
	image, err := m.Image()
	if err != nil {
		m.failure = err
		return
	}
	m.options.Log.Reset(image)
	m.logged++
	m.barrier, m.unstored = m.logged, append(m.unstored, m.count)
}

// Recency orders the logs of one node: the later one has the higher ring, or else the higher session.
func (m *Machine) Recency() (ring, session uint64) { return m.marked.ring, m.marked.holds }

// Stored says that the first n calls of the [Log] have completed.
func (m *Machine) Stored(n uint64) {
	if n <= m.stored {
		return
	}
	m.storedIndex = m.unstored[n-m.stored-1]
	m.unstored, m.stored = m.unstored[n-m.stored:], n
	m.accept()
	m.confirm()
}

// confirm tells the others which events this member has, if the session needs that.
func (m *Machine) confirm() {
	if m.options.Log == nil {
		m.storedIndex = m.count
	}
	if m.confirmed == nil || m.needs || m.stored < m.barrier || m.told > m.storedIndex {
		return
	}
	m.told = m.storedIndex + 1
	m.host.Send(message(kindConfirm, m.nonce, m.storedIndex))
}

// Restore loads an image from the [Log], before the first View. Calls of Replay follow, and then Recovered.
func (m *Machine) Restore(image io.Reader) error {
	h, err := readImage(image)
	if err == nil {
		err = m.install(h, image)
	}
	if err != nil {
		return err
	}
	m.marked, m.replaying = h.mark, h.session
	m.apply(m.old)
	return nil
}

// Replay applies a record from the [Log]. The machine keeps the slice.
func (m *Machine) Replay(record []byte) error {
	in := reader{b: record}
	switch in.u64() {
	case recordEvent:
		if e := readEntry(&in); !in.bad {
			m.held, m.bytes = append(m.held, e), m.bytes+len(e.change)
			m.apply(1)
		}
	case recordMark:
		m.marked = readMark(&in)
		if id := in.u64(); id != 0 {
			m.descend(id)
		}
	case recordEstablished:
		if m.replaying = in.u64(); in.u64() != 0 {
			m.tip = m.replaying
		}
	default:
		return errRecord
	}
	if in.bad || len(in.b) > 0 {
		return errRecord
	}
	return nil
}

// Recovered ends the recovery. The clients in the recovered state count as gone.
func (m *Machine) Recovered() {
	m.epoch = m.marked.ring
	m.recovered, m.served, m.loggedSession, m.replaying = true, false, m.replaying, 0
	for _, by := range slices.Compact(slices.SortedFunc(maps.Values(m.clients), Member.compare)) {
		m.hold(entry{kind: kindGone, by: by})
	}
}
