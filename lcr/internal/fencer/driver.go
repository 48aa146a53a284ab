package fencer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/corosync-go/corosync/lcr/fencecore"
	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// driver feeds the executor and performs its actions. One goroutine owns it.
type driver struct {
	*service
	executor  fencecore.Executor
	started   time.Time
	agents    sync.WaitGroup
	cancels   map[uint64]context.CancelFunc // by run
	exits     chan agentExit
	problem   string
	announced string // the settings, and to whom
}

type agentExit struct {
	run uint64
	err error
}

func newDriver(s *service) *driver {
	return &driver{service: s, started: time.Now(), cancels: map[uint64]context.CancelFunc{}, exits: make(chan agentExit)}
}

func (d *driver) now() time.Duration { return time.Since(d.started) }

func (d *driver) run(ctx context.Context) {
	defer d.agents.Wait()
	for ctx.Err() == nil {
		d.round(ctx)
		select {
		case exit := <-d.exits:
			if delete(d.cancels, exit.run); ctx.Err() == nil {
				d.perform(ctx, d.executor.Finished(d.now(), exit.run, exit.err))
			}
		case <-d.wake:
		case <-time.After(d.executor.Interval(d.now())):
		case <-ctx.Done():
		}
	}
}

func (d *driver) round(ctx context.Context) {
	var services map[string]member.Outlook
	if d.executor.NeedsServices() {
		services = d.cluster.outlooks(ctx)
	}
	o, results := d.observe()
	o.Services, o.Wall = services, time.Now()
	d.perform(ctx, d.executor.Step(o.Wall.Sub(d.started), o))
	for _, result := range results {
		if err := d.cluster.daemon.Record(ctx, result); err != nil && ctx.Err() == nil {
			d.log.Warningf("cannot add to the incident history: %v", err)
		}
	}
	var problems []string
	config, loadErr := device.Load(device.ConfigFile)
	if loadErr != nil {
		problems = append(problems, loadErr.Error())
	}
	if s, err := d.cluster.situation(ctx); err != nil {
		problems = append(problems, err.Error())
	} else {
		policy := policyOf(config, loadErr, s)
		d.perform(ctx, d.executor.Reconcile(d.now(), o, s.ring, policy))
		settings := raceSettings(policy, s.ring)
		d.announce(settings)
		problems = slices.Concat(problems, diagnose(config, s, o.Entries), d.disagreement(settings, s.ring))
	}
	if ctx.Err() == nil {
		d.report(strings.Join(problems, "; "))
	}
}

// announce sends the settings of a race when they or the members have changed.
func (d *driver) announce(settings string) {
	d.server.Do(func() {
		c := d.server.Cluster()
		if key := fmt.Sprint(settings, c.Ring, c.Members); key != d.announced && len(c.Nodes) == 2 && d.server.Current() {
			d.announced = key
			d.client.Send(fencing.Encode(fencing.Change{Op: fencing.OpAnnounce, Detail: settings}))
		}
	})
}

// observe also takes the results that are not yet in the incident history.
func (d *driver) observe() (o fencecore.Observation, results []ipcmsg.FenceResult) {
	d.server.Do(func() {
		c := d.server.Cluster()
		o = fencecore.Observation{
			Self: d.client.Client(), Nodes: c.Nodes, Quorum: c.Quorum, Current: d.server.Current(), Entries: slices.Clone(d.state.Entries),
			Demanded: d.state.Demanded,
		}
		results, d.results = d.results, nil
	})
	return o, results
}

func (d *driver) perform(ctx context.Context, actions []fencecore.Action) {
	for _, action := range actions {
		switch a := action.(type) {
		case fencecore.Submit:
			d.submit(fencing.Change(a))
		case fencecore.Start:
			d.start(ctx, a)
		case fencecore.Cancel:
			d.cancels[a.Run]()
		case fencecore.Notice:
			d.log.Notice(string(a))
		case fencecore.Warning:
			d.log.Warningf("%s", a)
		}
	}
}

func (d *driver) start(ctx context.Context, s fencecore.Start) {
	agentCtx, cancel := d.withDeadline(ctx, s.Deadline)
	d.cancels[s.Run] = cancel
	d.agents.Go(func() {
		defer cancel()
		err := s.Agent.Handle.(agentFunc)(agentCtx, s)
		select {
		case d.exits <- agentExit{s.Run, err}:
		case <-ctx.Done():
		}
	})
}

func (d *driver) withDeadline(ctx context.Context, at time.Duration) (context.Context, context.CancelFunc) {
	if at == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithDeadline(ctx, d.started.Add(at))
}

// diagnose lists what an administrator must repair.
func diagnose(config device.Config, s situation, entries []fencecore.Entry) (problems []string) {
	ring := s.ring
	if len(config.Devices) > 0 { // a node without any may be waiting for Pacemaker to start
		if mismatches := config.Mismatches(fencing.Nodelist(ring)); mismatches != nil && !config.Delegates(s.pacemaker) {
			problems = append(problems, mismatches[0]+"; run corosync-fence check")
		}
	}
	for _, e := range entries {
		if i := slices.IndexFunc(ring.Absent, e.Record.Key.Covers); i >= 0 && e.Record.State == fencing.Failed {
			problems = append(problems, fmt.Sprintf("cannot fence %s: %s", ring.Absent[i].Label(), e.Record.Detail))
		}
	}
	return problems
}

func (d *driver) report(problem string) {
	if problem == d.problem {
		return
	}
	d.problem = problem
	if d.log.Status(problem); problem != "" {
		d.log.Warningf("%s", problem)
	}
}
