package fencecore

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

const (
	// busyInterval is the time between two rounds while a record is open, and idleInterval otherwise.
	busyInterval = 200 * time.Millisecond
	idleInterval = 5 * time.Second
	// claimDelay lets a process that knows more about a delegated fence claim it first.
	claimDelay = 2 * time.Second
)

// Executor claims the open records, and makes an attempt for each claim that it has won. The zero value is ready for use.
//
// A round is Step, then Reconcile if the daemon responds. The host makes one after each change of the observation, after
// Finished, and when Interval has passed. Times are readings of a monotonic clock.
type Executor struct {
	jobs    []*job
	runs    uint64
	settled bool // the last round could act on the current state
	actions []Action
}

// job is what this process knows about an open record.
type job struct {
	key     fencing.Key
	since   time.Duration // when it first saw the record
	retryAt time.Duration
	target  ipcmsg.Absence
	lost    time.Duration // when the last ring with the target stopped
	policy  Policy
	race    *race    // nil without one
	attempt *attempt // nil without one
}

// Step ends the attempts that have no claim, quorum or absent target any longer, and continues the others. Only Step starts
// agents, so o must be fresh.
func (x *Executor) Step(now time.Duration, o Observation) []Action {
	x.settled = false
	x.jobs = slices.DeleteFunc(x.jobs, func(j *job) bool {
		i := slices.IndexFunc(o.Entries, func(e Entry) bool { return e.Record.Key == j.key && !e.Record.State.Down() })
		switch {
		case j.attempt == nil:
		case i < 0 || o.Entries[i].Executor != o.Self || !o.Quorum || slices.Contains(o.Nodes, j.key.Node):
			j.attempt.cancel()
			j.attempt, j.retryAt = nil, j.nextAttempt(now, o.Wall)
		default:
			j.attempt.step(now, o)
		}
		return i < 0
	})
	return x.take()
}

// Reconcile compares the records with the ring. The daemon must be asked after o was taken, so that it knows all rings that
// the records name.
func (x *Executor) Reconcile(now time.Duration, o Observation, ring ipcmsg.Absences, policy Policy) []Action {
	x.settled = o.Current || !o.Quorum
	if !o.Current || !o.Quorum {
		return nil
	}
	for _, e := range o.Entries {
		target, open := x.review(e, o.Self, ring)
		if !open {
			continue
		}
		j := x.job(now, e.Record.Key)
		outdated := target.Seen < e.Record.Seen // another node has had it as a member since
		if outdated {
			target = ipcmsg.Absence{NamedNode: target.NamedNode}
			j.lost = j.since
		}
		switch j.update(now, target, ring, policy); {
		case e.Executor == o.Self && j.attempt == nil:
			j.attempt = &attempt{x: x, job: j, node: o.Self.Node, unseen: e.Record.Seen == 0}
		case policy.Delegated && (policy.Elsewhere || outdated) && now < j.since+claimDelay:
		case e.Executor == replica.Client{} && (e.Record.State == fencing.Pending || now >= j.retryAt):
			x.emit(Submit{Op: fencing.OpClaim, Key: j.key})
		}
	}
	return x.take()
}

func (j *job) update(now time.Duration, target ipcmsg.Absence, ring ipcmsg.Absences, policy Policy) {
	j.target, j.lost = target, min(j.lost, now-target.Silent) // a late response only makes it look more recent
	if j.attempt != nil && policy.Err != nil {
		return
	}
	if j.attempt != nil && !j.attempt.concluded && policy.Delegated != j.policy.Delegated {
		j.attempt.cancel()
		j.attempt = nil
	}
	j.policy, j.race = policy, newRace(policy, ring, target, j.lost)
}

// nextAttempt returns when to claim a failed record again.
func (j *job) nextAttempt(now time.Duration, wall time.Time) time.Duration {
	switch at := now + j.policy.RetryInterval; {
	case j.policy.Delegated && !j.policy.Elsewhere: // its result may come at any time
		return now + retryPause
	case j.race != nil:
		return j.race.advance(now, wall, at)
	default:
		return at
	}
}

// review corrects a record that the ring contradicts, and reports whether its node has to be fenced.
func (x *Executor) review(e Entry, self replica.Client, ring ipcmsg.Absences) (target ipcmsg.Absence, open bool) {
	key := e.Record.Key
	i := slices.IndexFunc(ring.Absent, func(a ipcmsg.Absence) bool { return a.ID == key.Node })
	switch {
	case isMember(ring, key.Node), i >= 0 && !key.Covers(ring.Absent[i]), i < 0 && e.Executor == self:
		x.emit(Submit{Op: fencing.OpWithdraw, Key: key})
	case i < 0, e.Record.State.Down(): // the former is not in this node's nodelist
	case ring.Absent[i].Clean && ring.Absent[i].Seen >= e.Record.Seen: // the requester has not seen it stop
		x.emit(Submit{Op: fencing.OpRequest, Key: key, Seen: ring.Absent[i].Seen, Clean: true})
	default:
		return ring.Absent[i], true
	}
	return target, false
}

// Finished takes the result of an agent.
func (x *Executor) Finished(now time.Duration, run uint64, err error) []Action {
	for _, j := range x.jobs {
		if j.attempt != nil && j.attempt.run == run {
			j.attempt.finished(now, err)
		}
	}
	return x.take()
}

// NeedsServices reports whether the next Step needs [Observation.Services].
func (x *Executor) NeedsServices() bool {
	return slices.ContainsFunc(x.jobs, func(j *job) bool { return j.attempt != nil && j.attempt.inTurn })
}

// Interval returns the time until the next round.
func (x *Executor) Interval(now time.Duration) time.Duration {
	if x.settled && len(x.jobs) == 0 {
		return idleInterval
	}
	interval := busyInterval
	for _, j := range x.jobs {
		if a := j.attempt; a != nil && a.waiting() {
			interval = min(interval, max(a.due-now, 0))
		}
	}
	return interval
}

func (x *Executor) job(now time.Duration, key fencing.Key) *job {
	i := slices.IndexFunc(x.jobs, func(j *job) bool { return j.key == key })
	if i < 0 {
		i, x.jobs = len(x.jobs), append(x.jobs, &job{key: key, since: now, lost: now})
	}
	return x.jobs[i]
}

func (x *Executor) emit(a Action) { x.actions = append(x.actions, a) }

func (x *Executor) take() (actions []Action) {
	actions, x.actions = x.actions, nil
	return actions
}

func isMember(ring ipcmsg.Absences, node uint32) bool {
	return slices.ContainsFunc(ring.Members, func(n ipcmsg.NamedNode) bool { return n.ID == node })
}
