package srp

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// A node without a ring still has the services' word of the last one. What it learns meanwhile is handed up as [Remaining], so
// that they need not wait for the next ring, which may take many attempts.
//
//  1. n1 and n2 do not hear each other. n3 and n4 hear everybody.
//  2. n2, n3 and n4 form a ring. n1 hears a message of n3 on it.
//  3. n3 has left the ring that n1 was in, and cannot come back to it. The same goes for n4.
//  4. n1 can still count on itself and n2. That is no majority.
//
// With three nodes n1 may hear a message of n3 only. Two things tell it where n2 is:
//
//   - The last JOIN of n3 named those that go on without n1. All of them had the same lists, or there would be no ring.
//   - If n2 were still with n1, it would soon send a JOIN.
//
// A node that was away for a while learns the same from the commit token of the next ring, which names the last ring of each
// member. Most often that ring is there within milliseconds, so that this counts only when it is not.

// forecast is what a node without a ring has learned about the members of its last one.
type forecast struct {
	lostSince clock.Instant  `handover:"lostSince"` // when OPERATIONAL was left
	tried     []totem.RingID `handover:"tried"`     // rings that this node has committed to since
	// elsewhere have installed otherRing, without this node. company says that one of them is not alone there.
	elsewhere nodeSet      `handover:"elsewhere"`
	otherRing totem.RingID `handover:"otherRing"`
	company   bool         `handover:"company"`
	// without is the proposal of a member that declared this node failed.
	without nodeSet `handover:"without"`
	// strayed have named another ring in a commit token.
	strayed nodeSet `handover:"strayed"`
	// heard have sent a JOIN since heardSince.
	heard      nodeSet       `handover:"heard"`
	heardSince clock.Instant `handover:"heardSince"`
	// remaining are the nodes that the next ring may have, as reported last.
	remaining nodeSet `handover:"remaining"`
	scratch   nodeSet `handover:"-"`

	recoveryLostAt clock.Instant `handover:"-"`

	// See absence.go.
	paused    bool                          `handover:"-"`
	rotatedAt clock.Instant                 `handover:"-"`
	resumedAt clock.Instant                 `handover:"-"`
	lastRun   time.Duration                 `handover:"-"`
	pauses    int                           `handover:"-"`
	accused   bool                          `handover:"-"`
	origins   map[totem.NodeID]totem.RingID `handover:"-"`
}

// maxTried is how many rings that failed to form are kept in mind.
const maxTried = 32

// gathering takes the start of a GATHER. first says that it ends the ring.
func (f *forecast) gathering(now clock.Instant, first bool, token time.Duration) {
	if first {
		f.lostSince = now
	}
	if first || now.Sub(f.heardSince) >= token {
		f.heard, f.heardSince = f.heard[:0], now
	}
}

func (f *forecast) recoveryLost(now clock.Instant) { f.recoveryLostAt = now }

// brokenFor returns the time since a ring or a recovery was last given up.
func (f *forecast) brokenFor(now clock.Instant) time.Duration {
	return now.Sub(max(f.lostSince, f.recoveryLostAt))
}

func (f *forecast) committed(ring totem.RingID) {
	if len(f.tried) == maxTried {
		f.tried = slices.Delete(f.tried, 0, 1)
	}
	f.tried = append(f.tried, ring)
}

func (f *forecast) installed(members nodeSet) {
	f.elsewhere, f.without, f.strayed, f.tried, f.company = f.elsewhere[:0], f.without[:0], f.strayed[:0], f.tried[:0], false
	f.remaining = append(f.remaining[:0], members...)
	f.paused, f.origins = false, nil
}

// heardOn takes a member that sends on a ring which this node has missed. It may come to the next one, but as a newcomer.
func (f *forecast) heardOn(ring totem.RingID, from totem.NodeID) {
	f.elsewhere.add(from)
	f.otherRing = ring
	if f.without.has(from) && ring.Rep != from {
		f.elsewhere.addAll(f.without)
	}
	// The representative may be alone there: it need not have sent its last lists. Then the silence of those that it named counts.
	f.company = f.company || ring.Rep != from || len(f.without) > 1 && f.without.has(from)
}

// heardJoin takes the JOIN of a member. That can say that it comes from the ring that others have gone to, or with whom it
// continues without node self.
func (f *forecast) heardJoin(p *proposal, ringSeq uint64, self totem.NodeID) {
	// A JOIN has only the number of the ring. This node may have tried to form one with that number.
	tried := func(r totem.RingID) bool { return r.Seq == ringSeq }
	// So may the sender. It was not on the other ring if it is below that ring's representative, or was not proposed for it.
	other := p.from >= f.otherRing.Rep && (len(f.without) == 0 || f.without.has(p.from))
	if len(f.elsewhere) > 0 && ringSeq == f.otherRing.Seq && other && !slices.ContainsFunc(f.tried, tried) {
		f.elsewhere.add(p.from)
	}
	switch {
	case p.failed.has(self):
		f.without.setMinus(p.proc, p.failed)
	case f.without.has(p.from):
		f.without = f.without[:0]
	}
}

// gone reports whether a node has moved to another ring. After the timeout, that includes the nodes that a commit token has
// named with one, and, if others have formed a ring, all that have sent no JOIN. The latter also holds in COMMIT, which takes
// that long only if it waits for a node that is not there.
func (f *forecast) gone(now clock.Instant, id totem.NodeID, state State, timeout time.Duration) bool {
	return f.elsewhere.has(id) || now.Sub(f.lostSince) >= timeout && f.strayed.has(id) ||
		state != Recovery && f.company && now.Sub(f.heardSince) >= timeout && !f.heard.has(id)
}

// admitted takes the sender of a JOIN that the membership protocol has processed.
func (f *forecast) admitted(from totem.NodeID) { f.heard.add(from) }

// missed reports whether a ring is a later one than this node's last, and one that it had no part in.
func (f *forecast) missed(ring, last totem.RingID) bool {
	return later(ring.Seq, last.Seq) && !slices.Contains(f.tried, ring)
}

// heardCommit takes note of the last rings of the members that have filled their entry of c. Who was alone on its ring has
// most likely just been started.
func (f *forecast) heardCommit(c wire.CommitToken, s *membership, self totem.NodeID, last totem.RingID) {
	filled := c.Members[:c.MembIndex]
	if len(filled) == len(c.Addrs) {
		f.noteOrigins(c, last)
	}
	for i, e := range filled {
		id := c.Addrs[i]
		same := func(o wire.CommitMember) bool { return o.Ring == e.Ring }
		if s.isFellow(self, id) && f.missed(e.Ring, last) && (e.Ring.Rep != id || slices.ContainsFunc(filled[i+1:], same)) {
			f.strayed.add(id)
		}
	}
}

// revise replaces f.remaining, and returns true, if one of those nodes can no longer be in the next ring.
func (f *forecast) revise(c *Config, now clock.Instant, s *membership, lost nodeSet) bool {
	timeout := max(c.Token/4, 4*c.Join+c.SendJoin) // four JOINs or more
	f.scratch = f.scratch[:0]
	for _, id := range s.proc {
		if id == c.NodeID || !s.failedToRecv && !s.failed.has(id) && !lost.has(id) && !f.gone(now, id, s.state, timeout) {
			f.scratch = append(f.scratch, id)
		}
	}
	if f.scratch.hasAll(f.remaining) {
		return false
	}
	f.remaining = append(f.remaining[:0], f.scratch...)
	return true
}

// heardOn takes a frame that only members of an installed ring send.
func (m *Machine) heardOn(ring totem.RingID, from totem.NodeID) {
	if m.members.isFellow(m.id, from) && m.forecast.missed(ring, m.recovery.oldRing) {
		// A restarted daemon brings its votes to the next ring.
		if !restarted(from, ring, m.recovery.oldRing) || m.forecast.without.has(from) {
			m.forecast.heardOn(ring, from)
		}
		m.withdrawn(from)
	}
}

// tellRemaining hands up who may be in the next ring, if somebody is not any more whom the last word counted.
func (m *Machine) tellRemaining() {
	m.forecast.running(&m.cfg, m.now, m.detector.Monitor.Pause)
	if m.members.state == Operational || len(m.members.memb) == 0 || !m.cfg.uses(ruleForecast) {
		return
	}
	m.withdrawIfOverdue()
	if m.forecast.revise(&m.cfg, m.now, &m.members, m.detector.Suspicion.Lost()) {
		nodes := m.forecast.remaining
		if len(nodes) == 1 && m.detector.Accused(m.now) {
			nodes = nil
		}
		m.emit(Output{Kind: Remaining, Nodes: nodes})
	}
	m.concede()
}
