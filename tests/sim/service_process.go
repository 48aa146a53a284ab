package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// moveTimeout bounds the move of a client to another process.
const moveTimeout = 5 * time.Second

// application is what uses a process: a writer, a lock client or the fencer. Its methods run in the process.
type application interface {
	// step runs periodically once the process is ready.
	step()
	answer(answer []byte)
	// disconnected reports that the client counts as gone.
	disconnected()
}

// process is one member of a service. It hosts a core as component.Server does.
type process struct {
	s       *services
	node    *serviceNode
	unit    *unit
	self    replica.Member
	loop    *simloop.Node
	alarm   clock.Alarm
	core    *servicecore.Core
	machine *replica.Machine
	state   *recordingState // nil in the fencer
	app     application
	conf    string // the daemon's configuration, as last applied
	daemonLink
	storage

	client, changes uint64
	pending         map[uint64]clock.Instant // when each unanswered change was proposed
	reading         map[int]bool             // keys of unanswered reads
	confirmed       clock.Instant            // when the last answered one was
	required        writeSet                 // acknowledged before the start
	adopted         func()                   // called when all members know that the client has moved here
	awaitedRing     uint64                   // for fencing

	oldRelease, served, retiring bool
	paused, unkillable           bool
	loaded                       bool // its catch-up has needed a snapshot
	pausedAt                     clock.Instant
	roundAt                      clock.Instant // when its last round began
	phase                        replica.Phase // at the end of the previous turn
	logged                       string        // the last status
}

// start starts a process, if the daemon admits clients.
func (n *serviceNode) start(u *unit) {
	s := n.s
	if !n.up() || n.proc.stopping || !n.proc.node.Router().Ready() {
		return
	}
	n.nextPID++
	p := &process{
		s: s, node: n, unit: u, self: replica.Member{Node: uint32(n.id), Process: n.nextPID}, loop: s.world.NewNode(),
		conf: n.read, oldRelease: n.oldRelease, required: s.ledger.current(), reading: map[int]bool{},
	}
	p.newClient()
	p.core = servicecore.New(p, p.config())
	p.machine = p.core.Machine()
	p.alarm = p.loop.NewAlarm(p.core.Tick)
	p.loop.OnTurnEnd(p.turnEnd)
	u.processes = append(u.processes, p)
	p.log("start", "old release %v, record %+v", p.oldRelease, p.dir.record)
	if err := p.recoverLog(); err != nil {
		s.violate("exact", "%v cannot recover its log: %v", n, err)
	}
	p.core.Opened(p.dir.record, p.partial && !p.oldRelease)
	p.core.Configure(p.settings())
	p.core.Tick()
	p.connect()
	p.step()
}

func (p *process) config() servicecore.Config {
	plan := p.s.plan
	config := servicecore.Config{Self: p.self, Cluster: p.s.name, Limits: replica.Limits{CatchUp: plan.CatchUp, Unstored: plan.Unstored}}
	if p.unit == &p.node.fencer {
		f := newFencer(p)
		p.app, config.State, config.Ephemeral = f, &f.state, true
		p.openStorage(&config, &directory{}, &drive{})
		return config
	}
	p.state, p.app = &recordingState{p: p, store: kvstore.New(nil)}, writer{p}
	if config.State, config.Leases = p.state, plan.State == stateLeases; config.Leases {
		p.app = &lockClient{p: p}
	}
	p.openStorage(&config, p.node.dir, &p.node.drive)
	return config
}

func (p *process) settings() servicecore.Settings {
	settings := servicecore.Settings{Nodes: p.node.nodelist(), Fencing: p.s.plan.Fencing && p.state != nil, Recovery: p.s.Plan.ringRecovery()}
	plan := &p.s.Plan
	settings.MinorityQuorum = plan.LastManStandingMs > 0 || plan.Expected > 0 || plan.Votes != nil || plan.Device == faults.LMS
	if !p.oldRelease && !p.s.plan.AllowSplit {
		settings.Votes = p.node.votes()
	}
	if p.s.plan.Arbiter > 0 && !p.oldRelease {
		settings.Arbitration = arbiterTimeout
	} else if plan.Device != "" && !p.oldRelease {
		settings.Arbitration = 30 * time.Second // the default of sync_timeout
	}
	return settings
}

func (p *process) input(fn func()) { p.loop.Input(fn) }

func (p *process) log(kind, format string, args ...any) {
	if p.s.opt.Log != nil {
		p.s.log(p.node.host, kind, "%s/%d %s", p.unit.group, p.self.Process, fmt.Sprintf(format, args...))
	}
}

func (p *process) status() string {
	text := fmt.Sprintf("%v, protocol %d, serving %v", p.machine.Phase(), p.machine.WireProtocol(), p.machine.Serving())
	if err := p.core.Blocked(); err != nil {
		text += ": " + err.Error()
	}
	return text
}

func (p *process) step() {
	if p.core.Ready() && !p.retiring && (p == p.unit.current() || p.unit.current().retiring) {
		p.app.step()
	}
	mean := p.s.Plan.ClientStep
	p.loop.After(min(p.s.exp(mean), 2*mean), p.step)
}

func (p *process) turnEnd() {
	if !p.loop.Alive() {
		return
	}
	p.machine.Proceed()
	p.countPaths()
	p.notePhase()
	if p.s.opt.Log != nil && p.logged != p.status() {
		p.logged = p.status()
		p.log("status", "%s", p.logged)
	}
	if err := p.core.Err(); err != nil {
		p.fail(err)
	} else if p.state != nil && !p.served && p.machine.Serving() {
		p.served = true
		p.s.ledger.checkFirstRead(p)
	}
}

func (p *process) notePhase() {
	before := p.phase
	switch p.phase = p.machine.Phase(); {
	case p.phase == before:
	case p.phase == replica.Asking:
		p.roundAt = p.s.world.Now()
	case before == replica.Asking && p.phase != replica.Waiting && p.file != nil:
		p.file.receiver = p.phase == replica.Moving
	}
}

func (p *process) countPaths() {
	if p.state == nil {
		return
	}
	if p.phase == replica.Moving && p.machine.Serving() && !p.loaded {
		p.s.reached["caught up without a snapshot"]++
	}
	if p.loaded = p.loaded && p.machine.Phase() == replica.Moving; p.core.Stalled() {
		p.s.reached["disk stalled"]++
	}
}

// fail exits with an error of the core. Only a write error or a failed replacement is a valid reason.
func (p *process) fail(err error) {
	if replacement := p.partial || p.core.Beside(); !errors.Is(err, errDisk) && (p.core.Ready() || !replacement) {
		p.s.violate("exit", "%v: the service exits: %v", p.node, err)
	}
	p.exit(err.Error())
}

// exit ends the process. One that cannot be killed only loses its connections to the daemon.
func (p *process) exit(why string) {
	if p.loop.Alive() {
		p.log("exit", "%s", why)
		p.closeStorage()
		p.s.ledger.exit(p, p.loop.Kill)
		p.disconnect()
	}
	if i := slices.Index(p.unit.processes, p); i >= 0 && !p.unkillable {
		p.app.disconnected()
		p.unit.processes = slices.Delete(p.unit.processes, i, i+1)
		p.unit.startAt = p.s.world.Now().Add(between(p.s.rnd, 20*time.Millisecond, time.Second))
	}
}

func (p *process) pause() {
	if !p.paused {
		p.paused, p.pausedAt = true, p.s.world.Now()
		p.loop.Pause()
	}
}

func (p *process) resume() {
	if p.paused, p.unkillable = false, false; !p.loop.Alive() {
		p.exit("reaped")
	} else if p.blocked == 0 {
		p.loop.Resume()
	}
}

// yieldTo completes a live replacement. The owner of a lock moves to the next process.
func (p *process) yieldTo(next *process) {
	p.s.reach(p.node.host, "live replacement")
	owner, _ := p.app.(*lockClient)
	if owner == nil || !owner.notified || len(p.pending) > 0 || p.loop.Paused() || next.loop.Paused() {
		p.retire(false)
		return
	}
	p.retiring = true
	owner.moveTo(next)
	next.adopted = func() { p.retire(false) }
	p.loop.After(moveTimeout, next.adopted)
}

// retire is an orderly stop.
func (p *process) retire(unloaded bool) {
	p.retiring = true
	p.input(func() {
		p.log("retire", "unloaded %v", unloaded)
		if !p.core.Ready() {
			p.exit("stopped")
			return
		}
		p.core.Retire(unloaded && !p.oldRelease)
		p.handOver(p.s.world.Now())
	})
}

// handOver exits once another member has the state, none can take it, or time is up.
func (p *process) handOver(begin clock.Instant) {
	limit := 20 * time.Second
	if p.state == nil || p.s.plan.State == stateLeases {
		limit = time.Second
	}
	p.loop.After(5*time.Millisecond, func() {
		departure := p.machine.Departure()
		alone := departure == replica.LastCopy || p.core.Blocked() != nil
		starting := p.s.since(begin) < servicecore.StartTimeout && len(p.machine.Expected()) > 0 && p.core.Quorate()
		if departure == replica.Dispensable || alone && !starting || p.s.since(begin) > limit {
			p.core.Stop()
			p.exit("stopped")
		} else {
			p.handOver(begin)
		}
	})
}
