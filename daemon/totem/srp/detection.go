package srp

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/earshot"
	"github.com/corosync-go/corosync/daemon/totem/internal/detector"
)

// This file feeds the failure detector, sends its heartbeats and follows its advice. The advice has only two effects on the
// membership protocol: a frame of another ring is ignored, or a node is added to the proc or failed set.

func (m *Machine) configureDetector() {
	c := &m.cfg
	var quorate, mayWin func([]totem.NodeID) bool
	if c.Quorum != nil {
		quorate = c.Quorum.Majority
	}
	if q, ok := c.Quorum.(tieBreaker); ok {
		mayWin = q.MayWin
	}
	m.detector.Configure(detector.Config{
		Self: c.NodeID, Nodes: c.Nodes, Votes: c.Votes, Off: !c.uses(ruleDetector),
		Join: c.Join, SendJoin: c.SendJoin, Consensus: c.Consensus, Merge: c.Merge, Token: c.Token, Hold: c.Hold,
		Quorate: quorate, MayWin: mayWin, Echo: c.Echo, NoQuarantine: c.NoQuarantine, Logf: m.log.Warningf,
	})
}

// lastRing is the ring that this node is on, or was on last.
func (m *Machine) lastRing() detector.Ring {
	if m.members.state == Operational {
		return detector.Ring{ID: m.members.ring, Members: m.members.memb}
	}
	ring := detector.Ring{ID: m.members.ring, Failed: m.members.failed}
	if m.recovery.oldSaved {
		ring.ID = m.recovery.oldRing
	}
	// A recovery shows that the commit token has reached all members, so it restarts the timeout. Its burst of messages can delay
	// heartbeats on a narrow link, which looks like a partial partition.
	timeout := min(cmp.Or(m.detector.Terms().Applied, m.cfg.Consensus), m.cfg.Consensus)
	if m.members.state == Recovery || m.forecast.brokenFor(m.now) < timeout {
		ring.Protected = m.members.memb
	}
	return ring
}

// hear takes a JOIN, MERGE_DETECT or heartbeat.
func (m *Machine) hear(from totem.NodeID, trailer []byte, foreign bool) {
	if from == m.id || m.detector.Isolated() || m.detector.Heard(m.now, from, m.members.memb.has(from), trailer, foreign) {
		return
	}
	m.followClique()
	if m.members.state != Operational {
		return
	}
	if !m.timers.running(timerCall) {
		m.scheduleHeartbeat()
	}
	if !m.members.memb.has(from) {
		m.hastenMergeDetect()
	}
}

// admits reports whether a frame of another ring may start or extend a membership change.
func (m *Machine) admits(from totem.NodeID, on totem.RingID) bool {
	if m.detector.Isolated() {
		return from == m.id
	}
	if m.avoids(from) && !m.members.memb.has(from) {
		return false
	}
	m.backoff.contact(from)
	m.detector.Contacted(from)
	return !m.detector.Refuses(from, on) && (m.members.proc.has(from) || !m.detector.Barred(m.now, from))
}

// followClique applies the clique rule.
func (m *Machine) followClique() {
	m.detector.Update(m.now, m.lastRing())
	clique := m.detector.Clique()
	if m.members.state == Operational && m.detector.CliqueChanged() {
		m.announceClique(clique)
	}
	if m.members.state == Gather && !m.members.failed.hasAll(clique.Shut) {
		m.enterGather(ReasonMergeGather)
	}
}

func (m *Machine) announceClique(clique *earshot.Apart) {
	const mostPairs = 8
	if len(clique.Shut) == 0 {
		m.emit(Output{Kind: Unheard})
		m.emit(Output{Kind: Notice, Text: "Partial partition resolved: all nodes receive traffic from each other again."})
		return
	}
	var pairs []string
	for _, p := range clique.Pairs[:min(len(clique.Pairs), mostPairs)] {
		pairs = append(pairs, fmt.Sprintf("node %d receives no traffic from node %d", p[0], p[1]))
	}
	if more := len(clique.Pairs) - mostPairs; more > 0 {
		pairs = append(pairs, fmt.Sprintf("and %d more", more))
	}
	text := strings.Join(pairs, ", ")
	m.emit(Output{Kind: Unheard, Text: text})
	m.emit(Output{Kind: Notice, Text: fmt.Sprintf("Partial partition: %s. Restricting membership to%s.", text, list("", clique.With))})
}

// scheduleHeartbeat starts or stops the heartbeats that fill the connectivity matrix. In GATHER, JOINs replace them.
func (m *Machine) scheduleHeartbeat() {
	if after := m.detector.NextHeartbeat(m.now, m.lastRing()); after > 0 {
		m.start(timerCall, after)
		return
	}
	m.timers.stop(timerCall)
	m.followClique()
}

func (m *Machine) heartbeatDue() {
	m.followClique()
	if id := m.detector.Invitation(m.now, m.lastRing()); id != 0 && m.members.state == Operational && !m.detector.Isolated() && !m.avoids(id) {
		m.members.consider(id)
		m.enterGather(ReasonMergeOperational)
		return
	}
	from := m.control.beginExtension(m.id)
	m.control = m.detector.AppendReport(m.control, from, m.now, m.lastRing())
	m.emit(Output{Kind: Multicast, Frame: m.control.since(from)})
	m.scheduleHeartbeat()
}

// watchToken restarts silence_timeout at a token.
func (m *Machine) watchToken() {
	if s := &m.detector.Suspicion; s.Enabled() {
		m.timers[timerSilence] = s.Token(m.now)
	}
}

// probeMembers runs while the token is overdue or the ring has been given up.
func (m *Machine) probeMembers() {
	s := &m.detector.Suspicion
	if !s.Enabled() {
		return
	}
	// A representative that does not apply the timeout yet holds the token for longer, and a lost token is retransmitted late.
	onlyHeld := !s.Probing() && m.members.state == Operational && m.order.tokenHeld
	if onlyHeld {
		m.cancelHold()
	}
	m.scratch.setMinus(m.members.proc, m.members.failed)
	v := s.Tick(m.now, m.detector.Monitor.Pause, m.scratch, m.members.committing())
	m.timers[timerSilence] = v.Next
	if v.Heartbeat != nil && !onlyHeld {
		from := m.control.beginExtension(m.id)
		m.control = v.Heartbeat.Append(m.control)
		m.emit(Output{Kind: Multicast, Frame: m.control.since(from)})
	}
	if v.Gather && m.members.state == Operational {
		m.log.Noticef("No token for %d ms: probing all members.", m.now.Sub(m.order.tokenAt).Milliseconds())
		m.emit(Output{Kind: CheckInterfaces})
		m.enterGather(ReasonTokenLostOperational)
		m.stats.OperationalTokenLost++
	}
	if len(v.Failed) > 0 {
		m.log.Noticef("No response for %d ms, declaring nodes failed:%s.", m.detector.Terms().Applied.Milliseconds(), list("", v.Failed))
		m.members.fail(v.Failed...)
	}
	if m.keepQuorum() || len(v.Failed) > 0 {
		m.enterGather(ReasonConsensusTimeout)
	}
}

// offeredSilence is silence_timeout, if this node would give up quorum within it.
func (c *Config) offeredSilence() time.Duration {
	if c.Silence == 0 || c.Quorum != nil && !c.Quorum.Yields() {
		return 0
	}
	return c.Silence
}
