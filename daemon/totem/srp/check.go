package srp

import (
	"fmt"
)

// check panics if an invariant of the machine does not hold. It runs after each input if Config.Check is set.
func (m *Machine) check() { m.invariants(m.assert) }

// invariants calls assert for each invariant, with the description of its violation.
func (m *Machine) invariants(assert func(ok bool, what string)) {
	assert(!m.high.LT(m.aru), "aru is beyond the highest message")
	if m.state == Operational && m.started {
		assert(m.delivered == m.aru, "the last delivered message is not the last one received in order")
		assert(!m.aru.LT(m.lastReleased), "released more than was received")
		assert(m.regular.head == m.lastReleased.Next(), "the head of the queue is not behind the last released message")
		assert(m.memb.has(m.id), "this node is not a member of its ring")
		assert(!m.oldSaved, "the old ring is still saved")
	}
	assert(m.state != Recovery || m.oldSaved, "no old ring in recovery")
	assert(m.state != Gather || m.proc.has(m.id), "this node is missing from its own proc set")
	assert(len(m.outputs) == 0 || len(m.control) < 1<<24, "too many control frames are queued")
	m.checkQueue(m.regular, assert)
	m.checkQueue(m.recovery, assert)
}

// checkQueue looks at the count and, for some numbers, at the gaps: reading all slots each time would take too long.
func (m *Machine) checkQueue(q *sortQueue, assert func(ok bool, what string)) {
	assert(q.count >= 0 && q.count <= queueSize, "queue count")
	if m.state == Operational && q == m.regular {
		for s, n := m.lastReleased, 0; s != m.aru && n < 64; n++ {
			s = s.Next()
			assert(q.get(s) != nil, "a message up to aru is missing")
		}
		assert(q.get(m.aru.Next()) == nil || m.aru == m.high, "aru could advance")
	}
}

func (m *Machine) assert(ok bool, what string) {
	if ok {
		return
	}
	panic(fmt.Sprintf("srp: %s: node %d ring %v state %v aru %v high %v delivered %v released %v old %v %v-%v outputs %d",
		what, m.id, m.ring, m.state, m.aru, m.high, m.delivered, m.lastReleased, m.oldRing, m.oldARU, m.oldHigh, len(m.outputs)))
}
