package incident

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// account is one node's view of an incident, as it is sent to the others.
type account struct {
	// The sender was a member of the ring From, and its next one was To. It may have committed to any ring in between, so
	// the account belongs to the end of each of those.
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	// NearMiss accounts belong to the ring From itself, and are told apart by the last token before the outage.
	NearMiss bool   `json:"near_miss,omitempty"`
	TokenSeq uint32 `json:"token_seq,omitempty"`
	// Stall accounts belong to the latest stall of the ring From.
	Stall bool `json:"stall,omitempty"`
	// Gap accounts belong to no incident, and are told apart like near misses.
	Gap bool `json:"gap,omitempty"`

	Final  bool      `json:"final,omitempty"`
	Time   time.Time `json:"time"`
	Outage int64     `json:"outage_ms"`
	Facts  []fact    `json:"facts,omitempty"`
	// ID is the sender's number of the incident.
	ID uint64 `json:"id"`
}

// sendDelay is the pause between two accounts, and between two attempts to send one.
const sendDelay = 50 * time.Millisecond

func (r *Recorder) sendSoon() {
	if r.sendTimer == nil {
		r.sendTimer = r.env.Turns.After(sendDelay, r.send)
	}
}

// send multicasts the newest account that a member lacks. The next follows when this one has been delivered.
func (r *Recorder) send() {
	r.sendTimer, r.heldBack = nil, false
	if r.outage != nil { // its end calls sendSoon
		return
	}
	for _, rec := range slices.Backward(r.records) {
		nearMiss := rec.Kind == ipcmsg.IncidentNearMiss
		if nearMiss && (rec.Basis.From != r.ring.Seq || rec.began == 0) ||
			!slices.ContainsFunc(rec.Basis.Untold, func(id uint32) bool { return has(r.members, id) }) {
			continue
		}
		if len(r.env.Synchronizing()) > 0 { // in a large ring, one account from each member would prolong it
			r.heldBack = true
			return
		}
		a := account{
			ID: rec.ID, From: rec.Basis.From, To: rec.Basis.To, Final: !rec.Pending, Time: rec.Time, Outage: rec.Outage, Facts: rec.Basis.Own,
			Stall: rec.Kind == ipcmsg.IncidentStall,
		}
		if nearMiss {
			a.NearMiss, a.TokenSeq = true, rec.tokenSeq
		}
		if msg, err := json.Marshal(a); err == nil && !r.env.Multicast(msg) {
			r.sendSoon()
		}
		return
	}
}

// Receive takes an account. One that is malformed, or of a later format, is ignored.
func (r *Recorder) Receive(from uint32, msg []byte) {
	var a account
	if json.Unmarshal(msg, &a) != nil {
		return
	}
	switch {
	case a.Gap:
		r.receiveGap(&a)
	case from == r.env.Self:
		r.delivered(&a)
	case a.Stall:
		r.receiveStall(from, &a)
	case a.NearMiss:
		r.receiveNearMiss(from, &a)
	default:
		for _, rec := range r.records {
			b := &rec.Basis
			if rec.Cause == ipcmsg.CauseJoin || !has(b.Before, from) || b.From < a.From || b.From >= a.To {
				continue
			}
			if r.merge(rec, from, &a); rec.departure(from) != nil {
				return // an account explains one departure
			}
		}
	}
}

// delivered notes that the members have this node's account. Between the two configurations of a membership change, only
// those that stay are sure to.
func (r *Recorder) delivered(a *account) {
	for _, rec := range r.records {
		if rec.ID == a.ID && a.Final != rec.Pending {
			rec.Basis.Untold = slices.DeleteFunc(rec.Basis.Untold, func(id uint32) bool { return has(r.members, id) && !has(r.left, id) })
			rec.encoded = nil
			r.file.Changed()
		}
	}
	r.sendSoon()
}

func (r *Recorder) merge(rec *record, from uint32, a *account) {
	known := len(rec.Basis.Others)
	rec.Basis.Others = addFacts(rec.Basis.Others, a.Facts...)
	if a.Final && !has(rec.Basis.Reported, from) {
		rec.Basis.Reported = append(rec.Basis.Reported, from)
	}
	// A node that was down does not know when it left.
	if rec.Kind == ipcmsg.IncidentStart && rec.Outage == 0 && a.Outage > 0 {
		rec.Time, rec.Outage, known = a.Time, a.Outage, -1
	}
	if len(rec.Basis.Others) != known || rec.departure(from) != nil || rec.Cause == ipcmsg.CauseUnknown {
		r.update(rec)
	}
}

func (r *Recorder) receiveNearMiss(from uint32, a *account) {
	if a.From != r.ring.Seq {
		return
	}
	now := r.env.Turns.Now()
	sameRotation := func(tokenSeq uint32) bool {
		return min(tokenSeq-a.TokenSeq, a.TokenSeq-tokenSeq) < uint32(len(r.members))
	}
	for _, rec := range slices.Backward(r.records) {
		if rec.Kind != ipcmsg.IncidentNearMiss || rec.began == 0 || rec.Basis.From != a.From || (rec.Outage == 0) != (a.Outage == 0) {
			continue
		}
		// Without an outage it is an MTU black hole, which each node confirms at its own pace.
		if a.Outage == 0 && now.Sub(rec.began) < 2*pathmon.Slots*r.env.Monitor.Interval || a.Outage != 0 && sameRotation(rec.tokenSeq) {
			r.merge(rec, from, a)
			return
		}
	}
	if o := r.outage; o != nil && a.Outage != 0 && sameRotation(o.tokenSeq) {
		o.received = addFacts(o.received, a.Facts...)
		return
	}
	rec := r.newRecord(ipcmsg.IncidentNearMiss, now, time.Duration(a.Outage)*time.Millisecond)
	rec.Time, rec.tokenSeq, rec.Basis.Others = a.Time, a.TokenSeq, addFacts(nil, a.Facts...)
	r.add(rec)
	r.merge(rec, from, a)
	r.update(rec)
}
