package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/fencecore"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// fenceDelay is the length of each delay of the fencer. The power switch takes at most switchTime.
const fenceDelay, switchTime = 2 * time.Second, 500 * time.Millisecond

// daemonView stands for the daemon's incident history, which needs real files.
type daemonView struct {
	daemon     *proc
	ring       uint64
	ringNodes  []uint32
	departures map[uint32]ipcmsg.Absence
}

// installed takes a regular configuration of the node's daemon.
func (n *serviceNode) installed(ring uint64, members []totem.NodeID) {
	if n.daemon != n.proc {
		n.daemonView = daemonView{daemon: n.proc, departures: map[uint32]ipcmsg.Absence{}}
	}
	for _, id := range n.ringNodes {
		other := n.s.nodes[id-1]
		n.departures[id] = ipcmsg.Absence{Seen: n.ring, Clean: other.ring == n.ring && other.daemon.stopping}
	}
	n.ring, n.ringNodes = ring, nil
	for _, id := range members {
		n.ringNodes = append(n.ringNodes, uint32(id))
	}
}

func (n *serviceNode) absences() ipcmsg.Absences {
	all := ipcmsg.Absences{Ring: n.ring}
	for _, id := range n.nodelist() {
		a := n.departures[id]
		if a.ID = id; slices.Contains(n.ringNodes, id) {
			all.Members = append(all.Members, a.NamedNode)
		} else {
			all.Absent = append(all.Absent, a)
		}
	}
	return all
}

// fencer connects the core of the fencing service to a power switch.
type fencer struct {
	p        *process
	state    fencecore.State
	executor fencecore.Executor
	alarm    clock.Alarm
	agents   map[uint64]clock.Timer
}

var fencePolicy = fencecore.Policy{
	Delay: fenceDelay, StartupDelay: fenceDelay, RetryInterval: fenceDelay,
	Agents: func(ipcmsg.NamedNode) ([]fencecore.Agent, error) {
		return []fencecore.Agent{{Name: "the switch", Retries: 1}}, nil
	},
}

func newFencer(p *process) *fencer {
	f := &fencer{p: p, agents: map[uint64]clock.Timer{}}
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
		Entries: slices.Clone(f.state.Entries),
	}
	if f.perform(f.executor.Step(now, o)); !p.node.proc.loop.Paused() {
		f.perform(f.executor.Reconcile(now, o, p.node.absences(), fencePolicy))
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
			f.agents[a.Run] = f.p.loop.After(between(f.p.s.rnd, switchTime/20, switchTime), func() {
				f.perform(f.executor.Finished(f.p.Now(), a.Run, f.p.s.powerCycle(a.Target.ID)))
				f.wake()
			})
		case fencecore.Cancel:
			f.agents[a.Run].Stop()
		}
	}
}

// powerCycle is the switch. A host that is already off stays off.
func (s *services) powerCycle(id uint32) error {
	if s.switchFails {
		return errors.New("the switch is unreachable")
	}
	n := s.nodes[id-1]
	if n.up() {
		s.world.Do(between(s.rnd, time.Second, 5*time.Second), n.reboot)
	}
	n.powerOff()
	return nil
}

// request is a client's poll. It requests the fencing of all absent nodes, and returns why the client must wait, or "".
func (f *fencer) request(ring ipcmsg.Absences) (reason string) {
	for _, a := range ring.Absent {
		i := slices.IndexFunc(f.state.Entries, func(e fencecore.Entry) bool { return e.Record.Key.Covers(a) })
		if i < 0 && len(f.p.pending) < len(ring.Absent) {
			f.p.propose(fencing.Encode(fencing.Change{Op: fencing.OpRequest, Key: fencing.Key{Node: a.ID, Ring: ring.Ring}, Seen: a.Seen, Clean: a.Clean}))
		}
		if i < 0 || !f.state.Entries[i].Record.State.Down() {
			reason = "waiting for the fencing of " + fencing.Name(a.NamedNode)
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
