package replica

import "slices"

// Departure says what would become of the state if a retiring member exited now.
type Departure uint8

// The answers of [Machine.Departure].
const (
	// Undecided: the members are in a round, or do not know yet that this one retires.
	Undecided Departure = iota
	// Transferring: the members that stay are still receiving the state.
	Transferring
	// LastCopy: no member stays.
	LastCopy
	// Dispensable: a member that stays has the state, or this one lacks it.
	Dispensable
)

// Retire announces that this member is about to exit. Of members that retire at the same time, the last one stays
// until a third has the state.
func (m *Machine) Retire() { m.host.Send(message(kindRetire, m.nonce)) }

// Resign is Retire for a member that will not be restarted. Its node stops being a voter while it stays in the ring.
func (m *Machine) Resign() { m.host.Send(message(kindRetire, m.nonce, 1)) }

// Departure tells whether a member that has called Retire may exit.
func (m *Machine) Departure() Departure {
	stays := func(o Member) bool { return !m.retiring[o] }
	switch {
	case m.phase == Outside || m.decided() && m.needs:
		return Dispensable
	case !m.retiring[m.self] || !m.decided():
		return Undecided
	case !slices.ContainsFunc(m.members, stays):
		return LastCopy
	case m.phase == Moving || len(m.holders(true)) == 0: // under protocol 1, all members are Moving
		return Transferring
	}
	return Dispensable
}

// Expected are the nodes of the ring that have run this service, but have no member now. One may be about to start.
func (m *Machine) Expected() []uint32 {
	if m.plan == nil {
		return nil
	}
	return slices.DeleteFunc(union(m.plan.missing, without(m.plan.record.Holders, m.plan.election.present)), func(n uint32) bool {
		return !slices.Contains(m.ringNodes, n)
	})
}
