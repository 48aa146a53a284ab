package replica

import "slices"

// maxBatch is the size at which queued messages stop waiting for each other.
const maxBatch = 128 << 10

// sender orders the messages that have a place in the history.
//
// In a session with confirmations, each delivery can cost every member a disk flush and a message. A member therefore
// queues its messages until its earlier ones are committed, and then sends them as one batch. A member of protocol 1 would
// ignore a batch, so it counts only in the session that it was sent in. If that has ended, the sender requeues it.
type sender struct {
	queued      [][]byte
	queuedBytes int
	batch       [][]byte // sent as one message that has not been delivered; nothing may overtake it
}

func (s *sender) enqueue(messages ...[]byte) {
	for _, msg := range messages {
		s.queued, s.queuedBytes = append(s.queued, msg), s.queuedBytes+len(msg)
	}
}

func (s *sender) dequeue() (messages [][]byte) {
	messages, s.queued, s.queuedBytes = s.queued, nil, 0
	return messages
}

// send sends a message that has a place in the history.
func (m *Machine) send(msg []byte) {
	m.under++
	m.enqueue(msg)
	m.flush()
}

// flush sends the queued messages, unless they should wait for earlier ones.
func (m *Machine) flush() {
	if len(m.queued) == 0 || m.batch != nil {
		return
	}
	batching := m.confirmed != nil && m.queuedBytes < maxBatch
	if batching {
		if index, _ := m.committed(); m.under > len(m.queued) || m.ownIndex > index {
			return
		}
	}
	if !batching || len(m.queued) == 1 {
		for _, msg := range m.dequeue() {
			m.host.Send(msg)
		}
		return
	}
	all := slices.Grow(message(kindBatch, m.nonce), m.queuedBytes+8*len(m.queued))
	m.batch = m.dequeue()
	for _, msg := range m.batch {
		all = appendBytes(all, msg)
	}
	m.host.Send(all)
}

// deliverBatch adds the events of a batch to the history, if its session still runs.
func (m *Machine) deliverBatch(from Member, place uint64, current bool, in *reader) {
	if from == m.self {
		if current {
			m.under -= len(m.batch)
		} else {
			m.enqueue(slices.Concat(m.batch, m.dequeue())...)
		}
		m.batch = nil
	}
	for current && len(in.b) > 0 && !in.bad {
		msg := in.bytes()
		in.bad = len(msg) == 0 || !m.deliverEvent(kind(msg[0]), from, place, &reader{b: msg[1:]})
	}
}

// deliverEvent adds an event to the history. It returns false if the message is malformed.
func (m *Machine) deliverEvent(k kind, from Member, place uint64, in *reader) bool {
	e := entry{kind: k, by: from, client: Client{from.Node, in.u64()}, place: place}
	if k == kindChange {
		e.number, e.change = in.u64(), in.bytes()
	}
	if in.bad || !k.isEvent() {
		return false
	}
	if m.hold(e); from == m.self {
		m.ownIndex = m.count
	}
	return true
}
