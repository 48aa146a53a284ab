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

func (c *Config) forDetector(log Logger) detector.Config {
	var quorate, mayWin func([]totem.NodeID) bool
	if c.Quorum != nil {
		quorate = c.Quorum.Majority
	}
	if q, ok := c.Quorum.(tieBreaker); ok {
		mayWin = q.MayWin
	}
	return detector.Config{
		Self: c.NodeID, Nodes: c.Nodes, Votes: c.Votes, Off: !c.uses(ruleDetector),
		Join: c.Join, SendJoin: c.SendJoin, Consensus: c.Consensus, Merge: c.Merge, Token: c.Token, Hold: c.Hold,
		Quorate: quorate, MayWin: mayWin, Echo: c.Echo, NoQuarantine: c.NoQuarantine, Logf: log.Warningf,
	}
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
	// Otherwise an idle ring would announce itself to that node only once per token hold.
	if !m.members.memb.has(from) && m.cfg.Adapt && m.members.isRep(m.id) {
		m.timers.advance(timerMerge, m.now.Add(m.cfg.Merge))
	}
}

// admits reports whether a frame of another ring may start or extend a membership change.
func (m *Machine) admits(from totem.NodeID, on totem.RingID) bool {
	if m.detector.Isolated() {
		return from == m.id
	}
	if !m.members.memb.has(from) && m.avoids(from) {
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
		unheard, notice := describeClique(clique)
		m.emit(Output{Kind: Unheard, Text: unheard})
		m.emit(Output{Kind: Notice, Text: notice})
	}
	if m.members.state == Gather && !m.members.failed.hasAll(clique.Shut) {
		m.enterGather(ReasonMergeGather)
	}
}

// describeClique returns the paths that are missing, or "", and the line for the log.
func describeClique(clique *earshot.Apart) (unheard, notice string) {
	const mostPairs = 8
	if len(clique.Shut) == 0 {
		return "", "Partial partition resolved: all nodes receive traffic from each other again."
	}
	var pairs []string
	for _, p := range clique.Pairs[:min(len(clique.Pairs), mostPairs)] {
		pairs = append(pairs, fmt.Sprintf("node %d receives no traffic from node %d", p[0], p[1]))
	}
	if more := len(clique.Pairs) - mostPairs; more > 0 {
		pairs = append(pairs, fmt.Sprintf("and %d more", more))
	}
	unheard = strings.Join(pairs, ", ")
	return unheard, fmt.Sprintf("Partial partition: %s. Restricting membership to%s.", unheard, list("", clique.With))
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
	m.send(0, m.detector.AppendReport(m.control.extension(m.id), m.now, m.lastRing()))
	m.scheduleHeartbeat()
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
		m.send(0, v.Heartbeat.Append(m.control.extension(m.id)))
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
