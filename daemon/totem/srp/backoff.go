package srp

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// backoffs is their number per eviction. Without a limit, several minorities could keep ignoring each other in turn.
const backoffs = 3

// backoff keeps a minority on its own ring for a while after it has failed to agree with nodes that it receives from. C nodes do
// not follow the clique rule, so in a partial partition the next attempt would start at once, and last for the consensus timeout.
// Pacemaker could then never record the loss of quorum, which is what makes sbd reset the node.
type backoff struct {
	contacted nodeSet // since the last ring was installed
	left      int
	until     clock.Instant
	evictedAt clock.Instant // when this node learned that the majority has another ring
}

func (b *backoff) contact(from totem.NodeID) { b.contacted.add(from) }

// departed takes the sender of a LEAVE or crash notification. It will start no further merge.
func (b *backoff) departed(id totem.NodeID) {
	b.contacted = slices.DeleteFunc(b.contacted, func(other totem.NodeID) bool { return other == id })
}

// installing takes the membership just before its new ring is installed. extended reports whether a node has the extensions.
func (b *backoff) installing(c *Config, now clock.Instant, s *membership, extended func(totem.NodeID) bool) {
	outside := func(id totem.NodeID) bool { return !s.newMemb.has(id) && !s.leavers.has(id) }
	b.until, b.evictedAt = 0, 0
	minority := c.uses(ruleDetector) && c.Quorum != nil && !c.Quorum.Majority(s.newMemb) && !c.twoNode()
	if minority && c.Quorum.Majority(s.memb) {
		b.left = backoffs
	}
	if minority && b.left > 0 && slices.ContainsFunc(b.contacted, outside) && s.lostNodes() && s.mixed(c.NodeID, extended) {
		b.left--
		b.until = now.Add(min(c.Consensus, tuning.ShortProbation))
	}
	b.contacted = b.contacted[:0]
}

// twoNode reports whether either of two nodes keeps quorum alone. There is then no loss to record, and a silent node could be
// replaced by its clone.
func (c *Config) twoNode() bool { return len(c.Nodes) == 2 && !c.QuorumDevice && !c.Quorum.Yields() }

// lostNodes reports whether the new ring lacks a member of the last one, or a candidate.
func (s *membership) lostNodes() bool { return len(s.failed) > 0 || !s.newMemb.hasAll(s.memb) }

// mixed reports whether one of the nodes considered lacks the extensions.
func (s *membership) mixed(self totem.NodeID, extended func(totem.NodeID) bool) bool {
	upstream := func(id totem.NodeID) bool { return id != self && !s.leavers.has(id) && !extended(id) }
	return slices.ContainsFunc(s.proc, upstream) || slices.ContainsFunc(s.memb, upstream)
}

// besideC reports whether a member or candidate is not known to have the extensions.
func (m *Machine) besideC() bool { return m.members.mixed(m.id, m.detector.Replies) }

// evictedFor returns the time since its first call after the last ring.
func (b *backoff) evictedFor(now clock.Instant) time.Duration {
	b.evictedAt = cmp.Or(b.evictedAt, now)
	return now.Sub(b.evictedAt)
}

// concede makes an evicted node form a ring alone if no merge follows soon. A C node that is caught between both sides can
// keep agreeing with it without ever committing, so that the consensus timeout does not end the attempt.
func (m *Machine) concede() {
	if m.members.state != Gather || !m.forecast.company && !m.members.failedToRecv ||
		m.cfg.Quorum == nil || !m.besideC() {
		return
	}
	var gone, others nodeSet
	others.setMinus(m.members.candidates(), nodeSet{m.id})
	gone.setMinus(m.members.memb, m.forecast.remaining)
	if len(others) > 0 && m.cfg.Quorum.Majority(gone) && m.backoff.evictedFor(m.now) >= m.cfg.Consensus/2 {
		m.members.fail(others...)
		m.enterGather(ReasonConsensusTimeout)
	}
}

func (b *backoff) active(now clock.Instant, state State) bool {
	return now < b.until && state == Operational
}

// avoids reports whether a merge with a node has to wait.
func (m *Machine) avoids(id totem.NodeID) bool {
	return m.backoff.active(m.now, m.members.state) || m.collecting() || m.justInstalled() && m.besideC() ||
		slices.Contains(m.detector.Separated(), id)
}

// silent reports whether multicasts stay on this node. Other nodes would start a merge, and wait for this one.
func (m *Machine) silent() bool {
	return len(m.members.memb) == 1 && (m.backoff.active(m.now, m.members.state) || m.detector.SeparatedFromAll())
}
