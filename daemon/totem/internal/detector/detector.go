package detector

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/earshot"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Config has the parameters, named as in srp.Config.
type Config struct {
	Self totem.NodeID
	// Nodes are those of the nodelist, in ascending order.
	Nodes                                         []totem.NodeID
	Votes                                         map[totem.NodeID]uint32
	Token, Hold, Join, SendJoin, Consensus, Merge time.Duration
	// Quorate reports whether some nodes are the only ones that can have quorum. If it is nil, no node is blamed for a stall.
	Quorate func(nodes []totem.NodeID) bool
	// MayWin reports whether some nodes could be the only side of an even split that keeps quorum. It may be nil.
	MayWin func(nodes []totem.NodeID) bool
	// Echo is set if the transport can probe nodes that do not reply themselves.
	Echo         bool
	NoQuarantine bool
	Logf         func(format string, args ...any)
	// Off makes the detector send nothing and advise nothing, like upstream.
	Off bool
}

// Ring is the last ring that the owner has installed.
type Ring struct {
	ID totem.RingID
	// Members is nil once the owner has given the ring up.
	Members []totem.NodeID
	// Failed has the nodes that the owner has since left out of the next ring.
	Failed []totem.NodeID
	// Protected has its members until the configured timeouts allow an eviction.
	Protected []totem.NodeID
}

func (r Ring) has(id totem.NodeID) bool { return slices.Contains(r.Members, id) }

func (r Ring) protects(id totem.NodeID) bool {
	return slices.Contains(r.Protected, id) && !slices.Contains(r.Failed, id)
}

// Detector is the state of one node.
type Detector struct {
	cfg    Config        `handover:"-"`
	matrix earshot.Table `handover:"ears"`

	// verdict is the clique in force. proposed is what the matrix has excluded since proposedAt, and announced what the
	// owner has logged.
	verdict    earshot.Apart  `handover:"apart"`
	proposed   []totem.NodeID `handover:"nextShut"`
	proposedAt clock.Instant  `handover:"nextSince"`
	announced  []totem.NodeID `handover:"shutTold"`
	// unanswered counts the MERGE_DETECTs since the last frame from outside the ring.
	unanswered int `handover:"unanswered"`

	quarantine quarantine `handover:"holdDown,optional"`
	terms      terms      `handover:"terms,optional"`
	progress   progress   `handover:"-"`
	// Suspicion restarts in a successor process, as after any stall.
	Suspicion Suspicion `handover:"-"`

	// Monitor serves the other readers too, because the probes carry the detector's reports.
	Monitor pathmon.Monitor `handover:"-"`

	reports []wire.Hearing `handover:"-"`
}

// Configure sets the parameters, at the start and after a reload.
func (d *Detector) Configure(cfg Config) {
	d.matrix.Self, d.matrix.Votes = cfg.Self, cfg.Votes
	d.matrix.Listen(max(cfg.Merge, cfg.Join+cfg.SendJoin), cfg.Consensus)
	d.matrix.Expect(cfg.Nodes, d.cfg.Nodes)
	for _, id := range d.cfg.Nodes {
		if !slices.Contains(cfg.Nodes, id) {
			d.Withdrew(id)
			d.forget(id, "it was removed from the nodelist")
		}
	}
	rank, _ := slices.BinarySearch(cfg.Nodes, cfg.Self)
	d.cfg, d.Monitor.Schedule = cfg, pathmon.NewSchedule(rank, len(cfg.Nodes), cfg.Token, cfg.detection())
	d.applyTerms()
}

// Running reports the time of an input, that of the one before, and when the owner's earliest timer was due.
func (d *Detector) Running(now, before, due clock.Instant) {
	if d.Monitor.Pause.Running(now, before, due); d.Monitor.Pause.Ending(now) > d.matrix.Window/2 {
		d.matrix.Slept(now)
	}
}

// Heard takes a membership frame or heartbeat of another node, and its trailer. It reports whether that is a [wire.Suspicion].
func (d *Detector) Heard(now clock.Instant, from totem.NodeID, member bool, trailer []byte, foreign bool) (suspicion bool) {
	if d.cfg.Off {
		return false
	}
	if !member && d.Quarantined(now, from) {
		return false
	}
	if !member {
		d.unanswered = 0
	}
	d.matrix.Heard(now, from)
	p := d.progress.paths.find(from)
	if p != nil {
		p.heardAt = now
	}
	wire.ParseHearings(trailer, 0, foreign, func(h *wire.Hearing) {
		d.matrix.Take(now, h)
		if p != nil && h.Node == from {
			p.unheard = append(p.unheard[:0], h.Deaf...)
		}
	})
	return d.Suspicion.heard(now, from, trailer, foreign)
}

// Named takes a node that another one proposes. If it is not in the nodelist, only this node may know that it is unreachable.
func (d *Detector) Named(id totem.NodeID) {
	if _, listed := slices.BinarySearch(d.cfg.Nodes, id); !listed && !d.cfg.Off {
		d.matrix.Learn(id)
	}
}

// Left takes a node that has announced its departure. What is known of it does not apply to its next process.
func (d *Detector) Left(id totem.NodeID) {
	d.matrix.Forget(id)
	d.forget(id, "it has exited")
	d.terms.replying = without(d.terms.replying, id)
	d.Withdrew(id)
	d.dropExclusion(id)
}

// Gathering reports that the owner has begun to send JOINs, which count as heartbeats.
func (d *Detector) Gathering(now clock.Instant) {
	d.quarantine.started = cmp.Or(d.quarantine.started, now)
	d.matrix.Call(now, !d.cfg.Off)
	d.Waiting(now)
}

// Installed reports a new ring, and the nodes that were declared failed on the way to it.
func (d *Detector) Installed(now clock.Instant, members, failed []totem.NodeID) {
	for _, id := range members {
		d.matrix.Know(id)
	}
	for _, p := range d.progress.paths.all {
		p.unheard = nil
	}
	d.countEvictions(now, members)
	d.quarantine.installed(now, members, failed)
	d.Suspicion.installed()
}

// Check calls assert for each invariant, with the description of its violation.
func (d *Detector) Check(ring Ring, assert func(ok bool, what string)) {
	assert(!slices.Contains(d.verdict.Shut, d.cfg.Self), "this node excludes itself")
	assert(!slices.ContainsFunc(d.verdict.Shut, func(id totem.NodeID) bool { return slices.Contains(d.verdict.With, id) }),
		"a node is both in the clique and excluded")
	assert(!slices.ContainsFunc(d.quarantine.held, ring.has), "a member has not shown that it receives")
	assert(d.quarantine.find(d.cfg.Self) == nil, "this node blames itself")
	assert(!slices.Contains(d.Suspicion.lost, d.cfg.Self), "this node suspects itself")
}
