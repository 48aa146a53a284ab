package incident

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// quorumState tracks the quorum of this node.
type quorumState struct {
	quorate bool
	ring    uint64  // the last quorate one
	loss    *record // until quorum returns
}

// Quorum takes each decision of the quorum provider. A node that has not yet had quorum cannot lose it.
func (r *Recorder) Quorum(quorate bool) {
	q := &r.quorum
	switch {
	case quorate:
		if rec := q.loss; rec != nil {
			r.timeQuorumLoss()
			rec.Basis.Regained = true
			r.explainQuorumLoss(rec)
		}
		*q = quorumState{quorate: true, ring: r.ring.Seq}
	case q.quorate:
		rec := r.newRecord(ipcmsg.IncidentQuorumLoss, r.env.Turns.Now(), 0)
		// It is explained by the changes that ended the rings in [From, To). Quorum may be given up before the next ring forms.
		if rec.Basis.From = q.ring; !r.env.Progress().Forming && len(r.left) == 0 {
			rec.Basis.To = r.ring.Seq
		}
		q.quorate, q.loss = false, rec
		r.add(rec)
		r.explainQuorumLoss(rec)
	}
}

// resumeQuorumLoss continues a loss that began before a live upgrade.
func (r *Recorder) resumeQuorumLoss() {
	for _, rec := range r.records {
		if rec.Kind == ipcmsg.IncidentQuorumLoss && rec.ID >= r.firstID && !rec.Basis.Regained {
			r.quorum.loss, rec.began = rec, r.env.Turns.Now().Add(-max(r.env.Wall().Sub(rec.Time), 0))
		}
	}
}

func (r *Recorder) timeQuorumLoss() {
	if rec := r.quorum.loss; rec != nil {
		rec.Outage, rec.encoded = r.env.Turns.Now().Sub(rec.began).Milliseconds(), nil
	}
}

func (r *record) explains(loss *record) bool {
	return r.Kind == ipcmsg.IncidentMembership && loss.Kind == ipcmsg.IncidentQuorumLoss &&
		loss.Basis.From <= r.Basis.From && r.Basis.From < loss.Basis.To
}

// reviseQuorumLosses follows the revision of a membership change.
func (r *Recorder) reviseQuorumLosses(change *record) {
	for _, rec := range r.records {
		if change.explains(rec) {
			r.explainQuorumLoss(rec)
		}
	}
}

func (r *Recorder) explainQuorumLoss(rec *record) {
	var change *record
	for _, c := range r.records {
		if c.explains(rec) && (change == nil || len(c.Left) > 0) {
			change = c
		}
	}
	lost := r.name(r.env.Self) + " lost quorum"
	switch {
	case change != nil:
		rec.Cause, rec.Pending, rec.Summary = change.Cause, change.Pending, lost+" when "+change.Summary
		rec.Members, rec.Ring, rec.Nodes = change.Members, change.Ring, slices.Clone(change.Nodes)
		for _, d := range change.Left {
			if d.Cause == ipcmsg.CauseUnknown && !has(rec.Nodes, d.Node) {
				rec.Nodes = append(rec.Nodes, d.Node)
			}
		}
		if rec.Cause == ipcmsg.CauseJoin {
			rec.Cause = ipcmsg.CauseVotesChanged
		}
		rec.Evidence = []string{fmt.Sprintf("Incident %d has the evidence.", change.ID)}
	case rec.Cause != "": // the change is still to come, or has left the history
	case rec.Basis.To > r.ring.Seq:
		rec.Cause, rec.Pending, rec.Summary = ipcmsg.CauseUnknown, true, lost+" during a membership change"
	default:
		rec.Cause, rec.Summary = ipcmsg.CauseVotesChanged, lost+": the votes, the expected votes or the quorum device changed"
		rec.Nodes = append(rec.Nodes, r.missing(rec)...)
	}
	if missing := r.missing(rec); len(missing) > 0 && (change != nil || len(rec.Evidence) == 0) {
		rec.Evidence = append(rec.Evidence, "Missing from the membership: "+namer(r.name).list(missing)+".")
	}
	if rec.Basis.Regained {
		rec.Evidence = append(rec.Evidence, "Quorum returned after "+millis(rec.Outage)+".")
	}
	r.update(rec)
}

func (r *Recorder) missing(rec *record) []uint32 {
	return slices.DeleteFunc(slices.Sorted(slices.Values(r.listed)), func(id uint32) bool { return has(rec.Members, id) })
}
