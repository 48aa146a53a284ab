package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// The values of ServicePlan.State.
const (
	stateDurable = "durable"
	stateMemory  = "memory"
	stateLeases  = "leases"
)

// ServicePlan describes the replicated service of a plan.
type ServicePlan struct {
	// State is durable, memory or leases.
	State string
	// KV adds the key-value store to the state. Clients also read it, and their history must be linearizable.
	KV bool
	// Fencing runs the fencing service on all nodes.
	Fencing bool
	// AllowSplit is quorum.allow_split_services. No plan draws it; it shows that the checks find what the key permits.
	AllowSplit bool
	// Login is how long an agent takes to reach the power switch, and Switch how long a command then takes at most. Retry
	// is the fencer's retry_interval. With StayOff a fenced node does not restart.
	Login, Switch, Retry time.Duration
	StayOff              bool
	// Arbiter adds a quorum device, which takes so long to decide after a node has left.
	Arbiter time.Duration
	// Unformed lets the faults begin before the service has first served.
	Unformed bool
	// Triggered is the share of the drawn faults that wait for a round.
	Triggered float64
	// Mixed says that the old release takes part. The checks then leave out what only protocol 3 guarantees of a state.
	Mixed bool
	// WithoutSafe is the number of nodes, from 1 on, whose daemon does not report safe messages to a durable service, as upstream.
	WithoutSafe int
	// Flush is the mean time of a disk flush. Drift is the greatest relative error of a service's clock.
	Flush time.Duration
	Drift float64
	// Padding is added to each snapshot, in bytes. Compact is after how many records an image replaces the log.
	Padding, Compact int
	// CatchUp and Unstored are those of replica.Limits.
	CatchUp, Unstored int
}

func serviceWith(state string) func(*draw) {
	return func(d *draw) {
		p, s := d.p, &d.p.Service
		s.State, s.KV = state, d.has("kv")
		s.Flush, s.Drift, s.Compact = between(d.Rand, 200*time.Microsecond, 30*time.Millisecond), pick(d.Rand, 0, 0.005), pick(d.Rand, 0, 0, 10, 50)
		p.ClientStep, p.Burst = between(d.Rand, 60*time.Millisecond, 400*time.Millisecond), pick(d.Rand, 1, 1, 3)
		if d.has("staged race") {
			p.ClientStep = 200 * time.Millisecond
		} else if !d.has("random") || p.MaxMessages == 1 { // these runs take minutes, and such a ring carries little
			p.ClientStep, p.Burst = 800*time.Millisecond, 1
		}
	}
}

func (d *draw) oldRelease() {
	p := d.p
	p.OldRelease, p.Service.Mixed = d.someNodes(1+d.IntN(p.Nodes)), true
	p.Service.Fencing = p.Service.Fencing || p.shrinking() || p.Device == faults.LMS // that release serves wherever it has quorum
}

// shrinking reports whether half of the votes or less can keep quorum.
func (p *Plan) shrinking() bool { return p.TwoNode || p.LastManStandingMs > 0 || p.Expected > 0 }

// ringRecovery is how long the ring may take to form after a node has failed.
func (p *Plan) ringRecovery() time.Duration {
	return time.Duration(p.TokenMs[0])*time.Millisecond + consensusOf(p.TokenMs[0])
}

// slowLinks delays packets so that the token timeout has room for that many token rotations, or up to twice as many.
func (d *draw) slowLinks(rotations int) {
	p := d.p
	longest := time.Duration(p.TokenMs[0]) * time.Millisecond / time.Duration(rotations*p.Nodes)
	p.Calm.Delay = between(d.Rand, longest/2, longest)
	p.Rough.Delay = p.Calm.Delay
}

// serviceFaults overlaps faults of the network, the disks, the processes and the administration.
func (d *draw) serviceFaults() {
	p, s := d.p, &d.p.Service
	p.Trouble = between(d.Rand, 3*time.Second, 15*time.Second)
	p.FaultEvery = p.Trouble / time.Duration(pick(d.Rand, 4, 8, 16, 32))
	p.FaultFor = between(d.Rand, p.FaultEvery/2, 6*p.FaultEvery)
	if s.State == stateLeases { // faults must outlast a lease
		p.Trouble, p.FaultEvery, p.FaultFor = p.Trouble+5*time.Second, 2*p.FaultEvery, 2*p.FaultFor
	}
	if d.oneIn(16) { // and some the watchdog
		p.Trouble, p.FaultEvery, p.FaultFor = p.Trouble+watchdogTimeout, 2*p.FaultEvery, watchdogTimeout
	}
	s.CatchUp, s.Unstored = pick(d.Rand, 0, 0, 1, 1000), pick(d.Rand, 0, 0, 500, 3000)
	if d.oneIn(8) {
		d.slowLinks(8)
	}
	if d.oneIn(30) && !p.throttled() {
		s.Padding = replica.PartSize
	}
	if s.State == stateDurable && d.oneIn(8) {
		s.WithoutSafe = 1 + d.IntN(p.Nodes)
	}
	s.Triggered = pick(d.Rand, 0, 0.3, 0.6)
	p.Faults = map[string]float64{"power cut": 0.5}
	d.swarm(1.5, "split", "lossy partition", "power cut", "blackout", "stop node", "kill service", "slow flush", "hung disk")
	d.swarm(0.5, "rough network", "partition at frame", "crash at output", "pause", "freeze node", "pause service", "unkillable service",
		"replace service", "unload service", "write errors", "set clock back")
	d.swarm(0.2, "rough direction", "cut one way", "cut both ways", "interface down")
	if s.Fencing {
		d.swarm(0.5, "kill fencer", "switch fails")
	}
	if s.Mixed { // only the faults that the old release survives
		p.Faults["change release"] = 4
		return
	}
	if p.Nodes > 1 && d.oneIn(6) {
		p.Unloaded = d.someNodes(1 + d.IntN(p.Nodes/2))
	}
	if s.State == stateMemory && d.oneIn(4) {
		p.Faults["enable durability"] = 3
	}
	d.storageFaults()
	d.administration()
	s.Unformed = p.Faults["foreign copy"] == 0 && d.oneIn(5)
	if shrinking := p.shrinking(); p.Nodes > 1 && (shrinking || d.oneIn(8)) {
		d.contest(shrinking)
	}
}

// contest has partitions that outlast a lease, and in which both sides may have quorum.
func (d *draw) contest(shrinking bool) {
	p := d.p
	p.Trouble, p.FaultEvery = between(d.Rand, 15*time.Second, 25*time.Second), between(d.Rand, 500*time.Millisecond, 2*time.Second)
	p.FaultFor = between(d.Rand, 3*time.Second, 15*time.Second)
	var others float64
	for _, name := range slices.Sorted(maps.Keys(p.Faults)) {
		others += p.Faults[name]
	}
	p.Faults["split"] += others
	if !shrinking || d.oneIn(2) {
		p.Faults["override quorum"] = others
	}
	if shrinking {
		d.swarm(others/2, "confirm")
	}
}

func (d *draw) storageFaults() {
	durable := d.p.Service.State == stateDurable
	if d.oneIn(2) {
		if d.swarm(1, "damage record", "wipe disk", "new host", "copy of peer"); durable {
			d.swarm(2, "damage log")
		}
	}
	if d.oneIn(4) {
		if d.swarm(1, "older copy", "foreign copy"); durable {
			d.swarm(2, "lose tail")
		}
	}
}

func (d *draw) administration() {
	p := d.p
	if !d.has("admin") {
		return
	}
	if d.swarm(3, "force"); !d.has("majority wait_for_all two_node") {
		return
	}
	d.swarm(1.5, "grow cluster", "shrink cluster", "renumber node")
	for range min(1+d.IntN(2), 7-p.Nodes) {
		p.Nodes++
		p.Unlisted = append(p.Unlisted, p.Nodes)
	}
}
