package incident

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// run is the state of the daemon as the file has it. The next start reads from it how this run ended.
type run struct {
	State string `json:"state"`
	Boot  boot   `json:"boot"`
	// Ring and Members are the last ring. Outage is set from the loss of its token until the next ring.
	Ring    uint64       `json:"ring"`
	Members []uint32     `json:"members,omitempty"`
	Outage  *savedOutage `json:"outage,omitempty"`
	// End and Time say how and when a daemon in stateEnded left.
	End  *fact     `json:"end,omitempty"`
	Time time.Time `json:"time,omitzero"`

	previous *run
}

const (
	stateRunning = "running"
	stateEnded   = "ended"
	// stateReplaced is written before a live upgrade, because the successor may be a release that keeps no history.
	stateReplaced = "replaced"
)

type savedOutage struct {
	Time   time.Time `json:"time"`
	Millis int64     `json:"ms"`
	Facts  []fact    `json:"facts,omitempty"`
}

// Start begins a run. The first ring records how the previous one ended.
func (r *Recorder) Start() { r.run.State, r.firstID = stateRunning, r.lastID+1 }

// Resume continues a run after a live upgrade, on the given ring.
func (r *Recorder) Resume(ring totem.RingID, members []totem.NodeID) {
	if p := r.run.previous; p == nil || p.State != stateReplaced || p.Ring != ring.Seq {
		r.firstID = r.lastID + 1
	}
	r.ring, r.members, r.linksUpAt = ring, numbers(members), r.env.Turns.Now()
	r.run.State, r.run.Ring, r.run.Members = stateRunning, ring.Seq, r.members
	r.resumeQuorumLoss()
	r.file.Changed()
	r.sendSoon()
}

// Release stores the history for a successor process, and reports whether that is complete. Until Reclaim, the file makes
// no claim about how this run ended.
func (r *Recorder) Release() bool {
	if r.run.State != stateReplaced {
		r.run.State = stateReplaced
		r.file.Changed()
	}
	return r.file.Settled()
}

// Reclaim undoes Release after a failed live upgrade.
func (r *Recorder) Reclaim() {
	if r.run.State == stateReplaced {
		r.run.State = stateRunning
		r.file.Changed()
	}
}

// Close records why the daemon exits. It is called after the loop has ended, and waits for the disk.
func (r *Recorder) Close(why wire.Departure) {
	if r.members == nil { // the file still describes the previous run
		return
	}
	end := departureFact(r.env.Self, why)
	r.run.State, r.run.End, r.run.Time = stateEnded, &end, stamp(r.env.Wall())
	r.file.Close()
	r.run.Boot.unmark()
}

// started records the first ring of a run.
func (r *Recorder) started() {
	now, p := r.env.Turns.Now(), r.run.previous
	rec := r.newRecord(ipcmsg.IncidentStart, now, 0)
	r.linksUpAt = now
	if p == nil {
		rec.Cause, rec.Nodes, rec.Summary = ipcmsg.CauseJoin, []uint32{r.env.Self}, r.name(r.env.Self)+" started"
	} else {
		returned := rec.Time
		rec.Left = []ipcmsg.Departure{{Node: r.env.Self, Returned: &returned}}
		// A power failure can lose the last write of the ring ID.
		rec.Basis.From, rec.Basis.To = p.Ring, max(r.ring.Seq, p.Ring+1)
		if p.State == stateEnded && p.Outage == nil { // any later ring was that of a daemon without a history
			rec.Basis.To = p.Ring + 1
		}
		rec.Basis.Before, rec.Basis.Untold = p.Members, without(p.Members, r.env.Self)
		r.describeEnd(rec, p)
	}
	r.returned(without(r.members, r.env.Self))
	r.add(rec)
	r.update(rec)
}

// describeEnd adds how the previous run ended.
func (r *Recorder) describeEnd(rec *record, p *run) {
	end, later := fact{Kind: factDied, Node: r.env.Self}, "its daemon died"
	switch {
	case p.State == stateEnded && p.End != nil:
		end, later, rec.Time = *p.End, "its daemon exited", p.Time
		end.Node = r.env.Self
	case p.State != stateRunning:
		end.Kind, later = factNoRecord, "its daemon ended"
	case r.run.Boot.ID != p.Boot.ID && r.run.Boot.ID != "" && p.Boot.ID != "":
		end.Kind, end.Time, later = factRebooted, r.run.Boot.time, "its host restarted, as it does when it is fenced"
	case p.Boot.Marked && r.run.Boot.markerLost:
		end.Kind, later = factRebooted, "its host restarted, as it does when it is fenced"
	}
	if p.Outage == nil {
		rec.Basis.Own = []fact{end}
		return
	}
	// The outage came first, so the end of the run is not its cause.
	rec.Time = p.Outage.Time
	rec.Basis.Own = addFacts(slices.Clone(p.Outage.Facts), fact{Kind: factEndedLater, Node: r.env.Self, Millis: p.Outage.Millis, Text: later})
}
