package incident

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/srp"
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
			cause := rec.departure(id).Cause
			a.Seen, a.Clean, a.Crashed = rec.Basis.From, cause == ipcmsg.CauseCleanStop, cause == ipcmsg.CauseDaemonCrash
			r.timeAbsence(&a, rec)
		} else if r.lastID-r.firstID < maxJoins { // no departure can have been dropped
			a.Silent = r.sinceJoin(id)
		}
		all.Absent = append(all.Absent, a)
	}
	return all
}

// timeAbsence adds the times of the incident in which a node has left.
func (r *Recorder) timeAbsence(a *ipcmsg.Absence, rec *record) {
	age, detection := r.age(rec), time.Duration(rec.Basis.Detection)*time.Millisecond
	present := max(r.sinceJoin(a.ID)-age, 0)
	held := min(r.timeouts.Hold, present) // the last token may have left that node so much earlier
	detection += detection / 8            // on an idle ring, the timeout starts only when the next hold ends
	a.Silent, a.Present, a.Detection, a.Unconfirmed = age+held, present-held, detection+held, rec.unconfirmed
}

// age returns the time since an incident began. Only one from before a live upgrade depends on the time of day.
func (r *Recorder) age(rec *record) time.Duration {
	if rec.began != 0 {
		return r.env.Turns.Now().Sub(rec.began)
	}
	return max(r.env.Wall().Sub(rec.Time), 0)
}

// sinceJoin returns the time since a node last joined, or else since the oldest incident of this run.
func (r *Recorder) sinceJoin(node uint32) (age time.Duration) {
	for _, rec := range slices.Backward(r.records) {
		if rec.ID < r.firstID {
			break
		}
		if age = r.age(rec); has(rec.Joined, node) {
			return age - time.Duration(rec.Outage)*time.Millisecond
		}
	}
	return age
}

// confirmingTokens is how many tokens after the local synchronization prove that all members have completed theirs.
const confirmingTokens = 3

// confirmRing counts those tokens.
func (r *Recorder) confirmRing(p srp.Progress) {
	if r.unconfirmed > 0 && !p.Forming && p.TokenAt != r.tokenAt && len(r.env.Synchronizing()) == 0 {
		r.unconfirmed--
	}
}

// disclose is encode for clients. The agent output that an earlier release has recorded stays in the file, for root.
func (r *record) disclose() []byte {
	if r.Cause != ipcmsg.CauseFenceFailed {
		return r.encode()
	}
	public := *r
	public.Evidence, public.encoded = slices.Clone(r.Evidence), nil
	public.DropAgentOutput()
	return public.encode()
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
