package detector

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/earshot"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// maxReport is the size of a frame with a connectivity report. It fits into one packet.
const maxReport = 1200

// AppendReport appends this node's view of the matrix to a frame. Mostly that is nothing.
func (d *Detector) AppendReport(frame []byte, now clock.Instant, ring Ring) []byte {
	d.reports = d.matrix.Report(now, d.reports[:0], ring.ID, ring.Members)
	return wire.AppendHearings(frame, maxReport, d.reports)
}

// cliqueDelay is how long an exclusion must be unchanged. The reports of one fault arrive one by one, and heavy loss silences
// random paths for a moment. A path that has broken the ring is still confirmed within the consensus timeout.
func (d *Detector) cliqueDelay() time.Duration {
	return max(d.cfg.Merge, (d.cfg.Consensus-d.matrix.Window)/2)
}

// Update recomputes the clique. An exclusion takes effect after cliqueDelay, and ends at once. A working majority gives up no
// member, and a broken ring only after the timeouts.
func (d *Detector) Update(now clock.Instant, ring Ring) {
	a := d.matrix.Apart(now, ring.ID, ring.Members)
	if d.harmsMajority(&a, ring) {
		a = earshot.Apart{}
	}
	if !slices.Equal(a.Shut, d.proposed) {
		d.proposed, d.proposedAt = a.Shut, now
	}
	protected := func(id totem.NodeID) bool {
		return ring.has(id) && !d.inMinority() || ring.protects(id)
	}
	if len(a.Shut) == 0 || now.Sub(d.proposedAt) >= d.cliqueDelay() && !slices.ContainsFunc(a.Shut, protected) {
		d.verdict = a
	}
}

// harmsMajority reports whether a clique would split a majority that has lost its ring, either for the sake of an outsider, or
// although a failure has left neither side a quorum.
func (d *Detector) harmsMajority(a *earshot.Apart, ring Ring) bool {
	member := func(id totem.NodeID) bool {
		return (id == d.cfg.Self || d.terms.of(id) != nil) && !slices.Contains(ring.Failed, id)
	}
	if ring.Members != nil || !slices.ContainsFunc(a.Shut, member) || d.inMinority() {
		return false
	}
	return len(ring.Failed) > 0 && !d.cfg.Quorate(a.With) && !d.cfg.Quorate(a.Shut) ||
		!slices.ContainsFunc(a.Pairs, func(p [2]totem.NodeID) bool { return member(p[0]) && member(p[1]) })
}

// Clique returns the result of Update. It excludes nobody unless there is a partial partition.
func (d *Detector) Clique() *earshot.Apart { return &d.verdict }

// Alive reports whether any node has just received from another.
func (d *Detector) Alive(now clock.Instant, id totem.NodeID) bool { return d.matrix.Calls(now, id) }

// CliqueChanged reports whether other nodes are excluded than at its last call.
func (d *Detector) CliqueChanged() bool {
	changed := !slices.Equal(d.verdict.Shut, d.announced)
	d.announced = d.verdict.Shut
	return changed
}

// Refuses reports whether to ignore a frame with which a node would start or join a membership change. on is the ring that
// the frame belongs to, if any.
func (d *Detector) Refuses(from totem.NodeID, on totem.RingID) bool {
	return slices.Contains(d.verdict.Shut, from) || slices.Contains(d.verdict.Rings, on)
}

// Invitation returns a live node of the clique that is missing from the ring, or 0. It replaces MERGE_DETECT,
// which an excluded C node would answer.
func (d *Detector) Invitation(now clock.Instant, ring Ring) totem.NodeID {
	for _, id := range d.verdict.With {
		if !ring.has(id) && d.matrix.Calls(now, id) && !d.Barred(now, id) {
			return id
		}
	}
	return 0
}

// NextHeartbeat returns the time until the next heartbeat of a member, or 0 for none. All members send them while one knows
// of a live node outside the ring, and the representative while any node is missing. A node that has stopped sending JOINs
// sends them if the commit token is late.
func (d *Detector) NextHeartbeat(now clock.Instant, ring Ring) time.Duration {
	var after time.Duration
	switch {
	case d.cfg.Off:
	case ring.Members == nil:
		after = d.matrix.Window / 2
	case d.matrix.Needed(now, ring.Members):
		after = d.matrix.Window / 8
	case ring.ID.Rep == d.cfg.Self && d.matrix.Missing(ring.Members):
		after = d.matrix.Window / 4
	}
	d.matrix.Call(now, after > 0)
	return after
}

// MergeInterval returns the time until the next MERGE_DETECT. It grows while nothing arrives from outside the ring: if this
// node only sends, each MERGE_DETECT interrupts the ring of C nodes, which have no quarantine.
func (d *Detector) MergeInterval(members []totem.NodeID) time.Duration {
	// The only other node, if it has the extensions, tells this one from a clone by these frames.
	if d.cfg.Off || !d.matrix.Missing(members) || len(d.cfg.Nodes) == 2 && d.allReply(d.cfg.Nodes) {
		return d.cfg.Merge
	}
	return pathmon.Backoff{First: d.cfg.Merge, Longest: d.cfg.Merge * time.Duration(tuning.MergeBackoff)}.Nth(d.unanswered)
}

// MergeDetectSent counts a MERGE_DETECT.
func (d *Detector) MergeDetectSent() { d.unanswered++ }
