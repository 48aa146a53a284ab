package srp

import (
	"math/bits"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// A request on the token takes several rotations. So a lightly loaded ring also repairs loss directly: a node asks one member
// after the other for the messages that it lacks. Under load, loss signals congestion, and only the token's requests apply.

// repairs is the state of this node's direct requests.
type repairs struct {
	// upTo is the highest number that was known a wait ago. Later messages may still be on their way.
	upTo seq.Num
	// stuck counts the rounds of requests since aru has last advanced.
	aru   seq.Num
	stuck int
	turn  int           // chooses the member to ask
	until clock.Instant // the network counts as lossy
}

func (r *repairs) watch(upTo seq.Num) { r.upTo = upTo }

// round takes a round of requests. It returns the member to ask, and how many round trips to wait.
func (r *repairs) round(now clock.Instant, self totem.NodeID, members nodeSet, aru seq.Num) (to totem.NodeID, trips int) {
	if r.stuck++; aru != r.aru {
		r.aru, r.stuck = aru, 0
	}
	for to = self; to == self; r.turn++ {
		to = members[(int(self)+r.turn)%len(members)]
	}
	r.until = now.Add(tuning.LossMemory)
	const mostDoublings = 10
	return to, 1 << min(r.stuck/tuning.Streak, mostDoublings)
}

// repairsDirectly reports whether direct requests are in use. A raised miss_count_const says that the network delays messages.
func (m *Machine) repairsDirectly() bool {
	return m.short != nil && m.flow.tokenGoesFirst(m.members.state, m.members.memb) && !m.flow.loaded && m.flow.unloadedRotation() > 0 &&
		m.cfg.MissCountConst <= defaultMissCount
}

// hop is the mean time from one member to the next.
func (m *Machine) hop() time.Duration {
	return m.flow.unloadedRotation() / time.Duration(len(m.members.memb))
}

// overtaken is how long after a later one a message may still arrive. Numbers from a sequencer are used after up to a round trip.
func (m *Machine) overtaken() time.Duration {
	if m.Sequenced() {
		return m.flow.unloadedRotation()
	}
	return m.hop() / 2
}

// watchGaps ends an input.
func (m *Machine) watchGaps() {
	if known := seq.Max(m.order.high, m.order.lastSeq); !m.order.aru.LT(known) {
		m.timers.stop(timerRepair)
	} else if !m.timers.running(timerRepair) && m.repairsDirectly() {
		m.short.repairs.watch(known)
		m.start(timerRepair, m.overtaken()+tuning.Jitter)
	}
}

// requestRepairs asks for the first messages that have been missing for a while.
func (m *Machine) requestRepairs() {
	if !m.repairsDirectly() || !m.order.aru.LT(m.short.repairs.upTo) {
		return
	}
	wait := m.flow.tokenOverdue(m.members.state)
	if !m.cfg.congestion().Paced() && !m.detector.Queueing() {
		to, trips := m.short.repairs.round(m.now, m.id, m.members.memb, m.order.aru)
		m.requestMissing(to)
		wait = time.Duration(trips) * (max(3*m.hop(), m.overtaken()) + tuning.Jitter)
	}
	m.short.repairs.watch(seq.Max(m.order.high, m.order.lastSeq))
	m.start(timerRepair, wait)
}

func (m *Machine) requestMissing(to totem.NodeID) {
	left := tuning.RepairBatch
	for s := m.order.aru.Next(); left > 0 && s.LTE(m.short.repairs.upTo) && m.order.inRange(Operational, s); s = s.Next() {
		if m.order.lacksRegular(s) {
			r := wire.Repair{Ring: m.members.ring, Seq: s, Slices: m.slices.missing(frameID{m.members.ring, s})}
			m.send(to, r.Append(m.control.extension(m.id)))
			m.stats.RetransRequest++
			left--
		}
	}
}

// receiveRepair reports whether a trailer is a direct request, and answers it with no more than a burst that needs no pacing.
func (m *Machine) receiveRepair(from totem.NodeID, trailer []byte, foreign bool) bool {
	var r wire.Repair
	if !m.cfg.Shortcuts || !r.Parse(trailer, foreign) {
		return false
	}
	if m.short == nil || r.Ring != m.members.ring || !m.members.isFellow(m.id, from) || m.cfg.congestion().Paced() {
		return true
	}
	it := m.order.message(Operational, r.Seq)
	if it == nil {
		return true
	}
	m.stats.McastRetx++
	if len(it.frame) <= usualFrame || !m.cfg.usesSlices() {
		m.emit(Output{Kind: Unicast, To: from, Frame: it.frame})
		return true
	}
	wanted := r.Slices & wire.SlicesOf(len(it.frame))
	for bits.OnesCount64(uint64(wanted)) > max(tuning.LeastBurst/wire.SliceSize, 1) {
		wanted &^= 1 << (bits.Len64(uint64(wanted)) - 1)
	}
	for slice := range m.slicesOf(r.Seq, it, wanted) {
		m.send(from, slice.Append(m.control.extension(m.id)))
	}
	return true
}

// noteRequests takes a token as it leaves. A large ring under load may lose it several times per rotation. Without a copy, the waits
// for its retransmission would raise the mean rotation time from which they are derived, until the token timeout expires.
func (m *Machine) noteRequests(t *wire.Token) {
	if len(t.RTR) > 0 && len(m.members.memb) >= tuning.LargeRing && m.flow.tokenGoesFirst(m.members.state, m.members.memb) &&
		!m.detector.Queueing() {
		m.short.repairs.until = m.now.Add(tuning.LossMemory)
	}
}

// copyTokenSoon sends the token twice on a lossy network. The loss of one is otherwise noticed only after a rotation.
func (m *Machine) copyTokenSoon() {
	if m.short != nil && m.now < m.short.repairs.until {
		m.start(timerCopy, tuning.Jitter)
	}
}
