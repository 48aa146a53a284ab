package srp

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// An evicted node can go straight from its old ring into the merged one, and then never has a ring without quorum. This file
// collects the evidence from which the quorum service concludes that it had lost quorum nevertheless.

// restarted reports whether a ring looks like the first one of a node's new daemon. Ring numbers advance in steps of four,
// a start adds one, and a crash of this implementation skips a reservation.
func restarted(id totem.NodeID, ring, last totem.RingID) bool {
	const reservation = 1 << 10 // see driver.ReservingStore
	step := ring.Seq - last.Seq
	return ring.Rep == id && (step%ringStep != 0 || step > reservation)
}

// running takes the time of an input, and the last pause.
func (f *forecast) running(c *Config, now clock.Instant, pause pathmon.Pause) {
	if gap := pause.Since(f.resumedAt); gap >= c.Token {
		f.lastRun = pause.From.Sub(f.resumedAt)
		f.paused, f.pauses, f.resumedAt = f.paused || gap >= c.Consensus, f.pauses+1, now
	} else if now.Sub(f.resumedAt) >= tuning.BriefRun {
		f.pauses = 0
	}
}

// visited takes the time since the last token. One that has waited for the end of a pause proves nothing.
func (f *forecast) visited(c *Config, now clock.Instant, rotation time.Duration) {
	if rotation < c.Token {
		f.rotatedAt, f.pauses, f.accused = now, 0, false
	}
}

// probed takes whether a probe says that other nodes wait for this one, and can continue without it. A quorum device can let any
// running node do so, without the majority that it takes to find this one poor.
func (f *forecast) probed(c *Config, h *wire.Health) {
	if h.Stall > 0 && h.Ring.Rep == 0 {
		f.accused = slices.Contains(h.Poor, c.NodeID) || c.QuorumDevice && (f.accused || !h.Flags.Has(wire.HealthReply))
	}
}

// overdue reports whether repeated pauses have outlasted the timeouts of the other nodes. This node's own expire much later,
// because each starts only when it resumes. Without an accusation, the others may have paused too, or may need this node's votes.
func (f *forecast) overdue(c *Config, now clock.Instant) bool {
	return f.pauses > 1 && f.accused && now.Sub(f.rotatedAt) >= c.Token+c.Consensus
}

// noteOrigins takes the last rings of the members from a complete commit token. They are kept until a ring is installed,
// because after a failed recovery the next token may name only the ring that was attempted.
func (f *forecast) noteOrigins(c wire.CommitToken, last totem.RingID) {
	for i, e := range c.Members {
		if e.Ring == last || later(last.Seq, e.Ring.Seq) || slices.Contains(f.tried, e.Ring) {
			continue
		}
		if f.origins == nil {
			f.origins = map[totem.NodeID]totem.RingID{}
		}
		if len(f.origins) < totem.MaxNodes {
			f.origins[c.Addrs[i]] = e.Ring
		}
	}
}

// absence sums up the evidence as the new ring is installed. A later ring of an outsider or of a restarted daemon is no sign of
// an eviction, unless this node was paused and so could miss any number of rings.
func (f *forecast) absence(c *Config, s *membership, last totem.RingID, leftovers bool) totem.Absence {
	if !c.uses(ruleForecast) {
		return totem.Absence{}
	}
	a := totem.Absence{Paused: f.paused, Leftovers: leftovers, Evicted: f.company || f.paused && len(f.elsewhere)+len(f.without) > 0}
	var rings []totem.RingID
	for _, id := range s.newMemb {
		ring, moved := f.origins[id]
		if moved {
			i := slices.Index(rings, ring)
			if i < 0 {
				i, rings, a.Rings = len(rings), append(rings, ring), append(a.Rings, nil)
			}
			a.Rings[i] = append(a.Rings[i], id)
		}
		continued := (s.memb.has(id) || s.memb.has(ring.Rep)) && !restarted(ring.Rep, ring, last)
		if moved && later(ring.Seq, last.Seq) && (continued || f.paused) {
			a.Evicted = true
		} else {
			a.Stayed = append(a.Stayed, id)
		}
	}
	return a
}

// withdrawIfOverdue forms a ring alone if the other members can continue without this node. Pacemaker needs a ring to record the
// loss of quorum, and a quorum device needs one to decide.
func (m *Machine) withdrawIfOverdue() {
	if !m.forecast.overdue(&m.cfg, m.now) || m.cfg.Quorum == nil {
		return
	}
	// The accusation is from before the pause. Half of the expected run is left for a reply that retracts it.
	if at := m.forecast.resumedAt.Add(m.forecast.lastRun / 2); m.now < at {
		m.timers.advance(timerPause, at)
		return
	}
	var others nodeSet
	others.setMinus(m.members.memb, nodeSet{m.id})
	if (m.cfg.QuorumDevice && len(others) > 0 || m.cfg.Quorum.Majority(others)) && m.withdraw() {
		m.log.Noticef("Repeated pauses have kept this node out of the ring for more than %d ms, forming a ring alone.",
			(m.cfg.Token + m.cfg.Consensus).Milliseconds())
	}
}
