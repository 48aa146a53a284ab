package incident

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// fencingPhrases complete the name of the node in a summary.
var fencingPhrases = map[string]string{
	ipcmsg.CauseFenced:         " was fenced",
	ipcmsg.CauseFenceFailed:    " could not be fenced",
	ipcmsg.CauseFenceConfirmed: " was confirmed to be down by an administrator",
}

// Absences tells when and how the nodes outside the ring have left. Like Absent, it ignores earlier runs.
func (r *Recorder) Absences() ipcmsg.Absences {
	all := ipcmsg.Absences{Ring: r.ring.Seq}
	for _, id := range slices.Sorted(slices.Values(r.listed)) {
		a := ipcmsg.Absence{NamedNode: ipcmsg.NamedNode{ID: id, Name: r.names[id]}}
		if has(r.members, id) {
			all.Members = append(all.Members, a.NamedNode)
			continue
		}
		if rec := r.lastDeparture(id); rec != nil && rec.ID >= r.firstID {
			a.Seen, a.Clean = rec.Basis.From, rec.departure(id).Cause == ipcmsg.CauseCleanStop
		}
		all.Absent = append(all.Absent, a)
	}
	return all
}

// Fenced records a result of the fencing service, and reports whether it is valid. Retries that fail again add nothing.
func (r *Recorder) Fenced(result ipcmsg.FenceResult) bool {
	phrase, valid := fencingPhrases[result.Cause]
	nodes := []uint32{result.Node}
	if !valid || slices.ContainsFunc(r.records, func(rec *record) bool {
		return rec.ID >= r.firstID && rec.Cause == result.Cause && rec.Basis.From == result.Ring && slices.Equal(rec.Nodes, nodes)
	}) {
		return valid
	}
	detail := printable(ipcmsg.WithoutAgentOutput(result.Detail))
	rec := r.newRecord(ipcmsg.IncidentFencing, r.env.Turns.Now(), 0)
	rec.Cause, rec.Nodes, rec.Summary, rec.Evidence = result.Cause, nodes, r.name(result.Node)+phrase, []string{detail}
	rec.Basis = basis{From: result.Ring, To: result.Ring}
	r.add(rec)
	r.file.Changed()
	r.env.Log.Warningf("Incident %d: %s: %s", rec.ID, rec.Summary, detail)
	return true
}
