package fencer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// busyInterval is the time between two steps while a record is open, and idleInterval otherwise.
	busyInterval = 200 * time.Millisecond
	idleInterval = 5 * time.Second
)

// executor claims the open records, and runs an attempt for each claim that it has won. One goroutine owns it.
type executor struct {
	*service
	jobs     map[fencing.Key]*job
	attempts sync.WaitGroup
	problem  string
}

// job is what this process knows about an open record.
type job struct {
	since   time.Time          // when it first saw the record
	cancel  context.CancelFunc // of the attempt; nil without one
	retryAt time.Time
}

// observation is a copy of the server's state.
type observation struct {
	component.Cluster
	current bool
	self    component.Client
	entries []entry
}

func newExecutor(s *service) *executor { return &executor{service: s, jobs: map[fencing.Key]*job{}} }

func (x *executor) run(ctx context.Context) {
	defer x.attempts.Wait()
	for ctx.Err() == nil {
		interval := idleInterval
		if settled := x.step(ctx); !settled || len(x.jobs) > 0 {
			interval = busyInterval
		}
		select {
		case <-x.wake:
		case <-time.After(interval):
		case <-ctx.Done():
		}
	}
}

// step reports whether it could act on the current state.
func (x *executor) step(ctx context.Context) bool {
	var o observation
	var results []ipcmsg.FenceResult
	x.server.Do(func() {
		o = observation{x.server.Cluster(), x.server.Current(), x.client.Client(), slices.Clone(x.state.Entries)}
		results, x.results = x.results, nil
	})
	config, problem := device.Load(device.ConfigFile)
	x.endAttempts(o, config.RetryInterval)
	for _, result := range results {
		if err := x.daemon.Record(ctx, result); err != nil && ctx.Err() == nil {
			x.log.Warningf("cannot add to the incident history: %v", err)
		}
	}
	var problems []string
	if problem != nil {
		problems = append(problems, problem.Error())
	}
	// The daemon is asked second, so it knows all rings that the records name.
	ring, err := x.daemon.Absences(ctx)
	if err != nil {
		problems = append(problems, err.Error())
	} else if len(config.Devices) > 0 { // a node without any may be waiting for Pacemaker to start
		if mismatches := config.Mismatches(fencing.Nodelist(ring)); mismatches != nil && !config.Delegates() {
			problems = append(problems, mismatches[0]+"; run corosync-fence check")
		}
	}
	for _, e := range o.entries {
		i := slices.IndexFunc(ring.Absent, e.Record.Key.Covers)
		if i >= 0 && e.Record.State == fencing.Failed {
			problems = append(problems, fmt.Sprintf("cannot fence %s: %s", fencing.Name(ring.Absent[i].NamedNode), e.Record.Detail))
		}
		if err == nil && o.current && o.Quorum {
			x.advance(ctx, e, o.self, ring)
		}
	}
	if ctx.Err() == nil {
		x.report(strings.Join(problems, "; "))
	}
	return err == nil && (o.current || !o.Quorum)
}

// endAttempts cancels the attempts that have no claim, quorum or absent target any longer, and forgets closed records.
func (x *executor) endAttempts(o observation, retryInterval time.Duration) {
	maps.DeleteFunc(x.jobs, func(key fencing.Key, j *job) bool {
		i := slices.IndexFunc(o.entries, func(e entry) bool { return e.Record.Key == key && !e.Record.State.Down() })
		if j.cancel != nil && (i < 0 || o.entries[i].Executor != o.self || !o.Quorum || slices.Contains(o.Nodes, key.Node)) {
			j.cancel()
			j.cancel, j.retryAt = nil, time.Now().Add(retryInterval)
		}
		return i < 0
	})
}

// advance takes the next step for one record.
func (x *executor) advance(ctx context.Context, e entry, self component.Client, ring ipcmsg.Absences) {
	key := e.Record.Key
	i := slices.IndexFunc(ring.Absent, func(a ipcmsg.Absence) bool { return a.ID == key.Node })
	member := slices.ContainsFunc(ring.Members, func(n ipcmsg.NamedNode) bool { return n.ID == key.Node })
	switch {
	case member, i >= 0 && !key.Covers(ring.Absent[i]), i < 0 && e.Executor == self:
		x.submit(fencing.Change{Op: fencing.OpWithdraw, Key: key})
		return
	case i < 0, e.Record.State.Down(): // the former is not in this node's nodelist
		return
	case ring.Absent[i].Clean && ring.Absent[i].Seen >= e.Record.Seen: // the requester has not seen it stop
		x.submit(fencing.Change{Op: fencing.OpRequest, Key: key, Seen: ring.Absent[i].Seen, Clean: true})
		return
	}
	j := x.jobs[key]
	if j == nil {
		j = &job{since: time.Now()}
		x.jobs[key] = j
	}
	switch {
	case e.Executor == self && j.cancel == nil:
		a := attempt{service: x.service, key: key, target: ring.Absent[i].NamedNode, ring: ring, since: j.since, unseen: e.Record.Seen == 0}
		ctx, j.cancel = context.WithCancel(ctx)
		x.attempts.Go(func() { a.run(ctx) })
	case e.Executor == component.Client{} && (e.Record.State == fencing.Pending || time.Now().After(j.retryAt)):
		x.submit(fencing.Change{Op: fencing.OpClaim, Key: key})
	}
}

// report publishes what an administrator must repair.
func (x *executor) report(problem string) {
	if problem == x.problem {
		return
	}
	x.problem = problem
	if x.log.Status(problem); problem != "" {
		x.log.Warningf("%s", problem)
	}
}
