package srp

import (
	"math/rand"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/internal/detector"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Machine is the protocol of one processor. Its zero value is not usable; see [New].
//
// Each mechanism is a part with its own state and invariants. Machine reads the fields of a part, but only the part's methods
// change them, and no part refers to Machine. The methods of Machine are the transitions of the automaton: they ask the parts
// for decisions, and turn those into outputs, timers and statistics.
type Machine struct {
	// Set once.
	cfg Config       `handover:"-"`
	id  totem.NodeID `handover:"id"`
	rnd *rand.Rand   `handover:"-"`
	log Logger
	src Source

	order    ordering          `handover:",inline"`
	members  membership        `handover:",inline"`
	recovery recoveryState     `handover:",inline"`
	flow     flowState         `handover:",inline"`
	detector detector.Detector `handover:",inline"`
	slices   sliceState        `handover:"-"`
	backoff  backoff           `handover:"-"`
	pause    mergePause        `handover:"-"`
	forecast forecast          `handover:",inline"`

	// A hand-over waits until the ring depends on neither.
	short      *shortcuts `handover:"-"`
	capability capability `handover:"-"`

	started         bool `handover:"started"`
	left            bool `handover:"left"`
	waitingTransAck bool `handover:"waitingTransAck"`

	timers    timers        `handover:"-"`         // see savedMachine
	heartbeat time.Duration `handover:"heartbeat"` // the timeout of heartbeat_failures_allowed; 0 is off

	// The input being handled.
	now     clock.Instant `handover:"now"`
	outputs []Output      `handover:"-"`
	control controlFrames `handover:"-"`
	pool    bufferPool    `handover:"-"`
	scratch nodeSet       `handover:"-"`

	// Statistics and log lines. The protocol does not depend on them.
	stats         Stats         `handover:"stats"`
	visits        tokenStats    `handover:"visits"`
	outageSince   clock.Instant `handover:"-"` // when delivery stopped
	warnings      warnings      `handover:",inline"`
	retransmitLog retransmitLog `handover:"-"`

	// Decoded frames, kept for their storage.
	in struct {
		token  wire.Token
		mcast  wire.Mcast
		merge  wire.MergeDetect
		join   wire.Join
		commit wire.CommitToken
		cancel wire.HoldCancel
		lists  proposal // of join
		later  [][]byte // tokens of a batch

		shortcuts wire.Shortcuts // of token
	} `handover:"-"`
}

var _ API = (*Machine)(nil)

// New returns a machine that waits for the first report about its interface. It draws from rnd only for the jitter of timers.
func New(cfg Config, rnd *rand.Rand, log Logger, src Source) *Machine {
	cfg.normalize()
	m := &Machine{cfg: cfg, id: cfg.NodeID, rnd: rnd, log: log, src: src, waitingTransAck: true}
	start := seq.New(cfg.StartSeq)
	m.order, m.members, m.recovery = newOrdering(&m.pool, start), newMembership(), newRecovery(start)
	m.timers.stopAll()
	m.detector.Configure(m.cfg.forDetector(m.log))
	if n := cfg.HeartbeatFailuresAllowed; n > 0 {
		m.heartbeat = time.Duration(n)*cfg.TokenRetransmit + cfg.MaxNetworkDelay
		if m.heartbeat >= cfg.Token {
			m.log.Debugf("total heartbeat_timeout (%d ms) is not less than token timeout (%d ms)",
				m.heartbeat.Milliseconds(), cfg.Token.Milliseconds())
			m.log.Debugf("heartbeat timeout should be less than the token timeout. Heartbeat is disabled!!")
			m.heartbeat = 0
		}
	}
	return m
}

// normalize brings values that the machine could not work with into their range. The configuration has been checked before;
// this is for what slips through, as a value changed at run time may.
func (c *Config) normalize() {
	c.Nodes = slices.Sorted(slices.Values(c.Nodes))
	for _, d := range []*time.Duration{&c.Token, &c.TokenRetransmit, &c.Hold, &c.Join, &c.Consensus, &c.Merge} {
		*d = max(*d, time.Millisecond)
	}
	c.SendJoin = max(c.SendJoin, 0)
	if c.Adapt && c.WindowSize <= 0 {
		c.WindowSize = MaxWindow
	}
	if c.Adapt && c.MaxMessages <= 0 {
		c.MaxMessages = MaxVisit
	}
	c.WindowSize = min(max(c.WindowSize, 1), queueSize-1)
	c.MaxMessages = min(max(c.MaxMessages, 1), queueSize-c.WindowSize)
	c.MissCountConst = max(c.MissCountConst, 0)
	c.FailRecvConst = max(c.FailRecvConst, 0)
	c.SeqnoUnchangedConst = max(c.SeqnoUnchangedConst, 0)
	c.NetMTU = min(max(c.NetMTU, 0), wire.MaxFrame-wire.McastHeaderLen)
}

// begin starts an input. It returns false when inputs are ignored because this node has left.
func (m *Machine) begin(now clock.Instant) bool {
	m.ClearOutputs()
	m.control = m.control[:0]
	m.pool.reclaim()
	m.detector.Running(now, m.now, m.NextDeadline())
	m.now = now
	return !m.left
}

// end finishes an input.
func (m *Machine) end() {
	m.tellRemaining()
	m.watchGaps()
	m.timers[timerProbe] = m.detector.NextRound(m.now)
	m.timers.advance(timerSilence, m.detector.Suspicion.Next())
	if m.cfg.Check {
		m.invariants(m.assert)
	}
}

// emit adds an output. A node in quarantine exchanges only probes with the others, because a C node would start a membership
// change at any other frame.
func (m *Machine) emit(o Output) {
	if o.Kind == Multicast && (m.detector.Isolated() || m.silent()) && !m.left {
		if !o.Loop {
			return
		}
		o.Kind, o.To = Unicast, m.id
	}
	m.outputs = append(m.outputs, o)
}

// Outputs returns what the last input wants done.
func (m *Machine) Outputs() []Output { return m.outputs }

// ClearOutputs empties the list of outputs.
func (m *Machine) ClearOutputs() {
	clear(m.outputs)
	m.outputs = m.outputs[:0]
}

// InterfaceUp reports that the network can be used.
func (m *Machine) InterfaceUp(now clock.Instant) {
	if !m.begin(now) {
		return
	}
	if !m.started {
		m.started = true
		m.members.start(m.id, m.cfg.StoredSeq)
		m.startPause()
	}
	m.enterGather(ReasonInterfaceChange)
	m.end()
}

// InterfaceDown reports that only this node can be reached. A running ring is left to the token timeout, because the interface
// may return in time.
func (m *Machine) InterfaceDown(now clock.Instant) {
	if !m.started {
		m.InterfaceUp(now)
	} else if m.begin(now) {
		m.end()
	}
}

// TransAck tells that the application has synchronised: the ordinary queue and assembly set are used again.
func (m *Machine) TransAck(now clock.Instant) {
	if !m.begin(now) || !m.waitingTransAck || !m.started {
		return
	}
	m.waitingTransAck = false
	m.emit(Output{Kind: SendTransitional})
	m.emit(Output{Kind: ReceiveTransitional})
	for _, id := range m.detector.ExcludedBy() { // they wait for this node to withdraw
		m.sendProbe(id, m.detector.Monitor.Round(), 0, 0)
	}
	if m.src.Pending(false) > 0 {
		m.cancelHold()
	}
	m.end()
}

// ForceGather makes the membership form again, as if the token had been lost.
func (m *Machine) ForceGather(now clock.Instant) {
	if m.begin(now) && m.started {
		m.tokenLost()
		m.end()
	}
}

// Reconfigure replaces the parameters. Those that are fixed at the start are not looked at.
func (m *Machine) Reconfigure(cfg Config) {
	old := &m.cfg
	cfg.NodeID, cfg.StoredSeq, cfg.NetMTU, cfg.StartSeq = old.NodeID, old.StoredSeq, old.NetMTU, old.StartSeq
	cfg.HeartbeatFailuresAllowed, cfg.MaxNetworkDelay = old.HeartbeatFailuresAllowed, old.MaxNetworkDelay
	cfg.Congestion, cfg.Echo, cfg.Shortcuts = old.Congestion, old.Echo, old.Shortcuts
	cfg.normalize()
	m.cfg = cfg
	m.detector.Configure(m.cfg.forDetector(m.log))
}

// Config returns the parameters in use.
func (m *Machine) Config() Config { return m.cfg }

// State returns the state of the automaton. Before the first report about the interface it is OPERATIONAL.
func (m *Machine) State() State { return m.members.state }

// Ring returns the current ring id; in COMMIT and RECOVERY, and in GATHER after one of them failed, that of the ring which
// was attempted.
func (m *Machine) Ring() totem.RingID { return m.members.ring }

// Members returns the members of the last installed ring.
func (m *Machine) Members() []totem.NodeID { return m.members.memb }

// TokenHeld tells whether Wake would do anything.
func (m *Machine) TokenHeld() bool { return m.order.tokenHeld }

// WaitingTransAck tells whether TransAck is due.
func (m *Machine) WaitingTransAck() bool { return m.waitingTransAck }

// Stats returns the counters, and what is computed from the last token visits.
func (m *Machine) Stats(now clock.Instant) Stats {
	s := m.stats
	s.FirewallEnabledOrNICFailure = s.ContinuousGather > continuousGatherMax
	m.visits.fill(&s, now)
	m.short.describe(&s.Shortcuts, m.members.target)
	s.Visit, s.Window = m.flow.windows(&m.cfg)
	s.Limited, s.TokenFirst = m.flow.window.limit, m.flow.tokenGoesFirst(m.members.state, m.members.memb)
	return s
}

// Worthwhile returns how many queued messages are enough for the next visit of the token: it need not wait for more.
func (m *Machine) Worthwhile() int {
	visit, _ := m.flow.windows(&m.cfg)
	return min(int(visit), startVisit, m.flow.window.budget.frames(m.cfg.NetMTU))
}

// ClearStats sets all counters to zero.
func (m *Machine) ClearStats() {
	m.stats = Stats{}
	m.visits.reset()
}

// dropped counts a frame that cannot be used.
func (m *Machine) dropped() { m.stats.RxMsgDropped++ }

// malformed counts a frame that violates its format.
func (m *Machine) malformed(frame []byte, err error) {
	m.stats.RxMalformed++
	m.stats.RxMsgDropped++
	m.warnings.malformed(m.log, m.now, frame, err)
}
