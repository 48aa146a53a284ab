package detector

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// forgiveness is the inverse of the share of time for which a node may stall the ring in the long run.
const forgiveness = 20

// decay returns how much of some stalled time still counts later.
func decay(stalled, elapsed time.Duration) time.Duration { return max(stalled-elapsed/forgiveness, 0) }

// budget is the debt that leads to a quarantine. One failure stays within it.
func (c *Config) budget() time.Duration { return max(c.detection()+grace, 10*time.Second) }

// longestProbation keeps a node that passes each probation and then fails from stalling the ring for a tenth of the time.
func (c *Config) longestProbation() time.Duration { return 12 * c.detection() }

// record is the account of a node that has stalled delivery.
type record struct {
	id totem.NodeID `handover:"id"`
	// debt is the stalled time that had not been forgiven at chargedAt.
	debt      time.Duration `handover:"debt"`
	chargedAt clock.Instant `handover:"chargedAt"`
	// openedAt is the first charge, and blamedAt the first for the last stall. lasted is the time between the last two stalls.
	openedAt clock.Instant `handover:"openedAt"`
	blamedAt clock.Instant `handover:"blamedAt"`
	lasted   time.Duration `handover:"lasted"`
	// attempts counts the merges with the node that have failed since it was last a member.
	attempts int `handover:"attempts"`

	// probation is the length of the last one. It ends at until, which is 0 afterwards.
	probation time.Duration `handover:"probation"`
	until     clock.Instant `handover:"until"`
	seenAt    clock.Instant `handover:"seenAt"` // the last reply during it
}

func (r *record) debtAt(now clock.Instant) time.Duration {
	return decay(r.debt, now.Sub(r.chargedAt))
}

// charge adds time of the stall that began at from.
func (r *record) charge(now, from clock.Instant, lost time.Duration) {
	switch {
	case r.debtAt(now) == 0 && r.until == 0:
		*r = record{id: r.id, openedAt: now, blamedAt: now}
	case from >= r.chargedAt:
		r.blamedAt, r.lasted = now, from.Sub(r.chargedAt)
	}
	r.debt, r.chargedAt = r.debtAt(now)+lost, now
}

func (h *quarantine) find(id totem.NodeID) *record {
	if i := slices.IndexFunc(h.records, func(r record) bool { return r.id == id }); i >= 0 {
		return &h.records[i]
	}
	return nil
}

func (h *quarantine) record(id totem.NodeID) *record {
	if h.find(id) == nil {
		h.records = append(h.records, record{id: id})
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

// dispensable reports whether the candidates have quorum without some nodes.
func (d *Detector) dispensable(candidates, nodes []totem.NodeID) bool {
	return !d.cfg.NoQuarantine && d.quorateWith(slices.DeleteFunc(slices.Clone(candidates), func(id totem.NodeID) bool {
		return id == d.cfg.Self || slices.Contains(nodes, id)
	}))
}

// impose starts a probation. It outlasts the time for which the node has worked between its failures.
func (d *Detector) impose(now clock.Instant, r *record, candidates []totem.NodeID) {
	if r.until != 0 || !d.dispensable(candidates, append(d.quarantine.onProbation(), r.id)) {
		return
	}
	// Two nodes without the extensions would merge again at once, and each attempt risks the membership of the healthy one.
	other := func(id totem.NodeID) bool { return id != r.id && id != d.cfg.Self && !d.Replies(id) }
	if !d.Replies(r.id) && slices.ContainsFunc(candidates, other) {
		return
	}
	r.probation = min(max(2*r.probation, r.lasted*5/4, d.cfg.detection()), d.cfg.longestProbation())
	r.until, r.seenAt = now.Add(r.probation), now
	d.cfg.Logf("Quarantining node %d: it keeps stalling delivery. It is readmitted after responding reliably for %d ms, "+
		"or when it restarts.", r.id, r.probation.Milliseconds())
}

// countAttempts follows a new ring. A sick node outside it can start merges that each fail too quickly to count as a stall.
func (d *Detector) countAttempts(now clock.Instant, members, failed []totem.NodeID) {
	const tolerated = 2
	// A merge cannot succeed with a ring that has a quarantined node. Two such nodes would relapse in turn, for ever.
	doomed := slices.ContainsFunc(failed, func(id totem.NodeID) bool { return d.Quarantined(now, id) })
	for i := range d.quarantine.records {
		switch r := &d.quarantine.records[i]; {
		case slices.Contains(members, r.id):
			r.attempts = 0
		case !doomed && slices.Contains(failed, r.id) && d.terms.of(r.id) == nil:
			if r.attempts++; r.attempts > tolerated {
				d.impose(now, r, members)
			}
		}
	}
}

// review restarts the probations of nodes that miss probes, and ends those that are over.
func (d *Detector) review(now clock.Instant) {
	q, t := &d.quarantine, &d.progress.paths
	for _, id := range q.onProbation() {
		r, p := q.find(id), t.find(id)
		if d.Responds(id) {
			r.seenAt = now
		}
		switch {
		case p == nil || now.Sub(r.seenAt) > d.cfg.longestProbation():
			d.Readmit(id, "it is down")
		case p.worseThan(t.baseline, suspectMargin) && p.missed&latest(d.cfg.patience()+1) != 0:
			r.until = now.Add(r.probation)
		case now >= r.until && p.answered&latest(d.cfg.patience()) != 0:
			d.Readmit(id, "it responds reliably")
		}
	}
	q.records = slices.DeleteFunc(q.records, func(r record) bool { return r.until == 0 && r.debtAt(now) == 0 })
	if now.Sub(q.excludedAt) > d.cfg.longestProbation() {
		d.endIsolation()
	}
}

// Readmit ends a node's probation. Its debt remains.
func (d *Detector) Readmit(id totem.NodeID, why string) {
	if r := d.quarantine.find(id); r != nil && r.until != 0 {
		r.until, d.quarantine.held = 0, without(d.quarantine.held, id)
		d.cfg.Logf("Node %d is no longer quarantined: %s.", id, why)
	}
}

// Needed ends all probations if the candidates lack quorum without them, and returns those of the nodes that respond.
func (d *Detector) Needed(candidates []totem.NodeID) (nodes []totem.NodeID) {
	excluded := d.quarantine.onProbation()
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

// checkRestart takes the time at which a node's daemon has started. A new daemon has no debt.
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
