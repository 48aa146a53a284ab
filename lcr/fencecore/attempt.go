package fencecore

import (
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
)

// retryPause is the time between two runs of the same agent.
const retryPause = time.Second

// attempt is one pass over the agents of a node.
type attempt struct {
	x      *Executor
	job    *job
	node   uint32 // this one
	unseen bool   // no requester has had the target as a member

	due       time.Duration // of the next step
	reason    string        // for the present wait, as logged
	inTurn    bool          // only the services remain to be checked
	agents    []Agent       // those that are left, with the retries that they have left
	started   bool
	run       uint64        // 0 unless an agent is running
	deadline  time.Duration // of that run, or 0
	failures  []string
	concluded bool
}

func (a *attempt) waiting() bool { return !a.concluded && a.run == 0 }

// step starts the next agent once nothing speaks against that.
func (a *attempt) step(now time.Duration, o Observation) {
	if !a.waiting() || now < a.due {
		return
	}
	a.due, a.deadline, a.inTurn = now+busyInterval, 0, false
	j := a.job
	if !o.Current || !a.started && !a.selectAgents(now) || j.race != nil && !a.takeTurn(now, o) {
		return
	}
	a.x.runs++
	a.run, a.started, a.reason, a.due = a.x.runs, true, "", now
	if !j.policy.Delegated {
		a.x.emit(Notice(fmt.Sprintf("fencing %s with %s", j.target.Label(), a.agents[0].Name)))
	} else if j.retryAt == 0 {
		a.x.emit(Notice(fmt.Sprintf("waiting for %s to fence %s", a.agents[0].Name, j.target.Label())))
	}
	a.x.emit(Start{
		Run: a.run, Agent: a.agents[0], Target: j.target.NamedNode, Deadline: a.deadline, Absent: now - j.lost, Present: j.target.Present,
	})
}

func (a *attempt) selectAgents(now time.Duration) bool {
	p := a.job.policy
	err := p.Err
	if end := a.job.since + p.StartupDelay; err == nil && a.unseen && !p.Delegated && now < end {
		a.wait(now, end, "it may still be starting")
		return false
	}
	if err == nil {
		a.agents, err = p.Agents(a.job.target.NamedNode)
	}
	if err != nil {
		a.fail(err.Error())
	}
	return err == nil
}

// takeTurn reports whether this side of a race may run an agent now, and sets the deadline.
func (a *attempt) takeTurn(now time.Duration, o Observation) bool {
	t, key := a.job.race.next(now, o.Wall), a.job.key
	why, disqualified := handicap(o.Services)
	switch a.deadline = t.end; {
	case now < t.begin && t.opening:
		a.wait(now, t.begin, "the other partition is preferred")
	case now < t.begin:
		a.wait(now, t.begin, "it is the other partition's turn")
	case o.Demanded[key.Node] == key:
		return true
	case o.Services == nil:
		a.inTurn, a.due = true, now
	case why != "" && t.opening: // it may pass in a moment
		a.wait(now, t.end, why)
	case disqualified:
		a.fail(fmt.Sprintf("left to the other partition, because %s. To fence anyway, run: corosync-fence fence %d", why, key.Node))
	default:
		return true
	}
	return false
}

// wait logs each reason once. The steps continue, because the configuration and the clock may change.
func (a *attempt) wait(now, until time.Duration, why string) {
	if a.due = min(a.due, until); why != a.reason {
		a.reason = why
		a.x.emit(Notice(fmt.Sprintf("waiting %v before fencing %s: %s", (until - now).Round(100*time.Millisecond), a.job.target.Label(), why)))
	}
}

// finished concludes the attempt, or selects the next agent.
func (a *attempt) finished(now time.Duration, err error) {
	agent, target := a.agents[0], a.job.target.Label()
	if a.run = 0; err == nil {
		a.conclude(fencing.OpSucceed, fmt.Sprintf("by node %d with %s", a.node, agent.Name))
		return
	}
	if a.deadline != 0 && now >= a.deadline { // it may only be slow, but must not keep the others from their turn
		a.x.emit(Warning(fmt.Sprintf("fencing %s: this partition's turn has ended: %v", target, err)))
		a.rotate()
		return
	}
	if !a.job.policy.Delegated {
		a.x.emit(Warning(fmt.Sprintf("fencing %s: %v", target, err)))
	}
	if agent.Retries > 0 {
		a.agents[0].Retries, a.due = agent.Retries-1, now+retryPause
		if r := a.job.race; r != nil && a.due+r.margin() >= a.deadline { // the next turn is for another device
			a.rotate()
		}
		return
	}
	a.agents, a.failures = a.agents[1:], append(a.failures, err.Error())
	if len(a.agents) == 0 {
		a.fail(strings.Join(a.failures, "; "))
	}
}

func (a *attempt) rotate() { a.agents = append(a.agents[1:], a.agents[0]) }

func (a *attempt) fail(why string) {
	a.conclude(fencing.OpFail, fmt.Sprintf("on node %d: %s", a.node, why))
}

func (a *attempt) conclude(op fencing.Op, detail string) {
	a.concluded = true
	a.x.emit(Submit{Op: op, Key: a.job.key, Detail: detail})
}

func (a *attempt) cancel() {
	if a.run != 0 {
		a.x.emit(Cancel{a.run})
	}
	if !a.concluded {
		a.x.emit(Notice("stopped fencing " + a.job.target.Label()))
	}
}
