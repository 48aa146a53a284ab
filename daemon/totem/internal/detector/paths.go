package detector

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// A path is poor if it misses twice as many probes as the worst path to the best quorum, and tuning.PoorMargin more. Loss that
// hits all nodes alike, or this node, makes no path poor. suspectMargin applies to a node that is under suspicion.
func suspectMargin() int { return tuning.PoorMargin / 2 }

// path is what probes show of another node.
type path struct {
	id totem.NodeID
	// History is that of the monitor, for the rounds in which the detector has watched the peer's current daemon.
	pathmon.History
	rtt     pathmon.RTT
	watched pathmon.Bits
	// missed has the probes whose reply is overdue.
	missed pathmon.Bits
	// repliedAt is the last reply in time, and excusedAt the last one at which a stall had another cause.
	repliedAt, excusedAt clock.Instant
	// inconclusiveAt is the last reply at which this node could not tell a fault of the peer from its own. That postpones only the
	// peer's eviction, and not this node's withdrawal.
	inconclusiveAt clock.Instant
	// excusedUsAt is the last report in which the peer did not count the stall against this node.
	excusedUsAt clock.Instant

	report     wire.Health
	reportedAt clock.Instant
	// unheard are the nodes from which the peer receives nothing, by its last connectivity report.
	unheard []totem.NodeID
	// heardAt is its last membership frame or heartbeat.
	heardAt clock.Instant
	// separatedAt is 0 unless merges with it are refused; see separation.go.
	separatedAt clock.Instant
}

func (p *path) misses() int { return p.missed.Count() }

// randomLosses counts the lost probes, but only two of each outage.
func (p *path) randomLosses() int {
	lost := p.missed &^ p.Answered
	return (lost &^ (lost >> 1 & (lost >> 2))).Count()
}

func (p *path) worseThan(misses, margin int) bool { return p.misses() >= 2*misses+margin }

// paths compares the nodes that are being probed.
type paths struct {
	all []*path // by ID
	// baseline is the number of misses of the worst path to the best quorum; window if there is no quorum.
	baseline int
	// background is the recent peak of the random loss that all paths share. One window is too small a sample: under lasting
	// loss, some path sooner or later misses far fewer probes than another by chance.
	background int
	poor       []totem.NodeID
}

func (t *paths) find(id totem.NodeID) *path {
	if i, ok := slices.BinarySearchFunc(t.all, id, func(p *path, id totem.NodeID) int { return cmp.Compare(p.id, id) }); ok {
		return t.all[i]
	}
	return nil
}

func (p *path) update(m *pathmon.Monitor) {
	record := m.Path(p.id)
	p.History, p.rtt = record.Within(p.watched), record.RTT
}

// begin follows the start of a round of probes to nodes, which are in ascending order.
func (t *paths) begin(m *pathmon.Monitor, nodes []totem.NodeID) {
	all := make([]*path, len(nodes))
	for i, id := range nodes {
		p := t.find(id)
		if p == nil {
			p = &path{id: id}
			m.Path(id).Restart() // a round trip that has risen before the stall is no queue
		}
		p.watched = p.watched<<1 | 1
		p.update(m)
		p.missed = p.Sent &^ p.Answered &^ pathmon.Latest(m.Timeout)
		all[i] = p
	}
	if t.all = all; m.Round()%(pathmon.Slots/2) == 0 {
		t.background = t.background * 7 / 8
	}
}

// excuse keeps a stall from counting against a node, up to its last reply, while there is a likelier cause. Otherwise a short
// fault during another one, or during a backlog, would end in an eviction.
func (t *paths) excuse(s pathmon.Schedule, token time.Duration, candidates []totem.NodeID) {
	timeout := s.Timeout
	tokenTimeout := pathmon.Latest(max(int(token/s.Interval), timeout) + 1)
	dead := slices.DeleteFunc(slices.Clone(t.all), func(p *path) bool {
		return p.Sent&^p.Alive&tokenTimeout != tokenTimeout || !slices.Contains(candidates, p.id)
	})
	for _, p := range t.all {
		prompt := p.missed == 0 && p.Queued.Count() < suspectMargin() && p.Sent.Span() >= min(3*timeout, pathmon.Slots)
		// To a node with heavy loss of its own, any peer can seem dead.
		confirmed := func(o *path) bool {
			return o != p && (slices.Contains(t.poor, o.id) || slices.Contains(p.report.Poor, o.id))
		}
		if prompt || slices.ContainsFunc(dead, confirmed) {
			p.excusedAt = p.repliedAt
		}
	}
}

// separateOutages keeps the outages of a node from adding up if, in between, it responds for long enough to let the ring recover. A stall
// that spans several has another cause: a second faulty node, or libknet, which takes seconds to use a link again. Postponing this
// node's withdrawal needs more evidence than postponing the peer's eviction, so that the withdrawal still comes first.
func (t *paths) separateOutages(s pathmon.Schedule) {
	streak := max(tuning.Streak, int(tuning.ProbeAfter/s.Interval))
	for _, p := range t.all {
		// A paused node responds to several probes at once when it resumes, and has been alive in only one of their rounds.
		inFlight, lost := min((^p.Answered).Run(), s.Timeout), (p.missed &^ p.Answered).Count()
		run := min(((p.Answered &^ p.Queued) >> inFlight).Run(), (p.Alive >> 1).Run())
		if lost > 0 && run >= streak && lost >= 2*p.randomLosses() {
			p.inconclusiveAt = p.repliedAt
		}
		if lost > 0 && run >= 2*streak && lost >= 3*p.randomLosses() {
			p.excusedAt = p.repliedAt
		}
	}
}

// abstain applies to a node with a fault of its own. If it is overloaded, a peer must be a culprit throughout its timeout,
// because in an overloaded cluster each is for a moment. If it misses probes on most paths, the peer's must not be the best.
// If half of its probes are queued on every path, it judges nobody.
func (t *paths) abstain(timeout int, overloaded bool, culprits []totem.NodeID) {
	recent := pathmon.Latest(2 * timeout)
	impaired := func(p *path) int { return ((p.missed | p.Queued) & recent).Count() }
	fewest, congested := pathmon.Slots, true
	for _, p := range t.all {
		fewest = min(fewest, impaired(p))
		congested = congested && p.Queued != 0 && 2*(p.Queued&recent).Count() >= (p.Sent&recent).Count()
	}
	for _, p := range t.all {
		best := impaired(p) == fewest && p.randomLosses() < 2*t.background+suspectMargin()
		if overloaded && !slices.Contains(culprits, p.id) || best && t.baseline > 0 && t.baseline < pathmon.Slots || congested {
			p.inconclusiveAt = p.repliedAt
		}
	}
}

// failsAfter reports whether a node has missed a probe that was sent after an instant. Only that shows that its fault has
// outlasted the instant, because a stall continues until the ring has recovered.
func (p *path) failsAfter(m *pathmon.Monitor, now, at clock.Instant) bool {
	record, wait := m.Path(p.id), min(p.rtt.Min, tuning.ProbeTimeout)+tuning.Grace/2
	return (p.Sent&^p.Answered|p.missed)&record.Since(at)&^record.Since(now.Add(1-wait))&pathmon.Latest(pathmon.Slots/2) != 0
}

// countQueued counts delayed probes as missed, for this round. An overloaded link drops the bursts of the ring, but few probes.
func (t *paths) countQueued(timeout int) {
	for _, p := range t.all {
		p.missed |= p.Queued &^ pathmon.Latest(timeout)
	}
}

// compare finds the poor paths. quorate reports whether some other nodes have quorum together with this one.
func (t *paths) compare(timeout int, quorate func(others []totem.NodeID) bool) {
	t.baseline, t.poor = 0, t.poor[:0]
	var best []totem.NodeID
	leastLost := pathmon.Slots
	for _, p := range slices.SortedStableFunc(slices.Values(t.all), func(a, b *path) int { return a.misses() - b.misses() }) {
		if p.Answered>>timeout != 0 {
			best, leastLost = append(best, p.id), min(leastLost, p.randomLosses())
		}
	}
	switch needed := sort.Search(len(best)+1, func(n int) bool { return quorate(best[:n]) }); {
	case needed > len(best):
		t.baseline = pathmon.Slots
	case needed > 0:
		t.baseline, t.background = t.find(best[needed-1]).misses(), max(t.background, leastLost)
	}
	for _, p := range t.all {
		if p.worseThan(max(t.baseline, t.background), tuning.PoorMargin) {
			t.poor = append(t.poor, p.id)
		}
	}
}
