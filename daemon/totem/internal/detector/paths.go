package detector

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

const (
	// window is the number of rounds of probes that are remembered.
	window = 64
	// Rounds is the modulus of the round number on the wire.
	Rounds = 32

	// A path is poor if it misses twice as many probes as the worst path to the best quorum, and poorMargin more. Loss that
	// hits all nodes alike, or this node, makes no path poor. The smaller margin applies to a node that is under suspicion.
	poorMargin, suspectMargin = 8, 4

	// queueing is the delay, beyond the shortest round trip of a path, that shows a full queue.
	queueing = 50 * time.Millisecond
)

// path is what probes show of another node.
type path struct {
	id totem.NodeID
	// Bit i stands for the probe of i rounds ago. missed has those whose reply is overdue.
	sent, answered, missed uint64
	// alive has the rounds in which the token or any reply arrived, however late.
	alive uint64
	// queued has the probes that took much longer than the shortest, and stalled those that took chargeAfter longer.
	queued, stalled uint64
	shortest        time.Duration
	// slow is set if the last reply, however late, took longer than slowReply.
	slow bool
	// repliedAt is the last reply in time, and excusedAt the last one at which a stall had another cause.
	repliedAt, excusedAt clock.Instant
	// inconclusiveAt is the last reply at which this node could not tell a fault of the peer from its own. That postpones only the
	// peer's eviction, and not this node's withdrawal.
	inconclusiveAt clock.Instant

	report     wire.Health
	reportedAt clock.Instant
	// unheard are the nodes from which the peer receives nothing, by its last connectivity report.
	unheard []totem.NodeID
	// heardAt is its last membership frame or heartbeat.
	heardAt clock.Instant
	// separatedAt is 0 unless merges with it are refused; see separation.go.
	separatedAt clock.Instant
}

func (p *path) misses() int { return bits.OnesCount64(p.missed) }

// randomLosses counts the lost probes, but only two of each outage.
func (p *path) randomLosses() int {
	lost := p.missed &^ p.answered
	return bits.OnesCount64(lost &^ (lost >> 1 & (lost >> 2)))
}

func (p *path) worseThan(misses, margin int) bool { return p.misses() >= 2*misses+margin }

// latest is the mask of the last n rounds.
func latest(n int) uint64 { return 1<<max(n, 0) - 1 }

// paths measures the round trips to the nodes that are being probed.
type paths struct {
	all    []*path // by ID
	round  uint8
	sentAt [Rounds]clock.Instant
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

// begin starts a round of probes to nodes, which are in ascending order. Replies are overdue after patience rounds.
func (t *paths) begin(now clock.Instant, nodes []totem.NodeID, patience int) {
	all := make([]*path, len(nodes))
	for i, id := range nodes {
		p := t.find(id)
		if p == nil {
			p = &path{id: id}
		}
		p.sent, p.answered, p.alive, p.queued = p.sent<<1|1, p.answered<<1, p.alive<<1, p.queued<<1
		p.stalled <<= 1
		p.missed = (p.sent&^p.answered | p.stalled) &^ latest(patience)
		all[i] = p
	}
	t.all, t.round = all, (t.round+1)%Rounds
	t.sentAt[t.round] = now
	if t.round == 0 {
		t.background = t.background * 7 / 8
	}
}

func (t *paths) reply(now clock.Instant, from totem.NodeID, round uint8, patience int) {
	p := t.find(from)
	if p == nil {
		return
	}
	took := now.Sub(t.sentAt[round%Rounds])
	p.alive, p.slow = p.alive|1, took > slowReply
	probe := p.sent & latest(patience) & (1 << ((t.round - round) % Rounds)) &^ p.answered
	if probe == 0 {
		return
	}
	p.answered, p.shortest, p.repliedAt = p.answered|probe, min(cmp.Or(p.shortest, took), took), now
	if took > p.shortest+queueing {
		p.queued |= probe
	}
	if took > p.shortest+chargeAfter {
		p.stalled |= probe
	}
}

// excuse keeps a stall from counting against a node, up to its last reply, while there is a likelier cause. Otherwise a short
// fault during another one, or during a backlog, would end in an eviction.
func (t *paths) excuse(c *Config, candidates []totem.NodeID) {
	patience := c.patience()
	recent, tokenTimeout := latest(2*patience), latest(max(int(c.Token/c.interval()), patience)+1)
	var silent bool
	var dead, poor []*path
	for _, p := range t.all {
		if slices.Contains(candidates, p.id) {
			if p.sent&^p.alive&tokenTimeout == tokenTimeout {
				dead = append(dead, p)
			}
			silent = silent || p.answered&latest(patience+1) == 0 && p.missed != 0
			if slices.Contains(t.poor, p.id) {
				poor = append(poor, p)
			}
		}
	}
	for _, p := range t.all {
		prompt := p.missed == 0 && bits.OnesCount64(p.queued) < suspectMargin && bits.Len64(p.sent) >= min(3*patience, window)
		working := p.missed&recent == 0 && p.answered&latest(patience+1) != 0 // thinning can leave no recent miss
		worse := func(o *path) bool { return working && !slices.Contains(poor, p) || o.worseThan(p.misses(), 1) }
		// To a node with heavy loss of its own, any peer can seem dead.
		confirmed := func(o *path) bool {
			return o != p && (slices.Contains(poor, o) || slices.Contains(p.report.Poor, o.id))
		}
		if prompt || working && silent || slices.ContainsFunc(poor, worse) || slices.ContainsFunc(dead, confirmed) {
			p.excusedAt = p.repliedAt
		}
	}
}

// separateOutages keeps the outages of a node from adding up while it responds in between. libknet takes seconds to use a link
// again, so beside a C node one stall can span several. Postponing this node's withdrawal needs more evidence than postponing
// the peer's eviction, so that the withdrawal still comes first.
func (t *paths) separateOutages() {
	const replies = 4
	for _, p := range t.all {
		run, lost := bits.TrailingZeros64(^((p.answered &^ p.queued) >> 1)), bits.OnesCount64(p.missed&^p.answered)
		if lost > 0 && run >= replies && lost >= 2*p.randomLosses() {
			p.inconclusiveAt = p.repliedAt
		}
		if lost > 0 && run >= 2*replies && lost >= 3*p.randomLosses() {
			p.excusedAt = p.repliedAt
		}
	}
}

// abstain applies to a node with a fault of its own. If it is overloaded, a peer must be a culprit throughout its timeout,
// because in an overloaded cluster each is for a moment. If it misses probes on most paths, the peer's must not be the best.
// If half of its probes are queued on every path, it judges nobody.
func (t *paths) abstain(patience int, overloaded bool, culprits []totem.NodeID) {
	recent := latest(2 * patience)
	impaired := func(p *path) int { return bits.OnesCount64((p.missed | p.queued) & recent) }
	fewest, congested := window, true
	for _, p := range t.all {
		fewest = min(fewest, impaired(p))
		congested = congested && p.queued != 0 && 2*bits.OnesCount64(p.queued&recent) >= bits.OnesCount64(p.sent&recent)
	}
	for _, p := range t.all {
		best := impaired(p) == fewest && p.randomLosses() < 2*t.background+suspectMargin
		if overloaded && !slices.Contains(culprits, p.id) || best && t.baseline > 0 && t.baseline < window || congested {
			p.inconclusiveAt = p.repliedAt
		}
	}
}

// failsAfter reports whether a node has missed a probe that was sent after an instant. Only that shows that its fault has
// outlasted the instant, because a stall continues until the ring has recovered.
func (t *paths) failsAfter(now clock.Instant, p *path, at clock.Instant) bool {
	for ago := range uint8(Rounds) {
		sent := t.sentAt[(t.round-ago)%Rounds]
		if (p.sent&^p.answered|p.missed)>>ago&1 != 0 && sent >= at && now.Sub(sent) >= p.shortest+grace/2 {
			return true
		}
	}
	return false
}

// countQueued counts delayed probes as missed, for this round. An overloaded link drops the bursts of the ring, but few probes.
func (t *paths) countQueued(patience int) {
	for _, p := range t.all {
		p.missed |= p.queued &^ latest(patience)
	}
}

// compare finds the poor paths. quorate reports whether some other nodes have quorum together with this one.
func (t *paths) compare(patience int, quorate func(others []totem.NodeID) bool) {
	t.baseline, t.poor = 0, t.poor[:0]
	var best []totem.NodeID
	leastLost := window
	for _, p := range slices.SortedStableFunc(slices.Values(t.all), func(a, b *path) int { return a.misses() - b.misses() }) {
		if p.answered>>patience != 0 {
			best, leastLost = append(best, p.id), min(leastLost, p.randomLosses())
		}
	}
	switch needed := sort.Search(len(best)+1, func(n int) bool { return quorate(best[:n]) }); {
	case needed > len(best):
		t.baseline = window
	case needed > 0:
		t.baseline, t.background = t.find(best[needed-1]).misses(), max(t.background, leastLost)
	}
	for _, p := range t.all {
		if p.worseThan(max(t.baseline, t.background), poorMargin) {
			t.poor = append(t.poor, p.id)
		}
	}
}
