package sim

import (
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

const (
	// superviseInterval is how often the supervisors and the checks of liveness run.
	superviseInterval = 25 * time.Millisecond
	// recoveryBound is how long a service may take to serve on all nodes once there is no fault.
	recoveryBound = time.Minute
	// lastingWait is after how long a wait of a complete group counts as final.
	lastingWait = 5 * time.Second
)

// services is a run of a replicated service on a cluster.
type services struct {
	*Cluster
	plan  ServicePlan
	name  string // of the cluster
	nodes []*serviceNode

	digests map[eventID]uint64 // of the state that each event has produced
	ledger  ledger
	locks   lockChecker
	kv      kvHistory
	fifo    fifoChecker
	// foreign is set in a run that only produces the directories of another cluster. donor is such a run.
	foreign bool
	donor   *services

	quiet    bool // the clients have stopped
	raceOver bool // so the faults may end early
	reached  map[string]int
}

func newServices(plan Plan, opt Options) *services {
	c := New(plan.Seed, plan, opt)
	s := &services{Cluster: c, plan: plan.Service, name: "sim", digests: map[eventID]uint64{}, reached: map[string]int{}}
	c.services, s.ledger.s, s.locks.s = s, s, s
	s.kv = kvHistory{s: s, writes: map[uint32]int{}}
	s.fifo = fifoChecker{sent: map[replica.Member][]uint32{}, next: map[memberPair]int{}, due: map[memberPair]int{}}
	for _, h := range c.hosts {
		s.nodes = append(s.nodes, newServiceNode(s, h))
	}
	return s
}

func (s *services) run() (r *Result) {
	defer func() {
		if cause := recover(); cause != nil {
			s.violate("panic", "%v\n%s", cause, debug.Stack())
		} else if s.fifo.excuse(s); len(s.violations) == 0 && !s.foreign {
			s.Judge()
		}
		s.recordCoverage()
		r = s.result()
		r.Reached, r.Bound = s.reached, recoveryBound
	}()
	s.Start()
	s.Clients()
	if len(s.Plan.During) == 0 {
		s.startQnetd(s.Plan.Device)
	}
	s.every(superviseInterval, s.supervise)
	if !s.plan.Unformed && !s.awaitService() {
		return
	}
	var finish func()
	if len(s.Plan.During) > 0 {
		finish = s.playScenario()
	} else {
		s.Trouble()
		for left := s.Plan.Trouble; left > 0 && !s.raceOver; left -= time.Second {
			s.Cluster.run(min(left, time.Second))
		}
	}
	if s.heal(); len(s.violations) > 0 || !s.awaitService() {
		return
	}
	healing := s.since(s.healed)
	if s.checkEnd(); len(s.violations) == 0 && !s.foreign && len(s.files.Unlisted) == 0 {
		s.healed = s.world.Now() // the fencer may have restarted a node since
		if s.Settle(); finish != nil {
			finish()
		}
	}
	s.healing = healing
	return
}

func (s *services) recordCoverage() {
	l, lost := &s.ledger, exemption{s.fifo.lost, "C's rules lose a message of the service"}
	s.applies(checkRecovery, lost, s.excusedAny("ghost", "liveness"))
	if s.plan.State == stateLeases {
		s.applies(checkLocks, lost)
	} else {
		s.applies(checkWrites, lost, exemption{l.diverges, "histories may diverge, so a write need only be set aside"})
	}
	if s.plan.KV {
		s.applies(checkLinearizable, lost, exemption{s.kv.ended && l.diverges, "stops early: histories may diverge"},
			exemption{s.kv.ended && l.warned, "stops early: the service warns of a loss"}, exemption{s.kv.ended, "stops early: all copies of a write are destroyed"})
	}
	if slices.ContainsFunc(s.Plan.Story, func(f Fault) bool { return strings.HasPrefix(f.Kind, "expect") }) {
		s.applies(checkExpectations, lost)
	}
}

// every calls step at intervals while it returns true.
func (s *services) every(interval time.Duration, step func() bool) {
	var again func()
	again = func() {
		if step() {
			s.world.Do(interval, again)
		}
	}
	s.world.Do(interval, again)
}

func (s *services) since(at clock.Instant) time.Duration { return s.world.Now().Sub(at) }

// reach counts a rare path.
func (s *services) reach(h *host, path string) {
	s.reached[path]++
	s.log(h, "reached", "%s", path)
}

func (s *services) supervise() bool {
	for _, n := range s.nodes {
		n.supervise()
	}
	return true
}

func (s *services) heal() {
	s.Heal()
	for _, n := range s.nodes {
		n.heal()
	}
}

// loaded returns the listed nodes that should run the service.
func (s *services) loaded() []*serviceNode {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *serviceNode) bool { return !n.inNodelist() || n.data.unloaded })
}

// all reports whether each loaded node has one process, in a complete group, for which the condition holds.
func (s *services) all(condition func(*process) bool) bool {
	nodes := s.loaded()
	return !slices.ContainsFunc(nodes, func(n *serviceNode) bool {
		p := n.data.current()
		return len(n.data.processes) != 1 || n.stopping || p.retiring || len(p.machine.Members()) != len(nodes) ||
			len(n.ringNodes) != s.files.listed() || !condition(p)
	})
}

// awaitService waits until each node has acknowledged a new change. It ends a wait that is justified.
func (s *services) awaitService() bool {
	begin := s.world.Now()
	for active := begin; s.since(begin) < recoveryBound && len(s.violations) == 0 && !s.stormed; s.Cluster.run(superviseInterval) {
		switch {
		case s.informed() && s.all(func(p *process) bool { return p.machine.Serving() && p.confirmed > begin }):
			return true
		case !s.all(func(p *process) bool { return errors.Is(p.core.Refusal(), servicecore.ErrWaiting) }):
			active = s.world.Now()
		case s.since(active) > lastingWait:
			s.ledger.checkWait()
			s.endWait()
			active = s.world.Now()
		}
	}
	switch ghosts := s.ghosts(); {
	case len(s.violations) > 0 || s.stormed:
	case slices.ContainsFunc(s.loaded(), func(n *serviceNode) bool { return n.up() && len(n.ringNodes) != s.files.listed() }):
		s.violate("liveness", "no common ring after %v without a fault: %s", recoveryBound, s.states())
	case len(ghosts) > 0:
		s.blame(ghosts, "ghost", "the group keeps exited processes of nodes %v: %s", ghosts, s.describe())
	default:
		s.violate("recovery", "not all nodes serve after %v without a fault: %s", recoveryBound, s.describe())
	}
	return false
}

// ghosts returns the nodes of which a process has exited, and is still a member for another.
func (s *services) ghosts() (nodes []uint32) {
	for _, n := range s.nodes {
		for _, p := range n.data.processes {
			for _, m := range p.machine.Members() {
				if !slices.ContainsFunc(s.nodes[m.Node-1].data.processes, func(o *process) bool { return o.self == m }) {
					nodes = append(nodes, m.Node)
				}
			}
		}
	}
	return nodes
}

// checkEnd stops the clients, and compares the replicas.
func (s *services) checkEnd() {
	s.quiet = true
	var final sequence
	equal := func(p *process) bool {
		if p.node == s.loaded()[0] {
			final = p.state.events
		}
		backlog, _ := p.machine.Backlog()
		return p.machine.Serving() && backlog == 0 && len(p.reading) == 0 && p.idle() && p.state.events.digest() == final.digest()
	}
	if !s.runUntil(recoveryBound, func() bool { return s.all(equal) }) {
		s.violate("exact", "the replicas do not become equal and idle: %s", s.describe())
		return
	}
	s.ledger.checkEnd(final)
	s.kv.check()
}

func (s *services) describe() string {
	var b strings.Builder
	for _, n := range s.nodes {
		for _, p := range n.data.processes {
			fmt.Fprintf(&b, "[%v %s, %v]", n, p.status(), p.state.events)
		}
	}
	return b.String()
}
