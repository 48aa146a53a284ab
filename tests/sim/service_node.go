package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// watchdogTimeout is after how long the daemon kills a paused process, or disconnects one that cannot be killed.
const watchdogTimeout = 15 * time.Second

// serviceNode is what a host has for the services: its disk, its clocks and their supervisor.
type serviceNode struct {
	*host
	s            *services
	data, fencer unit
	drive        drive
	dir          *directory
	durable      bool // the setting for the next process
	oldRelease   bool
	stopping     bool // the daemon exits once the services have

	clockRate  float64
	wallOffset time.Duration

	switchPath  switchPath
	switchedOff clock.Instant // when the switch last took effect, or 0

	triggers []*trigger
	daemonView
	arbiter *arbiterClient

	// For the checks of liveness.
	answeredAt           clock.Instant
	lostLeases, received int
}

// unit is a supervised service. It has a second process during a live replacement.
type unit struct {
	group     string
	processes []*process
	unloaded  bool
	startAt   clock.Instant
}

func (u *unit) current() *process {
	if len(u.processes) == 0 {
		return nil
	}
	return u.processes[0]
}

func (u *unit) kill(why string) {
	for _, p := range slices.Clone(u.processes) {
		p.exit(why)
	}
}

func newServiceNode(s *services, h *host) *serviceNode {
	return &serviceNode{
		host: h, s: s, dir: &directory{}, oldRelease: slices.Contains(s.Plan.OldRelease, int(h.id)),
		data:      unit{group: "data", unloaded: slices.Contains(s.Plan.Unloaded, int(h.id))},
		fencer:    unit{group: "fence", unloaded: !s.plan.Fencing},
		durable:   s.plan.State == stateDurable,
		clockRate: 1 + s.plan.Drift*(2*s.rnd.Float64()-1),
	}
}

func (n *serviceNode) inNodelist() bool { return n.s.files.lists(int(n.id)) }

// now is the monotonic clock of the services and their clients. The clocks of different nodes are far apart.
func (n *serviceNode) now() time.Duration {
	return time.Duration(n.id)*time.Hour + time.Duration(float64(n.s.world.Now())*n.clockRate)
}

// instant returns when now reaches a time.
func (n *serviceNode) instant(at time.Duration) clock.Instant {
	return n.s.world.Now().Add(time.Duration(float64(at-n.now())/n.clockRate) + time.Microsecond)
}

// supervise does the part of the daemon that starts, watches and stops processes.
func (n *serviceNode) supervise() {
	if !n.up() {
		n.stopping = false
		return
	}
	if n.proc.loop.Paused() || n.proc.stopping {
		return
	}
	if n.s.plan.Arbiter > 0 {
		n.superviseArbiter()
	}
	n.superviseUnit(&n.fencer)
	n.superviseUnit(&n.data)
	if n.stopping && len(n.data.processes)+len(n.fencer.processes) == 0 {
		n.stopping = false
		n.s.leave(n.host, nil)
	}
}

func (n *serviceNode) superviseUnit(u *unit) {
	if len(u.processes) == 0 && !u.unloaded && !n.stopping && n.s.world.Now() >= u.startAt {
		n.start(u)
	}
	for i, p := range slices.Backward(u.processes) {
		switch replaced := i+1 < len(u.processes) && u.processes[i+1].core.Ready(); {
		case p.paused && n.s.since(p.pausedAt) > watchdogTimeout:
			n.s.reached["watchdog expired"]++
			p.exit("watchdog")
		case p.retiring:
		case u.unloaded || n.stopping:
			p.retire(u.unloaded)
		case replaced:
			p.yieldTo(u.processes[i+1])
		case p.conf != n.read:
			p.conf = n.read
			p.input(func() { p.core.Configure(p.settings()) })
		}
	}
}

// nodelist returns the nodes that the daemon has read from its file.
func (n *serviceNode) nodelist() (ids []uint32) {
	for _, h := range n.s.hosts {
		if strings.Contains(n.read, fmt.Sprintf("nodeid: %d\n", h.id)) {
			ids = append(ids, uint32(h.id))
		}
	}
	return ids
}

// powerOff ends all that runs on the host, including the owners of locks.
func (n *serviceNode) powerOff() {
	for _, p := range n.data.processes {
		p.unkillable = false
	}
	n.data.kill("power cut")
	n.fencer.kill("power cut")
	n.s.locks.poweredOff(n)
	if n.stopping = false; n.up() {
		n.proc.kill("power cut")
	}
}

func (n *serviceNode) heal() {
	n.drive, n.switchPath, n.data.startAt = drive{}, switchPath{}, 0
	n.data.unloaded = slices.Contains(n.s.Plan.Unloaded, int(n.id))
	for _, p := range slices.Concat(n.data.processes, n.fencer.processes) {
		p.resume()
	}
}
