package sim

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
)

// The values of token_coefficient that corosyncctl init writes, and that apply without the key.
const (
	initCoefficient    = 25
	defaultCoefficient = 650
)

// largeNodes draws 8 to 128 nodes. The cost of a run grows faster than the square of its size, so most rings are small.
func (d *draw) largeNodes() {
	switch percent := d.IntN(100); {
	case percent < 62:
		d.p.Nodes = 8 + d.IntN(9)
	case percent < 87:
		d.p.Nodes = 17 + d.IntN(16)
	case percent < 96:
		d.p.Nodes = 33 + d.IntN(32)
	default:
		d.p.Nodes = min(65+d.IntN(72), 128)
	}
}

// mediumNodes draws a ring that shares the probe budget as a large one does, and is small enough for all faults and options.
func (d *draw) mediumNodes() { d.p.Nodes = 11 + d.IntN(10) }

func (d *draw) largeToken() {
	p := d.p
	if p.Coefficient = initCoefficient; d.oneIn(5) {
		p.Coefficient = defaultCoefficient
	}
	p.TokenMs = slices.Repeat([]int{pick(d.Rand, 1000, 3000, 3000) + p.tokenShareMs()}, p.Nodes)
	p.ColdStart = true
}

// tokenShareMs is what the coefficient adds to totem.token.
func (p *Plan) tokenShareMs() int { return max(p.listed()-2, 0) * p.Coefficient }

// event sets the event, and a load that is as light as that of real clusters.
func (d *draw) event(e EventPlan) {
	p := d.p
	interval := max(2*time.Second, time.Duration(p.Nodes)*80*time.Millisecond)
	p.Event, p.Traffic = e, faults.Traffic{Name: "steady", Size: pick(d.Rand, 200, 1000, 3000), Interval: interval}
	p.ClientStep = 5 * interval
	// A large ring is on one LAN, apart from its sites: a membership change takes dozens of rotations.
	p.Calm.Delay, p.Late = min(p.Calm.Delay, 500*time.Microsecond), min(p.Late, 500*time.Microsecond)
	p.Calm.Jitter = min(p.Calm.Jitter, p.Calm.Delay)
	p.Rough = p.Calm
}

func (d *draw) lossEverywhere() {
	d.event(EventPlan{Name: eventLoss, For: between(d.Rand, 10*time.Second, time.Minute).Round(time.Millisecond)})
	d.p.Rough.Loss = pick(d.Rand, 0.001, 0.01, 0.01, 0.05, 0.05)
}

// rackLoss takes up to a third of the nodes away, mostly for long enough that the others must continue without them.
func (d *draw) rackLoss() {
	n, away := d.p.Nodes, d.p.scenario().FailureTimeout()+mergeLimit+d.exp(3*time.Second)
	if d.oneIn(4) {
		away = between(d.Rand, time.Second, away)
	}
	d.event(EventPlan{Name: eventRack, For: away.Round(time.Millisecond), Node: 1 + d.IntN(n), Count: 2 + d.IntN(n/3-1), Restart: d.oneIn(2)})
}

// switchRestart lets the ports return before the token timeout, during the consensus timeout, or to rings of one node. In half of
// the plans, the consensus timeout expires while they return.
func (d *draw) switchRestart() {
	e := EventPlan{Name: eventSwitch, Spread: pick(d.Rand, 0, time.Second, 5*time.Second, 5*time.Second), Resolve: pick(d.Rand, 0, time.Second)}
	timeout := d.p.scenario().FailureTimeout()
	if e.For = time.Duration((0.1 + 1.9*d.Float64()) * float64(timeout)); d.oneIn(2) {
		e.For = timeout - time.Duration(d.Float64()*float64(min(e.Spread+e.Resolve, timeout)))
	}
	e.For = e.For.Round(time.Millisecond)
	d.event(e)
}

func (d *draw) coldStart() {
	d.event(EventPlan{Name: eventColdStart, Spread: pick(d.Rand, 0, time.Second, 5*time.Second, 30*time.Second)})
}

// rollingUpgrade restarts only some daemons, because each restart costs two membership changes.
func (d *draw) rollingUpgrade() {
	e := EventPlan{Name: eventRolling, Spread: time.Duration(d.p.Nodes) * pick(d.Rand, 50*time.Millisecond, 500*time.Millisecond)}
	if d.oneIn(2) {
		e = EventPlan{Name: eventRolling, For: d.exp(time.Second), Node: 1 + d.IntN(d.p.Nodes), Count: 4, Restart: true}
	}
	d.event(e)
}
