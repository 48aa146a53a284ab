package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/lcr/fencecore"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// fenceDelay is the length of each delay of the fencer. The power switch takes at most switchTime by default.
const fenceDelay, switchTime, agentTimeout = 2 * time.Second, 500 * time.Millisecond, 5 * time.Second

// fencer connects the core of the fencing service to a power switch.
type fencer struct {
	p        *process
	state    fencecore.State
	executor fencecore.Executor
	alarm    clock.Alarm
	agents   map[uint64]*agentRun
}

func (f *fencer) policy() fencecore.Policy {
	plan := f.p.s.plan
	return fencecore.Policy{
		Delay: fenceDelay, StartupDelay: fenceDelay, RetryInterval: cmp.Or(plan.Retry, fenceDelay), Timeout: agentTimeout, Arbitrated: plan.Arbiter > 0,
		Agents: func(ipcmsg.NamedNode) ([]fencecore.Agent, error) {
			return []fencecore.Agent{{Name: "the switch", Retries: 1}}, nil
		},
	}
}

func newFencer(p *process) *fencer {
	f := &fencer{p: p, agents: map[uint64]*agentRun{}}
	f.alarm = p.loop.NewAlarm(f.round)
	f.state.Changed = f.wake
	f.state.Concluded = func(r ipcmsg.FenceResult) { p.s.reach(p.node.host, "fencer: "+r.Cause) }
	return f
}

func (f *fencer) wake()         { f.alarm.Set(f.p.s.world.Now()) }
func (f *fencer) disconnected() { f.wake() }
func (f *fencer) step()         {}
func (f *fencer) answer([]byte) {}

func (f *fencer) round() {
	p, now := f.p, f.p.Now()
	c := p.core.LiveCluster()
	o := fencecore.Observation{
		Self: replica.Client{Node: c.Self, Number: p.client}, Nodes: c.Nodes, Quorum: c.Quorum, Current: p.machine.Serving(),
		Entries: slices.Clone(f.state.Entries), Demanded: f.state.Demanded, Wall: p.Wall(),
	}
	if f.executor.NeedsServices() {
		o.Services = p.node.outlooks()
	}
	if f.perform(f.executor.Step(now, o)); !p.node.proc.loop.Paused() {
		f.perform(f.executor.Reconcile(now, o, p.node.absences(), f.policy()))
	}
	f.alarm.Set(p.node.instant(now + f.executor.Interval(now)))
}

func (f *fencer) perform(actions []fencecore.Action) {
	for _, action := range actions {
		f.p.log("fencer", "%+v", action)
		switch a := action.(type) {
		case fencecore.Submit:
			f.p.propose(fencing.Encode(a))
		case fencecore.Start:
			f.agents[a.Run] = f.startAgent(a)
		case fencecore.Cancel:
			f.agents[a.Run].ended = true
		}
	}
}

// outlooks stands for the status requests of the fencer.
func (n *serviceNode) outlooks() map[string]servicecore.Outlook {
	outlook := servicecore.Unavailable
	if p := n.data.current(); p != nil && !p.paused && p.core.Ready() {
		outlook = cmp.Or(p.core.Outlook(), outlook)
	} else if n.data.unloaded {
		return map[string]servicecore.Outlook{}
	}
	return map[string]servicecore.Outlook{n.data.group: outlook}
}

// demandFencing is corosync-fence fence.
func (n *serviceNode) demandFencing(*Fault) func() {
	if p := n.fencer.current(); p != nil {
		p.input(func() {
			for _, a := range n.absences().Absent {
				if p.machine.Serving() {
					p.app.(*fencer).send(fencing.OpRetry, n.ring, a)
				}
			}
		})
	}
	return nil
}

func (f *fencer) send(op fencing.Op, ring uint64, a ipcmsg.Absence) {
	f.p.propose(fencing.Encode(fencing.Change{Op: op, Key: fencing.Key{Node: a.ID, Ring: ring}, Seen: a.Seen, Clean: a.Clean}))
}

// request is a client's poll. It requests the fencing of all absent nodes, and returns why the client must wait, or "".
func (f *fencer) request(ring ipcmsg.Absences) (reason string) {
	for _, a := range ring.Absent {
		i := slices.IndexFunc(f.state.Entries, func(e fencecore.Entry) bool { return e.Record.Key.Covers(a) })
		if i < 0 && len(f.p.pending) < len(ring.Absent) {
			f.send(fencing.OpRequest, ring.Ring, a)
		}
		if i < 0 || !f.state.Entries[i].Record.State.Down() {
			reason = "waiting for the fencing of " + a.Label()
		}
	}
	return reason
}

// Fence polls the node's fencer until the core cancels the request.
func (p *process) Fence(ring uint64) {
	if p.awaitedRing = ring; ring != 0 {
		p.pollFencer(ring)
	}
}

func (p *process) pollFencer(ring uint64) {
	if p.awaitedRing != ring {
		return
	}
	p.loop.After(fencing.PollInterval, func() { p.pollFencer(ring) })
	if server := p.node.fencer.current(); server != nil {
		server.input(func() {
			if server.machine.Serving() && p.node.ring == ring && !p.node.proc.loop.Paused() {
				reason := server.app.(*fencer).request(p.node.absences())
				p.input(func() { p.core.Fencing(ring, reason) })
			}
		})
	}
}
