package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// These retransmissions follow the measured rotation time. A needless one costs only a datagram, because it does not make the
// transport suspect its links. They are off beside a C node, which counts a duplicate token as an idle rotation.

// defaultMissCount is upstream's miss_count_const.
const defaultMissCount = 5

// fastInterval returns the wait for the next fast retransmission of the token, or 0 once the regular ones take over.
// Those of a slow ring are too far apart for that: they can miss the time for which a flapping link works.
// cautious is set if a needless one costs more than a datagram.
func (f *flowState) fastInterval(first, cautious bool) time.Duration {
	if f.fast = min(2*f.fast, tuning.QueueDelay); first {
		rotation := f.window.rotation.Min // the mean includes the time lost to retransmissions
		if f.loaded || cautious {
			rotation = max(rotation, f.window.rotation.Smoothed)
		}
		if cautious {
			rotation *= 2
		}
		f.fast = rotation + rotation/2 + tuning.Jitter
	}
	if f.fast >= f.tokenOverdue(Operational) {
		return 0
	}
	return f.fast
}

func (m *Machine) startFastRetransmit(first bool) {
	m.timers.stop(timerFast)
	// When a node first expects a hold, others may not yet. They would not cancel it if the token were lost now.
	if !m.flow.tokenGoesFirst(m.members.state, m.members.memb) || m.order.seqUnchanged > m.cfg.SeqnoUnchangedConst ||
		m.short.announced() && m.order.expectsHold() {
		return
	}
	if wait := m.flow.fastInterval(first, m.short.announced()); wait > 0 {
		m.start(timerFast, wait)
	}
}

func (m *Machine) fastRetransmit() {
	m.sendToken()
	// The representative answers each request with a token, so in a stall those of all members would flood its link.
	if m.timers.running(timerCancel) && !m.detector.Probing() && !m.members.isRep(m.id) {
		m.cancelAtRepresentative()
	}
	m.superviseRest()
	m.startFastRetransmit(false)
}

// missVisits is the number of visits at which a message must be missing before it is requested, since the token may have
// overtaken it. One that a majority has confirmed is certainly lost.
func (f *flowState) missVisits(c *Config, tokenFirst, confirmed bool) uint32 {
	visits, rotation := uint32(c.MissCountConst), f.window.rotation.Min
	switch {
	case !tokenFirst:
		return visits
	case visits == defaultMissCount && confirmed:
		return 1
	case visits == defaultMissCount && !f.loaded && rotation > 0:
		return min(visits, 2+uint32(tuning.Jitter/rotation))
	}
	return max(visits, missing)
}
