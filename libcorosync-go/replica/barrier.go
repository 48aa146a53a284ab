package replica

import (
	"math"
	"slices"
)

// barrier makes reads linearizable without a write to any disk.
//
// The member sends a message that is no part of the history. Each change that this ring has acknowledged precedes it in the
// total order, and so do the confirmations that have committed it. Once the message is safe, all nodes were still in the ring
// after the read began, so no later ring had acknowledged any change.
type barrier struct {
	// sent are the reads that share the message in flight. Those that begin later need the next one.
	sent, next []func()
	number     uint64
	// The message counts only in the round and the ring in which it was sent.
	nonce, ring uint64

	delivered    bool
	place, index uint64 // of the message, and of the last event before it
}

// Read calls read once the state has all changes that any member has applied before this call. It waits while the
// service does not serve. read must not change the state.
func (m *Machine) Read(read func()) {
	m.reads.next = append(m.reads.next, read)
	m.proceed()
}

// serveReads is called while this member serves, after it has applied what it can.
func (m *Machine) serveReads() {
	b := &m.reads
	switch {
	case b.sent == nil:
	case b.nonce != m.nonce || b.ring != m.ring:
		b.sent, b.next = nil, slices.Concat(b.sent, b.next)
	case m.barrierPassed():
		for _, read := range b.sent {
			read()
		}
		b.sent = nil
	}
	if b.sent != nil || b.next == nil {
		return
	}
	*b = barrier{sent: b.next, number: b.number + 1, nonce: m.nonce, ring: m.ring}
	if m.unsafe { // the daemon reports no safe messages, so the commit of an event without effect is the evidence
		m.under++
		m.host.Send(message(kindGone, math.MaxUint64))
	}
	m.host.Send(message(kindBarrier, b.number))
}

func (m *Machine) barrierPassed() bool {
	b := &m.reads
	_, committed := m.committed()
	evident := !m.unsafe || len(m.held) == 0 || m.held[0].index > b.index
	return b.delivered && b.place <= m.safe && committed && m.old == 0 && evident
}

func (m *Machine) deliverBarrier(from Member, place, number uint64) {
	if b := &m.reads; from == m.self && number == b.number {
		b.delivered, b.place, b.index = true, place, m.count
	}
}
