package incident

import (
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// The history keeps the newest incidents of each class, so that joins and near misses cannot push out a failure.
const (
	maxChanges    = 200
	maxJoins      = 100
	maxNearMisses = 100
	maxStalls     = 100 // with losses of quorum
)

type history struct {
	records []*record // oldest first
	lastID  uint64
	// firstID is the first incident of this run of the daemon, live upgrades included.
	firstID uint64
	// Counts since this process started.
	failures, nearMisses uint64
}

func limitOf(r *record) (class, limit int) {
	switch {
	case r.Cause == ipcmsg.CauseJoin:
		return 0, maxJoins
	case r.Kind == ipcmsg.IncidentNearMiss || r.Kind == ipcmsg.IncidentRejected:
		return 1, maxNearMisses
	case r.Kind == ipcmsg.IncidentStall || r.Kind == ipcmsg.IncidentQuorumLoss:
		return 3, maxStalls
	}
	return 2, maxChanges
}

func (r *Recorder) add(rec *record) {
	r.lastID++
	rec.ID = r.lastID
	rec.revise(r.env.Self, r.name)
	if rec.Failure() {
		r.failures++
	} else if rec.Kind == ipcmsg.IncidentNearMiss {
		r.nearMisses++
	}
	r.records = append(r.records, rec)
	class, limit := limitOf(rec)
	for i, old := range slices.Backward(r.records) {
		if c, _ := limitOf(old); c == class {
			if limit--; limit < 0 {
				r.records = slices.Delete(r.records, i, i+1)
				return
			}
		}
	}
}

// update revises an incident and stores it. It logs the result, unless the probes may yet decide an unknown cause.
func (r *Recorder) update(rec *record) {
	rec.revise(r.env.Self, r.name)
	r.file.Changed()
	defer r.reviseQuorumLosses(rec)
	if rec.logged == rec.Cause || rec.Pending && rec.Cause == ipcmsg.CauseUnknown {
		return
	}
	log, revised := r.env.Log.Warningf, ""
	if ipcmsg.Planned(rec.Cause) {
		log = r.env.Log.Infof
	}
	if rec.logged != "" {
		revised = ", revised"
	}
	rec.logged = rec.Cause
	const loggedEvidence = 3
	outage := "Outage of " + millis(rec.Outage) + " at"
	if rec == r.quorum.loss {
		outage = "Without quorum since"
	}
	log("Incident %d%s: %s. %s %s.%s", rec.ID, revised, rec.Summary, outage, rec.Time.Format(time.RFC3339),
		strings.Join(append([]string{""}, rec.Evidence[:min(len(rec.Evidence), loggedEvidence)]...), " "))
}

// lastDeparture returns the incident since which a node is absent, or nil.
func (h *history) lastDeparture(node uint32) *record {
	for _, rec := range slices.Backward(h.records) {
		if d := rec.departure(node); d != nil {
			if d.Returned != nil {
				return nil
			}
			return rec
		}
	}
	return nil
}

func (r *Recorder) returned(nodes []uint32) {
	now := stamp(r.env.Wall())
	for _, id := range nodes {
		if rec := r.lastDeparture(id); rec != nil {
			rec.departure(id).Returned, rec.encoded = &now, nil
		}
	}
}

// Incidents returns the newest incidents as JSON, newest first. A limit of 0 returns all.
func (h *history) Incidents(limit int) (list [][]byte) {
	for _, rec := range slices.Backward(h.records) {
		if list = append(list, rec.disclose()); len(list) == limit {
			break
		}
	}
	return list
}

// Counts returns the unplanned membership changes and the near misses that this process has recorded.
func (h *history) Counts() (failures, nearMisses uint64) { return h.failures, h.nearMisses }

// Absent calls each for the nodes that have left during this run and not returned. What an earlier run saw may be outdated.
func (r *Recorder) Absent(each func(node uint32, cause string, since time.Time)) {
	for _, id := range slices.Sorted(slices.Values(r.listed)) {
		if has(r.members, id) {
			continue
		}
		if rec := r.lastDeparture(id); rec != nil && rec.ID >= r.firstID {
			each(id, rec.departure(id).Cause, rec.Time)
		}
	}
}
