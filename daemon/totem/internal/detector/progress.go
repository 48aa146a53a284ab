package detector

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// This file finds the node that stalls delivery. Nothing is sent while the ring makes progress. During a stall all nodes
// probe each other, and the stall is blamed on those that a quorum finds to respond poorly.

// progress restarts in a successor process.
type progress struct {
	// at is the last progress, and since when the oldest message may have begun to wait. While idle, none does.
	at        clock.Instant
	since     clock.Instant
	idle      bool
	tolerated tolerated
	// recoveredAt is the end of the last outage. It becomes settledAt with the next progress, when all members have seen it.
	recoveredAt, settledAt clock.Instant

	probeUntil clock.Instant
	roundAt    clock.Instant // of the last round; 0 while there are none
	paths      paths
	// explainedAt is when a candidate was last silent, which accounts for any stall.
	explainedAt clock.Instant
	// accusedAt is when a healthy member last found this node poor. Its missed probes then prove nothing about other nodes.
	accusedAt clock.Instant
	// starved has the rounds for which this node has waited for the CPU. delayed also has short waits, which
	// show an overload only together with loss on all paths.
	starved, delayed pathmon.Bits
	// culprits are the poor nodes that a quorum confirms.
	culprits []totem.NodeID

	// The last stall lasted from stallFrom to stallTo.
	stallFrom, stallTo clock.Instant
}

// detection is the time that upstream needs to remove a dead node.
func (c *Config) detection() time.Duration { return c.Token + c.Consensus }

// deadline is the stall after which a culprit fails. By then it has had a round in which to find itself abandoned.
func (d *Detector) deadline() time.Duration {
	return d.cfg.detection() + max(tuning.Grace, tuning.Grace/2+d.Monitor.Interval*5/4)
}

// Progress reports that this node has delivered further messages, or that all members have all that there are.
func (d *Detector) Progress(now clock.Instant, idle bool) {
	p := &d.progress
	if p.roundAt != 0 {
		d.countStall(now)
	}
	since := now
	// The first progress covers what was waiting before a stall, but not what clients have sent during it.
	if last := max(p.at, p.since); !idle && p.stallTo == now && now.Sub(last) >= tuning.Outage {
		since = last
	}
	if elapsed := since.Sub(p.since); elapsed > 0 {
		p.tolerated.add(elapsed, d.tolerance(), p.since != 0 && !p.idle && elapsed >= tuning.ProbeAfter)
	}
	p.at, p.since, p.idle, p.settledAt = now, since, idle, p.recoveredAt
}

// Recovered follows the first Progress after an outage, if the ring works again. The outage then ends, whatever backlog it leaves.
func (d *Detector) Recovered(now clock.Instant) {
	p := &d.progress
	if outage := now.Sub(p.since); outage > 0 {
		p.tolerated.add(outage, d.tolerance(), true)
	}
	p.since, p.recoveredAt = now, now
}

// Waiting reports that the ring is no longer idle. Until then, a held or lost token has delayed nobody.
func (d *Detector) Waiting(now clock.Instant) {
	if p := &d.progress; p.idle || p.since == 0 {
		p.since, p.idle = max(min(now, d.stallsAt()), d.quarantine.started), false
	}
}

func (d *Detector) stallsAt() clock.Instant {
	if d.progress.idle {
		return d.progress.since.Add(max(d.cfg.Token/2, 2*d.cfg.Hold))
	}
	return d.progress.since.Add(max(tuning.ProbeAfter, d.tolerance()-d.progress.tolerated.used))
}

func (d *Detector) countStall(now clock.Instant) {
	if p := &d.progress; !p.idle && now.Sub(p.since) >= tuning.Outage {
		p.stallFrom, p.stallTo = p.since, now
	}
}

// NextRound returns when Round is due.
func (d *Detector) NextRound(now clock.Instant) clock.Instant {
	switch p := &d.progress; {
	case d.Monitor.Next() != clock.Never:
		return d.Monitor.Next()
	case d.cfg.Off || p.since == 0:
		return clock.Never
	case now < p.probeUntil || d.quarantine.active():
		return now
	}
	return d.stallsAt()
}

// Advice is the result of a Round.
type Advice struct {
	// Probe are the probes of all readers of the monitor.
	Probe []pathmon.Probe
	// Large asks for full datagrams, because small ones slip through a congested queue. It is not set if a quorum misses
	// probes or this node is starved, so that they do not add to an overload that affects all nodes.
	Large bool
	// Failed have stalled delivery for as long as a dead node does.
	Failed []totem.NodeID
}

// Round runs a round of the monitor. tokenAt is the last token, and candidates are the members, or those of the ring being formed.
// Nobody is evicted while the members are installing a ring.
func (d *Detector) Round(now, tokenAt clock.Instant, candidates []totem.NodeID, installing bool) (a Advice) {
	p, m := &d.progress, &d.Monitor
	lateness := m.Pause.Since(d.NextRound(now))
	if lateness > tuning.ProbeTimeout && (d.Probing() || now >= d.stallsAt()) {
		p.since = now // this node was paused, and has observed nothing
	}
	if !d.cfg.Off && p.since != 0 && now >= d.stallsAt() {
		d.keepProbing(now)
	}
	var targets []totem.NodeID
	if now < p.probeUntil || d.quarantine.active() {
		targets = d.targets(now, candidates)
		m.Request(now, pathmon.Detector, targets, 1)
	} else if m.Request(now, pathmon.Detector, nil, 0); d.Probing() {
		*p = progress{since: p.since, idle: p.idle, tolerated: p.tolerated}
	}
	if now < m.Next() {
		return a
	}
	for _, path := range p.paths.all {
		if tokenAt > p.roundAt && d.terms.of(path.id) != nil {
			m.Path(path.id).Alive |= 1
		}
	}
	if m.Begin(now); m.Pending(pathmon.Detector) {
		p.paths.begin(m, targets)
		a = d.judge(now, tokenAt, lateness, candidates, installing)
		d.endFruitlessProbes(now)
	}
	a.Probe = m.Send(now)
	return a
}

// keepProbing continues the probes until all that are remembered now have been replaced.
func (d *Detector) keepProbing(now clock.Instant) {
	d.progress.probeUntil = now.Add(pathmon.Slots * d.Monitor.Interval)
}

// judge evaluates the probes so far. lateness is that of this round.
func (d *Detector) judge(now, tokenAt clock.Instant, lateness time.Duration, candidates []totem.NodeID, installing bool) Advice {
	p := &d.progress
	if p.roundAt, p.starved = now, p.starved<<1; lateness > tuning.QueueDelay {
		p.starved |= 1
	}
	if p.delayed <<= 1; lateness > tuning.QueueDelay/5 {
		p.delayed |= 1
	}
	p.paths.excuse(d.Monitor.Schedule, d.cfg.Token, candidates)
	p.paths.separateOutages(d.Monitor.Schedule)
	overloaded := p.starved != 0 || p.paths.background > 0 && p.delayed != 0
	p.paths.abstain(d.Monitor.Timeout, overloaded, p.culprits)
	d.findPoorPaths(now, candidates)
	p.culprits = slices.DeleteFunc(slices.Clone(p.paths.poor), func(id totem.NodeID) bool { return !d.confirmed(now, id) })
	d.countStall(now)
	var failed []totem.NodeID
	if !installing {
		failed = d.blame(now, tokenAt, candidates)
	}
	failed = append(failed, d.abandoned(now, candidates)...)
	failed = append(failed, d.separate(now, candidates)...)
	d.review(now, tokenAt)
	if d.restrained(now) {
		p.paths.thin(&d.Monitor)
		return Advice{Failed: failed}
	}
	troubled := p.stallTo != 0 && now.Sub(p.stallTo) < tuning.ProbeTimeout || len(d.quarantine.onProbation()) > 0
	congested := p.paths.baseline >= suspectMargin() || p.starved != 0
	return Advice{Large: troubled && len(p.paths.all) > 1 && !congested, Failed: failed}
}

// findPoorPaths compares the paths. While no candidate accounts for a long stall, it also counts queued probes as missed.
// A starved node does not: on overloaded hosts, some node is always slower than the others by chance.
func (d *Detector) findPoorPaths(now clock.Instant, candidates []totem.NodeID) {
	p, timeout := &d.progress, d.Monitor.Timeout
	candidate := func(id totem.NodeID) bool { return slices.Contains(candidates, id) }
	switch p.paths.compare(timeout, d.quorateWith); {
	case slices.ContainsFunc(p.paths.poor, func(id totem.NodeID) bool { return candidate(id) && !d.Responds(id) }):
		p.explainedAt = now
	case !slices.ContainsFunc(p.paths.poor, candidate) && p.starved == 0 && d.unexplained(now):
		p.paths.countQueued(timeout)
		p.paths.compare(timeout, d.quorateWith)
	}
	// Both an eviction and a withdrawal for a stall rest on these findings, so nodes with different settings still agree.
	if d.cfg.NoQuarantine {
		p.paths.poor = p.paths.poor[:0]
	}
}

// unexplained reports whether a stall, here or at another node, has lasted for the token timeout although all respond.
func (d *Detector) unexplained(now clock.Instant) bool {
	p := &d.progress
	long := func(p *path) bool { return p.report.Stall >= d.cfg.Token && d.current(now, p) }
	return now.Sub(p.explainedAt) >= d.cfg.Token && (now.Sub(p.since) >= d.cfg.Token || slices.ContainsFunc(p.paths.all, long))
}

// Probing reports whether there is a quarantine, or has recently been a stall.
func (d *Detector) Probing() bool { return d.progress.roundAt != 0 }

// Watches reports whether the detector has requested the probes to a node.
func (d *Detector) Watches(id totem.NodeID) bool { return d.progress.paths.find(id) != nil }

// targets omits the nodes that would not reply even if they were healthy.
func (d *Detector) targets(now clock.Instant, candidates []totem.NodeID) []totem.NodeID {
	var targets []totem.NodeID
	for _, id := range slices.Concat(candidates, d.quarantine.onProbation(), d.informants(now), d.Separated()) {
		if id != d.cfg.Self && (d.cfg.Echo || d.Replies(id)) {
			targets = with(targets, id)
		}
	}
	return targets
}

func (d *Detector) allReply(nodes []totem.NodeID) bool {
	return !slices.ContainsFunc(nodes, func(id totem.NodeID) bool { return id != d.cfg.Self && !d.Replies(id) })
}

func (d *Detector) quorateWith(others []totem.NodeID) bool {
	return d.cfg.Quorate != nil && d.cfg.Quorate(append(slices.Clip(others), d.cfg.Self))
}

func (d *Detector) current(now clock.Instant, p *path) bool {
	return p.reportedAt != 0 && now.Sub(p.reportedAt) <= time.Duration(d.Monitor.Timeout)*d.Monitor.Interval
}

// confirmed reports whether a quorum finds a node poor. Nodes that send no reports are taken to agree. So two nodes with a
// bad path between them can accuse each other, and then the lower ID stays.
func (d *Detector) confirmed(now clock.Instant, id totem.NodeID) bool {
	t := &d.progress.paths
	var witnesses, abstaining []totem.NodeID
	for _, p := range t.all {
		switch {
		case p.Answered == 0 || slices.Contains(t.poor, p.id):
		case !d.Replies(p.id):
			abstaining = append(abstaining, p.id)
		case d.current(now, p) && slices.Contains(p.report.Poor, id):
			witnesses = append(witnesses, p.id)
		}
	}
	// Delay alone needs witnesses, because bursts also delay the probes of healthy nodes. So does loss on all paths: it takes
	// single links down, and spares the short replies of the nodes that abstain.
	accused := t.find(id)
	lossy := (accused.missed&^accused.Answered).Count() >= tuning.PoorMargin && t.background < suspectMargin()
	if lossy && (id > d.cfg.Self || !slices.Contains(accused.report.Poor, d.cfg.Self)) {
		witnesses = append(witnesses, abstaining...)
	}
	return d.quorateWith(witnesses)
}

// blame applies the configured timeouts to the culprits that have missed most probes during the current stall. It returns
// those whose time is up.
func (d *Detector) blame(now, tokenAt clock.Instant, candidates []totem.NodeID) (failed []totem.NodeID) {
	p := &d.progress
	if p.stallTo != now {
		return nil
	}
	stall := now.Sub(p.since)
	during := pathmon.Latest(int(stall/d.Monitor.Interval) + 1 + d.Monitor.Timeout) // the probes that became overdue in the stall
	misses := func(id totem.NodeID) int {
		if path := p.paths.find(id); path != nil && slices.Contains(candidates, id) {
			return (path.missed & during).Count()
		}
		return 0
	}
	most := 0
	for _, id := range candidates {
		most = max(most, misses(id))
	}
	for _, id := range candidates {
		if !d.Culprit(id) || 2*misses(id) <= most {
			continue
		}
		r, path := d.quarantine.record(now, id), p.paths.find(id)
		since := max(p.since, p.accusedAt, path.excusedAt, path.inconclusiveAt)
		r.blame(now, since)
		if d.neverRecovers(now, id, candidates) {
			r.countFailure(&d.cfg, now, since)
			d.impose(now, r, candidates)
		}
		overdue := path.failsAfter(&d.Monitor, now, since.Add(d.cfg.detection()))
		if !overdue && !path.failsAfter(&d.Monitor, now, max(p.at, since).Add(d.cfg.Token)) {
			continue
		}
		r.countFailure(&d.cfg, now, since)
		// A node that is simply dead needs no quarantine.
		if overdue && path.Alive&pathmon.Latest(int(d.cfg.Consensus/d.Monitor.Interval)) != 0 ||
			r.failures > tuning.ToleratedFailures && path.failsAfter(&d.Monitor, now, r.failingSince.Add(d.cfg.detection())) {
			d.impose(now, r, candidates)
		}
		failingAt := min(r.blamedAt, cmp.Or(path.reportedAt, now))
		if overdue && now.Sub(since) >= d.deadline() && now.Sub(failingAt) >= d.cfg.Consensus && d.hasYielded(now, tokenAt, id) &&
			d.quorateWithout(candidates, append(failed, id)) {
			failed = append(failed, id)
		}
	}
	return failed
}

// neverRecovers reports whether the only poor node keeps being excused, although it responds too briefly for the ring to recover.
// Its own clock does not run then, so it cannot be declared failed. It must be told to withdraw, while it responds.
func (d *Detector) neverRecovers(now clock.Instant, id totem.NodeID, candidates []totem.NodeID) bool {
	p := &d.progress
	since := max(p.at, p.since, p.accusedAt)
	return now.Sub(since) >= d.cfg.detections(2) && len(p.paths.poor) == 1 && d.allReply(candidates) && d.Responds(id)
}

// hasYielded reports whether a culprit whose time is up has given up quorum. One that has stopped replying has done so by
// the rule of abandoned. A node without the extensions keeps quorum for as long as its membership changes fail, so no time proves it.
func (d *Detector) hasYielded(now, tokenAt clock.Instant, id totem.NodeID) bool {
	rounds := d.Monitor.Timeout + 2
	silent := d.progress.paths.find(id).Answered&pathmon.Latest(rounds) == 0 &&
		now.Sub(d.quarantine.since) >= time.Duration(rounds)*d.Monitor.Interval
	return d.Replies(id) && (d.terms.of(id) == nil || now.Sub(tokenAt) >= d.cfg.detection() || silent)
}

// Stall returns how long delivery has been stalled, or 0.
func (d *Detector) Stall(now clock.Instant) time.Duration {
	if now < d.stallsAt() {
		return 0
	}
	return now.Sub(d.progress.since)
}

// Report returns a probe for a node.
func (d *Detector) Report(now clock.Instant, to totem.NodeID, round uint8) wire.Health {
	h := wire.Health{Round: round, Uptime: now.Sub(d.quarantine.started), Poor: d.progress.paths.poor, Quarantined: d.quarantine.onProbation()}
	h.Stall = d.Stall(now)
	if d.cfg.separates() {
		h.Flags |= wire.HealthSeparates
	}
	if d.Quarantined(now, to) {
		h.Flags |= wire.HealthExcluded
	}
	if p := d.progress.paths.find(to); p != nil && now.Sub(max(p.excusedAt, p.inconclusiveAt)) <= tuning.Grace/2+2*d.Monitor.Interval {
		h.Flags |= wire.HealthExcused
	}
	return h
}

// Probed takes a probe or a reply.
func (d *Detector) Probed(now clock.Instant, from totem.NodeID, member bool, h *wire.Health) {
	p := &d.progress
	d.terms.replying = with(d.terms.replying, from)
	d.Suspicion.heard(now, from, nil, false) // a member that does not apply silence_timeout yet sends no heartbeats
	d.checkRestart(from, now.Add(-h.Uptime))
	d.followExclusion(now, from, member, h.Flags.Has(wire.HealthExcluded))
	if member && (h.Stall > 0 || len(h.Quarantined) > 0) {
		d.keepProbing(now)
	}
	if h.Flags.Has(wire.HealthReply) {
		d.Responded(now, from, h.Round, false)
		d.Suspicion.replied(now, from)
	}
	if path := p.paths.find(from); path != nil {
		if path.report, path.reportedAt = *h, now; h.Flags.Has(wire.HealthExcused) {
			path.excusedUsAt = now
		}
		running := pathmon.Latest(int(min(h.Uptime/d.Monitor.Interval, pathmon.Slots))) // a daemon does not answer for its predecessor
		path.watched, path.Sent, path.missed = path.watched&(running|1), path.Sent&running, path.missed&running
		if !member {
			path.report.Quarantined = nil
		} else if slices.Contains(h.Poor, d.cfg.Self) && !slices.Contains(p.paths.poor, from) {
			p.accusedAt = now
		}
	}
}

// Responded takes the response to any probe of the monitor.
func (d *Detector) Responded(now clock.Instant, from totem.NodeID, id uint8, full bool) {
	timely := d.Monitor.Responded(now, from, id, full)
	if p := d.progress.paths.find(from); p != nil {
		if p.update(&d.Monitor); timely {
			p.repliedAt = now
		}
	}
}

// Culprit reports whether a quorum finds that a node responds poorly.
func (d *Detector) Culprit(id totem.NodeID) bool { return slices.Contains(d.progress.culprits, id) }

// Responds reports whether a node has replied to a recent probe.
func (d *Detector) Responds(id totem.NodeID) bool {
	p := d.progress.paths.find(id)
	return p != nil && p.Answered&pathmon.Latest(d.Monitor.Timeout) != 0
}

// Healthier reports whether node a responds, and clearly better than b in the same rounds. A node that has just joined has had
// no time to miss probes.
func (d *Detector) Healthier(a, b totem.NodeID) bool {
	better, worse := d.progress.paths.find(a), d.progress.paths.find(b)
	return d.Responds(a) && worse != nil && (worse.missed&better.Sent).Count() >= 2*better.misses()+suspectMargin()
}
