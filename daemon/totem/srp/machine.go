package srp

import (
	"math/rand"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/earshot"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Machine is the protocol of one processor. Its zero value is not usable; see [New].
type Machine struct {
	// Set once.
	cfg Config       `handover:"-"`
	id  totem.NodeID `handover:"id"`
	rnd *rand.Rand   `handover:"-"`
	log Logger
	src Source

	// The input being handled.
	now     clock.Instant `handover:"now"`
	outputs []Output      `handover:"-"`
	control []byte        `handover:"-"` // control frames that outputs refer to

	started bool  `handover:"started"`
	left    bool  `handover:"left"`
	state   State `handover:"state"`

	// Ring and membership.
	ring    totem.RingID `handover:"ring"`    // in COMMIT and RECOVERY, and after one of them failed, the ring that was attempted
	seqMax  uint64       `handover:"seqMax"`  // highest ring sequence number known
	memb    nodeSet      `handover:"memb"`    // members of the last installed ring
	newMemb nodeSet      `handover:"newMemb"` // members of the ring being formed
	trans   nodeSet      `handover:"trans"`   // members of newMemb that come from the same ring as this node
	// deliverMemb are the originators whose messages behind a gap are delivered.
	deliverMemb nodeSet `handover:"deliverMemb"`
	proc        nodeSet `handover:"proc"` // processors considered, failed those of them considered dead: both go into JOINs
	failed      nodeSet `handover:"failed"`
	consensus   nodeSet `handover:"consensus"` // those that agree with proc and failed
	leavers     nodeSet `handover:"leavers"`   // announced a LEAVE; for the log only
	scratch     nodeSet `handover:"-"`
	// elsewhere are members of the last ring that have installed another one without this node, otherRing. heard are
	// those that have sent a JOIN since heardSince. remaining are those that the next ring may have, as told last.
	elsewhere nodeSet      `handover:"elsewhere"`
	heard     nodeSet      `handover:"heard"`
	remaining nodeSet      `handover:"remaining"`
	otherRing totem.RingID `handover:"otherRing"`
	// without are those that a member of the last ring wanted to go on with when it declared this node failed. strayed are members
	// of the last ring that a commit token has named with another one.
	without    nodeSet        `handover:"without"`
	strayed    nodeSet        `handover:"strayed"`
	company    bool           `handover:"company"` // one of elsewhere is not alone there
	heardSince clock.Instant  `handover:"heardSince"`
	tried      []totem.RingID `handover:"tried"` // rings that this node has committed to since its last one

	// The old ring, as it was when the first COMMIT after OPERATIONAL was entered.
	oldSaved bool         `handover:"oldSaved"`
	oldRing  totem.RingID `handover:"oldRing"`
	oldARU   seq.Num      `handover:"oldARU"`
	oldHigh  seq.Num      `handover:"oldHigh"`

	// Order.
	startSeq     seq.Num    `handover:"startSeq"`
	aru          seq.Num    `handover:"aru"`       // all received up to
	high         seq.Num    `handover:"high"`      // highest received or sent
	delivered    seq.Num    `handover:"delivered"` // highest delivered
	lastARU      seq.Num    `handover:"lastARU"`   // of the previous token
	lastReleased seq.Num    `handover:"lastReleased"`
	tokenSeq     seq.Num    `handover:"tokenSeq"` // of the last accepted token
	lastSeq      seq.Num    `handover:"lastSeq"`  // seq of the previous token
	thisSeqno    int32      `handover:"thisSeqno"`
	regular      *sortQueue `handover:"regular"`
	recovery     *sortQueue `handover:"recovery"`
	pool         bufferPool `handover:"-"`

	// Token.
	discardToken bool          `handover:"discardToken"` // ORF tokens are ignored
	tokenHeld    bool          `handover:"tokenHeld"`
	seqUnchanged int           `handover:"seqUnchanged"` // tokens in a row with the same seq
	aruCount     int           `handover:"aruCount"`     // visits in a row with an unmoved aru
	saved        []byte        `handover:"saved"`        // last token sent, ORF or commit
	tokenAt      clock.Instant `handover:"tokenAt"`      // when the last one was accepted
	target       totem.NodeID  `handover:"target"`
	flow         flowControl   `handover:"flow"`
	pace         pace          `handover:"pace"`
	first        tokenFirst    `handover:"first"`
	safe         safety        `handover:"safe"`
	lastVisit    clock.Instant `handover:"lastVisit"` // of the token on this ring
	heartbeat    time.Duration `handover:"heartbeat"` // timeout; 0 is off

	// Recovery.
	commit          wire.CommitToken `handover:"commit"` // the one this node sent last
	retrans         recoverySource   `handover:"retrans"`
	setRetransFlg   bool             `handover:"setRetransFlg"`
	retransFlgCount int              `handover:"retransFlgCount"`
	rotationCount   int              `handover:"rotationCount"`
	recoveryVisits  int              `handover:"recoveryVisits"` // tokens accepted in this RECOVERY
	installSeq      seq.Num          `handover:"installSeq"`
	receivedFlg     bool             `handover:"receivedFlg"`
	originated      bool             `handover:"originated"` // the representative has created the token of this ring

	failedToRecv    bool `handover:"failedToRecv"`
	waitingTransAck bool `handover:"waitingTransAck"`

	// Who hears whom.
	ears     earshot.Table  `handover:"ears"`
	apart    earshot.Apart  `handover:"apart"`
	shutTold []totem.NodeID `handover:"shutTold"` // as the log has it
	outside  nodeSet        `handover:"outside"`  // declared failed when this ring was formed
	// nextShut are the nodes that apart is going to refuse, if that is still so a merge timeout after nextSince.
	nextShut  []totem.NodeID `handover:"nextShut"`
	nextSince clock.Instant  `handover:"nextSince"`
	reports   []wire.Hearing `handover:"-"`
	// unanswered counts MERGE_DETECTs since the last frame from outside of the ring.
	unanswered int `handover:"unanswered"`

	timers    timers        `handover:"-"` // see savedMachine
	lastAlive clock.Instant `handover:"lastAlive"`
	// gatherSince is when GATHER was entered from another state.
	gatherSince clock.Instant `handover:"gatherSince"`
	// lostSince is when OPERATIONAL was left.
	lostSince clock.Instant `handover:"lostSince"`
	// outageSince is when delivery stopped; see outageStart.
	outageSince clock.Instant `handover:"-"`
	// ringSince is when the last ring was installed. restless says that it did not last.
	ringSince clock.Instant `handover:"ringSince"`
	restless  bool          `handover:"restless"`
	// vain counts the rings in a row that had the members of the one before.
	vain        int           `handover:"vain"`
	pausedAt    clock.Instant `handover:"pausedAt"` // instant at which the pause timer was found late, by pausedFor
	pausedFor   time.Duration `handover:"pausedFor"`
	lastBad     clock.Instant `handover:"lastBad"` // last line about a frame of another program
	lastForeign clock.Instant `handover:"-"`       // of the warning about byte order

	retransmitLog retransmitLog `handover:"-"`

	stats  Stats      `handover:"stats"`
	visits tokenStats `handover:"visits"`

	// Decoded frames, kept for their storage.
	in struct {
		token  wire.Token
		mcast  wire.Mcast
		merge  wire.MergeDetect
		join   wire.Join
		commit wire.CommitToken
		cancel wire.HoldCancel
		procs  nodeSet
		fails  nodeSet
		later  [][]byte // tokens of a batch
	} `handover:"-"`
}

var _ API = (*Machine)(nil)

// New returns a machine that waits for the first report about its interface. It draws from rnd only for the delay of JOINs.
func New(cfg Config, rnd *rand.Rand, log Logger, src Source) *Machine {
	cfg.normalize()
	m := &Machine{
		cfg:             cfg,
		id:              cfg.NodeID,
		rnd:             rnd,
		log:             log,
		src:             src,
		state:           Operational,
		startSeq:        seq.New(cfg.StartSeq),
		receivedFlg:     true,
		waitingTransAck: true,
		regular:         new(sortQueue),
		recovery:        new(sortQueue),
	}
	m.aru, m.high, m.delivered = m.startSeq, m.startSeq, m.startSeq
	m.lastARU, m.lastReleased, m.installSeq = m.startSeq, m.startSeq, m.startSeq
	m.lastSeq = m.startSeq
	m.tokenSeq = m.startSeq.Prev()
	m.regular.init(&m.pool, m.startSeq.Next())
	m.recovery.init(&m.pool, m.startSeq.Next())
	m.timers.stopAll()
	m.ears = newEars(&cfg)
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
	if now.Sub(m.now) > m.ears.Window/2 {
		m.ears.Slept(now)
	}
	m.now = now
	return !m.left
}

// end finishes an input.
func (m *Machine) end() {
	m.tellRemaining()
	if m.cfg.Check {
		m.check()
	}
}

func (m *Machine) emit(o Output) { m.outputs = append(m.outputs, o) }

// controlFrame returns a copy of a control frame that lives as long as the outputs do.
func (m *Machine) controlFrame(frame []byte) []byte {
	from := len(m.control)
	m.control = append(m.control, frame...)
	return m.control[from:len(m.control):len(m.control)]
}

// Outputs returns what the last input wants done.
func (m *Machine) Outputs() []Output { return m.outputs }

// ClearOutputs empties the list of outputs.
func (m *Machine) ClearOutputs() {
	clear(m.outputs)
	m.outputs = m.outputs[:0]
}

// InterfaceUp reports that the network can be used.
func (m *Machine) InterfaceUp(now clock.Instant) { m.interfaceChange(now) }

// InterfaceDown reports that only this node can be reached.
func (m *Machine) InterfaceDown(now clock.Instant) { m.interfaceChange(now) }

func (m *Machine) interfaceChange(now clock.Instant) {
	if !m.begin(now) {
		return
	}
	if !m.started {
		m.started = true
		// Without the one a restarted representative could form the ring that it was in before, with aru 0, and make
		// the others try to recover messages that they have freed.
		m.ring = totem.RingID{Rep: m.id, Seq: m.cfg.StoredSeq + 1}
		m.seqMax = m.ring.Seq
		m.lastAlive = now
		m.startPause()
	}
	m.enterGather(ReasonInterfaceChange)
	m.end()
}

// TransAck tells that the application has synchronised: the ordinary queue and assembly set are used again.
func (m *Machine) TransAck(now clock.Instant) {
	if !m.begin(now) || !m.waitingTransAck || !m.started {
		return
	}
	m.waitingTransAck = false
	m.emit(Output{Kind: SendTransitional})
	m.emit(Output{Kind: ReceiveTransitional})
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
	cfg.Congestion = old.Congestion
	cfg.normalize()
	m.ears.Expect(cfg.Nodes, old.Nodes)
	m.cfg = cfg
	listen(&m.ears, &cfg)
}

// Config returns the parameters in use.
func (m *Machine) Config() Config { return m.cfg }

// State returns the state of the automaton. Before the first report about the interface it is OPERATIONAL.
func (m *Machine) State() State { return m.state }

// Ring returns the current ring id; in COMMIT and RECOVERY, and in GATHER after one of them failed, that of the ring which
// was attempted.
func (m *Machine) Ring() totem.RingID { return m.ring }

// Members returns the members of the last installed ring.
func (m *Machine) Members() []totem.NodeID { return m.memb }

// TokenHeld tells whether Wake would do anything.
func (m *Machine) TokenHeld() bool { return m.tokenHeld }

// WaitingTransAck tells whether TransAck is due.
func (m *Machine) WaitingTransAck() bool { return m.waitingTransAck }

// Stats returns the counters, and what is computed from the last token visits.
func (m *Machine) Stats(now clock.Instant) Stats {
	s := m.stats
	s.FirewallEnabledOrNICFailure = s.ContinuousGather > continuousGatherMax
	m.visits.fill(&s, now)
	s.Visit, s.Window = m.pace.windows(&m.cfg)
	s.Limited, s.TokenFirst = m.pace.limit, m.tokenGoesFirst()
	return s
}

// Worthwhile returns how many queued messages are enough for the next visit of the token: it need not wait for more.
func (m *Machine) Worthwhile() int {
	visit, _ := m.pace.windows(&m.cfg)
	return int(min(visit, startVisit))
}

// ClearStats sets all counters to zero.
func (m *Machine) ClearStats() {
	m.stats = Stats{}
	m.visits = tokenStats{}
}

// tokenAge is the time since the last token, or since the start.
func (m *Machine) tokenAge() time.Duration {
	if m.visits.n == 0 {
		return 0
	}
	return m.now.Sub(m.visits.rx[m.visits.last])
}

func (m *Machine) isRep() bool { return m.ring.Rep == m.id }

// dropped counts a frame that cannot be used.
func (m *Machine) dropped() { m.stats.RxMsgDropped++ }

// malformed counts a frame that violates its format. A line a second tells which program may have sent it.
func (m *Machine) malformed(frame []byte, err error) {
	m.stats.RxMalformed++
	m.stats.RxMsgDropped++
	if m.lastBad != 0 && m.now.Sub(m.lastBad) < time.Second {
		return
	}
	m.lastBad = m.now
	if err == wire.ErrMagic {
		m.log.Warningf("Received message has bad magic number (probably sent by %s).. Ignoring", wire.PeerHint(frame))
		return
	}
	m.log.Warningf("Received message of %d bytes is invalid (%v)...  ignoring.", len(frame), err)
}

// warnOfByteOrder gives the reason why a ring with a node may never form, at most once a minute.
func (m *Machine) warnOfByteOrder(node totem.NodeID) {
	if m.lastForeign != 0 && m.now.Sub(m.lastForeign) < time.Minute {
		return
	}
	m.lastForeign = m.now
	m.log.Warningf("Node %d has a different byte order. The cluster can form only if all nodes run corosync-go, "+
		"and application messages are not converted.", node)
}
