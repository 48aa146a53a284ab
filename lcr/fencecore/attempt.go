package fencecore

import (
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// retryPause is the time between two runs of the same agent.
const retryPause = time.Second

// attempt is one pass over the agents of a node.
type attempt struct {
	x      *Executor
	job    *job
	node   uint32 // this one
	target ipcmsg.NamedNode
	ring   ipcmsg.Absences
	policy Policy

	due       time.Duration // of the next step
	agents    []Agent       // those that are left; nil during the startup delay
	retries   int           // of the first agent
	run       uint64        // 0 unless an agent is running
	failures  []string
	concluded bool
}

// begin starts the attempt. unseen is set if no requester has had the target as a member.
func (a *attempt) begin(now time.Duration, unseen bool) {
	if a.policy.Err != nil {
		a.fail(a.policy.Err.Error())
	} else if unseen {
		a.delay(now, a.job.since+a.policy.StartupDelay-now, "it may still be starting")
	}
}

func (a *attempt) waiting() bool { return !a.concluded && a.run == 0 }

// step starts the next agent once it is due and the ring has formed.
func (a *attempt) step(now time.Duration, current bool) {
	if a.waiting() && now >= a.due && a.agents == nil {
		a.selectAgents(now)
	}
	switch {
	case !a.waiting() || now < a.due:
	case !current:
		a.due = now + fencing.PollInterval
	default:
		a.x.runs++
		a.run = a.x.runs
		a.x.emit(Notice(fmt.Sprintf("fencing %s with %s", fencing.Name(a.target), a.agents[0].Name)))
		a.x.emit(Start{Run: a.run, Agent: a.agents[0], Target: a.target, Absent: now - a.job.since})
	}
}

func (a *attempt) selectAgents(now time.Duration) {
	var err error
	if a.agents, err = a.policy.Agents(a.target); err != nil {
		a.fail(err.Error())
	} else if !a.agents[0].Delegated && yields(a.policy.Preferred, a.ring) {
		a.delay(now, a.policy.Delay, "the other partition is preferred")
	}
}

// yields reports whether the absent nodes may have quorum too, and should win the race.
func yields(preferred uint32, ring ipcmsg.Absences) bool {
	if len(ring.Members) > len(ring.Absent) {
		return false
	}
	if preferred != 0 {
		return !isMember(ring, preferred)
	}
	return len(ring.Members) == 0 || ring.Absent[0].ID < ring.Members[0].ID // both are sorted
}

func (a *attempt) delay(now, d time.Duration, why string) {
	if d > 0 {
		a.due = now + d
		a.x.emit(Notice(fmt.Sprintf("waiting %v before fencing %s: %s", d.Round(100*time.Millisecond), fencing.Name(a.target), why)))
	}
}

// finished concludes the attempt, or selects the next agent.
func (a *attempt) finished(now time.Duration, err error) {
	agent := a.agents[0]
	if a.run = 0; err == nil {
		a.conclude(fencing.OpSucceed, fmt.Sprintf("by node %d with %s", a.node, agent.Name))
		return
	}
	if !agent.Delegated {
		a.x.emit(Warning(fmt.Sprintf("fencing %s: %v", fencing.Name(a.target), err)))
	}
	if a.retries < agent.Retries {
		a.retries, a.due = a.retries+1, now+retryPause
		return
	}
	a.agents, a.retries, a.failures = a.agents[1:], 0, append(a.failures, err.Error())
	if len(a.agents) == 0 {
		a.fail(strings.Join(a.failures, "; "))
	}
}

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
		a.x.emit(Notice("stopped fencing " + fencing.Name(a.target)))
	}
}
