package replica

import (
	"errors"
	"io"
)

// The first number of a log record.
const (
	recordEvent       = 1 + iota // an entry
	recordMark                   // a mark, and the ID of a session to add to the lineage or 0
	recordEstablished            // ID of a session, and whether earlier changes are applied in it
)

// defaultUnstored is Limits.Unstored.
const defaultUnstored = 128 << 20

var errRecord = errors.New("a record of the log is malformed")

// mark says how recent the history is; see report.
type mark struct {
	holds, ring uint64
	legacy      bool
	vouched     []uint64
}

// journal tracks what has been given to the Log.
type journal struct {
	logged, stored           uint64  // records
	barrier                  uint64  // the record that must be on disk before this member accepts or confirms
	lastImage                uint64  // the last call of Reset
	unstored                 []write // the records after stored
	loggedBytes, storedBytes uint64
	storedIndex              uint64
	told                     uint64 // one more than the index in the last confirmation
	marked                   mark
	loggedSession            uint64 // ID in the last recordEstablished
	replaying                uint64 // ID of the session that Replay is in

	recency mark       // the last one that the Log has been given
	next    *numbering // of the next event in the log, or nil
	// detached says that the log does not follow the history, and will be replaced by an image. That waits for the calls of
	// the Store that suspended counts.
	detached  bool
	suspended int
}

// write is a call of the Log, with the index of the last event and the bytes of all records up to it.
type write struct{ index, bytes uint64 }

func (k mark) append(b []byte) []byte {
	return appendList(appendNumbers(b, k.holds, k.ring, uint64(flagIf(k.legacy, 1))), k.vouched)
}

func readMark(in *reader) mark {
	return mark{holds: in.u64(), ring: in.u64(), legacy: in.u64() != 0, vouched: readList[uint64](in)}
}

func (e *entry) append(b []byte, unapplied uint64) []byte {
	head := uint64(e.kind) | uint64(flagIf(e.direct, 1))<<8 | uint64(e.protocol)<<16 | unapplied<<unappliedShift
	return appendBytes(appendNumbers(b, head, e.by.number(), uint64(e.client.Node), e.client.Number, e.number), e.change)
}

func readEntry(in *reader) (e entry, unapplied uint64) {
	head, by := in.u64(), in.u64()
	e = entry{
		kind: kind(head), direct: head>>8&1 != 0, protocol: int(head >> 16 & 0xff), by: Member{uint32(by >> 32), uint32(by)},
		client: Client{uint32(in.u64()), in.u64()}, number: in.u64(), change: in.bytes(),
	}
	// A snapshot stores one node for a client and its member.
	allClients := e.kind == kindGone && e.client == Client{}
	in.bad = in.bad || !e.kind.isEvent() || e.client.Node != e.by.Node && !allClients
	return e, head >> unappliedShift
}

func (m *Machine) log(record []byte) {
	if m.own.backlogged() {
		m.detached = true
	}
	if !m.detached {
		m.options.Log.Append(record)
		m.written(len(record))
	}
}

func (m *Machine) written(size int) {
	m.logged, m.loggedBytes, m.recency = m.logged+1, m.loggedBytes+uint64(size), m.marked
	unlogged := len(m.held) - max(m.own.loggedEvents(), m.old)
	m.unstored = append(m.unstored, write{m.count - uint64(unlogged), m.loggedBytes})
}

func (m *Machine) logEvent(e *entry, unapplied uint64) {
	const head = 7 * 8
	if m.options.Log != nil {
		m.log(e.append(appendNumbers(make([]byte, 0, head+len(e.change)), recordEvent), unapplied))
	}
}

func markRecord(k mark, session uint64) []byte {
	return appendNumbers(k.append(appendNumbers(nil, recordMark)), session)
}

func (m *Machine) logMark(k mark, session uint64) {
	if m.marked = k; m.options.Log != nil {
		m.log(markRecord(k, session))
	}
}

func (m *Machine) logEstablished(carried bool) {
	if m.loggedSession = m.plan.session.ID; m.options.Log != nil {
		m.log(appendNumbers(nil, recordEstablished, m.loggedSession, uint64(flagIf(carried, 1))))
	}
}

// resetLog replaces the history on disk by one that has been received.
func (m *Machine) resetLog(k mark) {
	m.marked, m.detached = k, m.options.Log != nil
	m.rewriteLog()
}

// rewriteLog gives a detached log an image. With a Store it waits for the previous one, so that images cannot pile up.
func (m *Machine) rewriteLog() {
	if !m.detached || m.suspended > 0 || m.failure != nil || m.own.imagePending() {
		return
	}
	image, err := m.Image()
	if err != nil {
		m.failure = err
		return
	}
	m.options.Log.Reset(image)
	m.written(0)
	m.barrier, m.lastImage, m.detached = m.logged, m.logged, false
	m.storedBytes = m.loggedBytes // the Log can drop the records that still wait
}

// RenewImage says that the [Log] has dropped its pending calls for lack of space, and can take an image now. The host calls it
// if the log is not [Machine.Compactable].
func (m *Machine) RenewImage() {
	m.lastImage = 0
	m.rewriteLog()
}

// Compactable reports whether the host may replace the log by [Machine.Image]. It may not while the log has a copy that must
// be saved first.
func (m *Machine) Compactable() bool { return !m.detached }

// Recency orders the logs of one node: the later one has the higher ring, or else the higher session.
func (m *Machine) Recency() (ring, session uint64) { return m.recency.ring, m.recency.holds }

// Stored says that the first n calls of the [Log] have completed, and that the disk responds.
func (m *Machine) Stored(n uint64) {
	if n <= m.stored {
		m.rewriteLog()
		return
	}
	last := m.unstored[n-m.stored-1]
	m.storedIndex, m.storedBytes = last.index, max(m.storedBytes, last.bytes)
	m.unstored, m.stored = m.unstored[n-m.stored:], n
	m.rewriteLog()
	m.own.recordRepair()
	m.accept()
	m.confirm()
}

// synced reports whether the disk has the history up to the beginning of the session.
func (m *Machine) synced() bool { return !m.detached && m.stored >= m.barrier }

// confirm tells the others which events this member has, if the session needs that.
func (m *Machine) confirm() {
	if m.options.Log == nil {
		m.storedIndex = m.count
	}
	if m.confirmed == nil || m.needs || !m.synced() || m.told > m.storedIndex {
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
	if h.placement == nil || m.own.withheld(uint64(m.old)) == 0 {
		m.apply(m.old)
	}
	return nil
}

// Replay applies a record from the [Log]. The machine keeps the slice.
func (m *Machine) Replay(record []byte) error {
	in := reader{b: record}
	switch in.u64() {
	case recordEvent:
		if e, unapplied := readEntry(&in); !in.bad {
			m.replayEvent(e, m.own.withheld(unapplied))
		}
	case recordMark:
		if !m.own.replayMark(readMark(&in)) {
			return errRecord
		}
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
	m.epoch, m.recency, m.next = m.marked.ring, m.marked, nil
	m.recovered, m.served, m.loggedSession, m.replaying = true, false, m.replaying, 0
	for _, by := range m.owners(m.held) {
		m.hold(entry{kind: kindGone, by: by})
	}
}
