package detector

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// An eviction is a power cycle, so the configured timeouts decide it. A failure is a stall that outlasts the token timeout, and
// shorter ones never count.

func (c *Config) detections(n int) time.Duration { return time.Duration(n) * c.detection() }

func (c *Config) longestProbation() time.Duration { return c.detections(tuning.LongestProbation) }

// record is the history of a node that has stalled delivery.
type record struct {
	id totem.NodeID `handover:"id"`
	// The node was first blamed at openedAt. For the last stall, it was blamed from blamedAt to chargedAt.
	openedAt  clock.Instant `handover:"openedAt"`
	blamedAt  clock.Instant `handover:"blamedAt"`
	chargedAt clock.Instant `handover:"chargedAt"`

	// The series of failures has lasted from failingSince to failingUntil: the end of the last one, or the node's return.
	failures     int           `handover:"failures,optional"`
	evictions    int           `handover:"evictions,optional"`
	failingSince clock.Instant `handover:"failingSince,optional"`
	failingUntil clock.Instant `handover:"failingUntil,optional"`
	evicted      bool          `handover:"evicted,optional"` // and has not returned
	// served is set if the node has completed a probation since it was last a member.
	served bool `handover:"-"`

	// probation is the length of the last one. It ends at until, which is 0 afterwards.
	probation time.Duration `handover:"probation"`
	until     clock.Instant `handover:"until"`
	seenAt    clock.Instant `handover:"seenAt"` // the last reply during it
	// evidence is what the probes showed when it began. The log, the status and the incident quote it.
	evidence string `handover:"evidence,optional"`

	// A rollback to release 0.4.0 requires these.
	Attempts int           `handover:"attempts"`
	Debt     time.Duration `handover:"debt"`
	Lasted   time.Duration `handover:"lasted"`
}

// blame is called throughout the stall that began at from.
func (r *record) blame(now, from clock.Instant) {
	if from >= r.chargedAt {
		r.blamedAt = now
	}
	r.chargedAt = now
}

// countFailure is called throughout the failure that began at from.
func (r *record) countFailure(c *Config, now, from clock.Instant) {
	switch {
	case r.failures == 0 || from.Sub(r.failingUntil) > c.detections(tuning.SeriesGap):
		r.failures, r.evictions, r.failingSince = 1, 0, from
	case r.blamedAt > r.failingUntil:
		r.failures++
	}
	r.failingUntil = now
}

func (h *quarantine) find(id totem.NodeID) *record {
	if i := slices.IndexFunc(h.records, func(r record) bool { return r.id == id }); i >= 0 {
		return &h.records[i]
	}
	return nil
}

func (h *quarantine) record(now clock.Instant, id totem.NodeID) *record {
	if h.find(id) == nil {
		h.records = append(h.records, record{id: id, openedAt: now})
	}
	return h.find(id)
}

func (h *quarantine) onProbation() (nodes []totem.NodeID) {
	for _, r := range h.records {
		if r.until != 0 {
			nodes = append(nodes, r.id)
		}
	}
	return nodes
}

// Probations returns the remaining time of each probation. It is 0 for those that only other members have imposed.
func (d *Detector) Probations(now clock.Instant) map[totem.NodeID]time.Duration {
	left := map[totem.NodeID]time.Duration{}
	for _, p := range d.progress.paths.all {
		for _, id := range p.report.Quarantined {
			if id != d.cfg.Self && d.current(now, p) {
				left[id] = 0
			}
		}
	}
	for _, id := range d.quarantine.onProbation() {
		left[id] = max(d.quarantine.find(id).until.Sub(now), 0)
	}
	return left
}

// Evidence returns what the probes showed of the nodes that this one has put on probation.
func (d *Detector) Evidence() map[totem.NodeID]string {
	evidence := map[totem.NodeID]string{}
	for _, id := range d.quarantine.onProbation() {
		evidence[id] = d.quarantine.find(id).evidence
	}
	return evidence
}

// dispensable reports whether some of the candidates may be quarantined.
func (d *Detector) dispensable(candidates, nodes []totem.NodeID) bool {
	return !d.cfg.NoQuarantine && d.quorateWithout(candidates, nodes)
}

func (d *Detector) quorateWithout(candidates, nodes []totem.NodeID) bool {
	return d.quorateWith(slices.DeleteFunc(slices.Clone(candidates), func(id totem.NodeID) bool {
		return id == d.cfg.Self || slices.Contains(nodes, id)
	}))
}

// impose starts a probation. From the third eviction of a series on, its length doubles each time.
func (d *Detector) impose(now clock.Instant, r *record, candidates []totem.NodeID) {
	if r.until != 0 || !d.dispensable(candidates, append(d.quarantine.onProbation(), r.id)) {
		return
	}
	// Two nodes without the extensions would merge again at once, and each attempt risks the membership of the healthy one.
	other := func(id totem.NodeID) bool { return id != r.id && id != d.cfg.Self && !d.Replies(id) }
	if !d.Replies(r.id) && slices.ContainsFunc(candidates, other) {
		return
	}
	earlier := r.evictions
	if r.evicted {
		earlier--
	}
	if earlier < tuning.ToleratedFailures {
		r.probation = min(tuning.ShortProbation, d.cfg.detection())
	} else {
		r.probation = pathmon.Backoff{First: d.cfg.detection(), Longest: d.cfg.longestProbation()}.Nth(earlier - tuning.ToleratedFailures)
	}
	r.until, r.seenAt = now.Add(r.probation), now
	r.evidence = d.Monitor.Path(r.id).Describe(now)
	d.cfg.Logf("Quarantining node %d: it keeps stalling delivery (%s). It is readmitted after responding reliably for %d ms, "+
		"or when it restarts.", r.id, r.evidence, r.probation.Milliseconds())
}

// Silenced takes a proposal. If silence_timeout explains why a node has failed, that is a failure, although the token timeout has
// not passed. It counts on all members, also on those that adopt it just before their own timeout, but not on an evicted node.
func (d *Detector) Silenced(now clock.Instant, candidates, failed []totem.NodeID) {
	for _, id := range d.Suspicion.lost {
		if !slices.Contains(failed, id) || d.inMinority() || !d.quorateWithout(candidates, failed) {
			continue
		}
		r := d.quarantine.record(now, id)
		r.blame(now, d.Suspicion.since)
		if r.countFailure(&d.cfg, now, d.Suspicion.since); r.failures > tuning.ToleratedFailures {
			d.impose(now, r, candidates)
		}
	}
}

// countEvictions follows a new ring.
func (d *Detector) countEvictions(now clock.Instant, members []totem.NodeID) {
	for i := range d.quarantine.records {
		r := &d.quarantine.records[i]
		switch was, is := d.terms.of(r.id) != nil, slices.Contains(members, r.id); {
		case is:
			if r.evicted {
				r.failingUntil = now
			}
			r.served, r.evicted = false, false
		case was:
			// It also leaves the ring of this node when this node is the one at fault.
			if r.evicted = r.until != 0 || r.chargedAt > d.progress.since; r.evicted {
				r.evictions++
			}
			// A slow node can withdraw before its late responses show that its time is up. It would return at once.
			if r.evicted && d.Replies(r.id) && d.Monitor.Path(r.id).Late&pathmon.Latest(d.Monitor.Timeout) != 0 {
				d.impose(now, r, members)
			}
		}
	}
}

// review restarts the probations of nodes that miss probes, and ends those that are over.
func (d *Detector) review(now, tokenAt clock.Instant) {
	q, t := &d.quarantine, &d.progress.paths
	// A broken ring keeps its probations, so that Needed can recall a node in time. A backlog does not: it can outlast any watchdog.
	intact := now.Sub(d.progress.stallTo) > tuning.ProbeTimeout || now.Sub(tokenAt) < tuning.Outage
	for _, id := range q.onProbation() {
		r, p := q.find(id), t.find(id)
		if d.Responds(id) {
			r.seenAt = now
		}
		switch {
		case p == nil || now.Sub(r.seenAt) > d.cfg.longestProbation():
			d.Readmit(id, "it is down")
		case p.worseThan(t.baseline, suspectMargin()) && p.missed&pathmon.Latest(d.Monitor.Timeout+1) != 0:
			r.until = now.Add(r.probation)
		case now >= r.until && d.Responds(id) && intact:
			d.Readmit(id, "it responds reliably")
			r.served = true
		}
	}
	q.records = slices.DeleteFunc(q.records, func(r record) bool {
		return r.until == 0 && now.Sub(max(r.chargedAt, r.failingUntil, r.seenAt)) > d.cfg.longestProbation()
	})
	if now.Sub(q.excludedAt) > d.cfg.longestProbation() {
		d.endIsolation()
	}
}

// Readmit ends a node's probation. Its series of failures continues.
func (d *Detector) Readmit(id totem.NodeID, why string) {
	if r := d.quarantine.find(id); r != nil && r.until != 0 {
		r.until, d.quarantine.held = 0, without(d.quarantine.held, id)
		d.cfg.Logf("Node %d is no longer quarantined: %s.", id, why)
	}
}

// Needed ends all probations if the candidates lack quorum without them, and returns those of the nodes that respond.
// That includes candidates that are just returning from one.
func (d *Detector) Needed(candidates []totem.NodeID) (nodes []totem.NodeID) {
	var excluded []totem.NodeID
	for _, r := range d.quarantine.records {
		if r.until != 0 || r.served && slices.Contains(candidates, r.id) {
			excluded = append(excluded, r.id)
		}
	}
	if len(excluded) == 0 || d.dispensable(candidates, excluded) {
		return nil
	}
	why := "its votes are needed for quorum"
	if d.cfg.NoQuarantine {
		why = "totem.quarantine is off"
	}
	for _, id := range excluded {
		if d.Readmit(id, why); d.Responds(id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// checkRestart takes the time at which a node's daemon has started. A new daemon starts without failures.
func (d *Detector) checkRestart(id totem.NodeID, started clock.Instant) {
	if r := d.quarantine.find(id); r != nil && started > r.openedAt {
		d.forget(id, "it has restarted")
	}
}

// Proposed takes the ring sequence number in a JOIN, and that of this node. It is the only sign that a node without the
// extensions has restarted: rings are numbered in steps of four, and a start adds one.
func (d *Detector) Proposed(from totem.NodeID, theirs, ours uint64) {
	if d.quarantine.find(from) != nil && !d.Replies(from) && (theirs-ours)%4 != 0 {
		d.forget(from, "it has restarted")
	}
}

func (d *Detector) forget(id totem.NodeID, why string) {
	d.Readmit(id, why)
	d.quarantine.records = slices.DeleteFunc(d.quarantine.records, func(r record) bool { return r.id == id })
	if p := d.progress.paths.find(id); p != nil {
		*p = path{id: id}
	}
}
