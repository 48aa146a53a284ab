package incident

import (
	"fmt"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/process/statefile"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Env connects a [Recorder] to the daemon.
type Env struct {
	Self  uint32
	Turns clock.Turns
	Wall  func() time.Time
	Log   logsys.Logger
	// Offload runs work off the event loop, and afterwards the second function on it.
	Offload func(work, then func())

	Progress func() srp.Progress
	Laggard  func() (node totem.NodeID, newest seq.Num)
	// Detection, optional, reports the nodes in quarantine.
	Detection func() srp.Detection
	// Synchronizing returns the members for which the synchronization of the services waits.
	Synchronizing func() []totem.NodeID
	// Network, optional, provides the evidence about network faults.
	Network transport.Inspector
	// Monitor has the record of each path, and of this daemon's pauses. Requested follows a request to it.
	Monitor   *pathmon.Monitor
	Requested func()
	// Multicast queues a message for [Recorder.Receive] on all members, and reports whether there was capacity.
	Multicast func(msg []byte) bool
}

// Timeouts are those in use.
type Timeouts struct {
	Token, Hold time.Duration
	// Detection is the time after which a silent node is declared failed.
	Detection time.Duration
}

// late is the age of the token from which an outage is recorded: half the timeout, unless an idle ring comes close to that.
func (t Timeouts) late() time.Duration { return max(t.Token/2, min(t.Hold*3/2, (t.Hold+t.Token)/2)) }

// Recorder observes one node and keeps its history.
type Recorder struct {
	env      Env
	timeouts Timeouts
	names    map[uint32]string // also of nodes that a reload has removed
	listed   []uint32

	history
	file *statefile.File
	run  run

	ring    totem.RingID
	members []uint32
	left    []uint32 // of the transitional configuration

	unconfirmed int // see confirmRing

	// The previous iteration of the loop.
	turnAt, tokenAt clock.Instant
	tokenSeq        seq.Num
	late            time.Duration

	outage   *outage   // nil while the token circulates
	surveyed []*outage // with a survey in progress, oldest first
	round    uint8     // of the monitor

	announced []fact // departures from the current ring
	linksUpAt clock.Instant
	stall     stall
	gaps      gapWatch
	tally     tally
	quorum    quorumState
	peers     map[uint32]*peerState
	sendTimer clock.Timer
	heldBack  bool // an account waits for the end of a synchronization
}

// New returns a recorder that continues a loaded history. Configure must follow, and then Start or Resume.
func New(env Env, loaded *Loaded) *Recorder {
	r := &Recorder{env: env, names: map[uint32]string{}, peers: map[uint32]*peerState{}, history: loaded.history, run: loaded.run}
	r.file = statefile.New(statefile.Env{Turns: env.Turns, Offload: env.Offload, Log: env.Log}, loaded.path, r.lines)
	r.gaps.alarm, r.tally.counts = env.Turns.NewAlarm(func() {}), map[uint32]*StallCount{} // watchGap follows the alarm
	if loaded.problem != nil {
		env.Log.Warningf("Incident history: %v", loaded.problem)
	}
	env.Turns.OnTurnEnd(func() {
		p := env.Progress()
		r.observe(p)
		r.watchGap(p)
		if round := env.Monitor.Round(); round != r.round {
			r.round = round
			r.followSurveys()
		}
	})
	return r
}

// Configure sets the timeouts and the nodelist, at start and after each change.
func (r *Recorder) Configure(t Timeouts, names map[uint32]string) {
	r.timeouts, r.listed = t, r.listed[:0]
	for id, name := range names {
		r.listed, r.names[id] = append(r.listed, id), printable(name)
	}
	for _, id := range r.members {
		_, known := r.names[id]
		r.peer(id).removed = len(names) > 0 && !has(r.listed, id) && known
	}
}

func (r *Recorder) name(node uint32) string {
	if name := r.names[node]; name != "" {
		return name
	}
	return fmt.Sprintf("node %d", node)
}

// wall converts an instant to the time of day.
func (r *Recorder) wall(at clock.Instant) time.Time {
	return stamp(r.env.Wall().Add(-r.env.Turns.Now().Sub(at)))
}

// Announced records that a member has said why it leaves.
func (r *Recorder) Announced(node totem.NodeID, why wire.Departure) {
	r.announced = addFacts(r.announced, departureFact(uint32(node), why))
}

// Killed records a delivered request to remove a node. It arrives even if that node runs upstream.
func (r *Recorder) Killed(node, by totem.NodeID, reason string) {
	if f := (fact{Kind: factKilled, Node: uint32(node), Peer: uint32(by), Text: reason}); has(r.members, f.Node) {
		r.announced = addFacts(r.announced, f)
	}
}

func departureFact(node uint32, why wire.Departure) fact {
	kind, known := map[wire.DepartureReason]factKind{
		wire.DepartureStopped: factStopped, wire.DepartureCrashed: factCrashed, wire.DepartureKilled: factKilled,
		wire.DepartureStaleConfig: factStaleConfig, wire.DepartureFatal: factFatal,
	}[why.Reason]
	if !known {
		kind = factLeft
	}
	return fact{Kind: kind, Node: node, Peer: uint32(why.By)}
}
