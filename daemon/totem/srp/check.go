package srp

import "fmt"

// An assertion takes whether an invariant holds, and the description of its violation.
type assertion = func(ok bool, what string)

// invariants calls assert for the invariants of each mechanism.
func (m *Machine) invariants(assert assertion) {
	if !m.started {
		return
	}
	m.members.check(m.id, assert)
	m.order.check(m.members.state == Operational, assert)
	m.recovery.check(m.members.state, assert)
	m.flow.check(m.id, m.members.newMemb, assert)
	m.short.check(&m.members, assert)
	m.detector.Check(m.lastRing(), assert)
	assert(len(m.outputs) == 0 || len(m.control) < 1<<24, "too many control frames are queued")
}

// assert panics if an invariant does not hold. It runs after each input if Config.Check is set.
func (m *Machine) assert(ok bool, what string) {
	if ok {
		return
	}
	panic(fmt.Sprintf("srp: %s: node %d ring %v state %v aru %v high %v delivered %v released %v old %v %v-%v outputs %d",
		what, m.id, m.members.ring, m.members.state, m.order.aru, m.order.high, m.order.delivered, m.order.lastReleased,
		m.recovery.oldRing, m.recovery.oldARU, m.recovery.oldHigh, len(m.outputs)))
}
