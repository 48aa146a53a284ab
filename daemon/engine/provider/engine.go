package provider

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	keyTimeout     = "quorum.provider_timeout"
	defaultTimeout = 2 * time.Second
	// questionsPerTimeout is how often the program is asked without need, to see that it lives. After a change of the membership,
	// clients wait no longer than this for its answer.
	questionsPerTimeout = 4
	// noticeDelay is how long clients are not told of a loss by themselves while the membership changes: see votequorum.
	noticeDelay = 50 * time.Millisecond
	// answerGrace is how long a pending loss waits for the answer about a new ring, which may restore quorum. It waits once only.
	answerGrace = noticeDelay / 2
)

// Engine is the quorum provider as the daemon sees it.
type Engine struct {
	api  service.API
	name string `handover:"name"`
	send func(question []byte)
	over bool `handover:"over"`

	// about is what the program is asked now. Its ring is the last one.
	about ipcmsg.ProviderQuestion `handover:"about"`
	left  []uint32                `handover:"left"` // of the transitional configuration
	// ring and members are those that clients are told. changing says that the ring is broken, or is being synchronised.
	ring     totem.RingID   `handover:"ring"`
	members  []totem.NodeID `handover:"members"`
	changing bool           `handover:"changing"`

	first   uint64 `handover:"first"`   // number of the first question whose answer counts: about this membership, and not too old
	known   bool   `handover:"known"`   // the program has answered one of them since, and lives
	quorate bool   `handover:"quorate"` // its answer
	reason  string `handover:"reason"`
	open    bool   `handover:"open"`   // a question has no answer yet
	silent  bool   `handover:"silent"` // it had none for too long

	told decision `handover:"told"`

	// When something is to be done; zero is never.
	askAt    clock.Instant `handover:"askAt"`    // ask again
	silentAt clock.Instant `handover:"silentAt"` // the open question has been open for too long
	tellAt   clock.Instant `handover:"tellAt"`   // tell clients of a loss
	alarm    service.Timer

	graceUsed bool `handover:"-"` // tellAt has been postponed by answerGrace
}

// decision is what clients that follow the quorum have heard.
type decision struct {
	once    bool         `handover:"once"`
	quorate bool         `handover:"quorate"`
	ring    totem.RingID `handover:"ring"`
}

// New returns the engine. send hands a question to the program, and also to one that is started later.
func New(name string, send func(question []byte)) *Engine { return &Engine{name: name, send: send} }

// Info describes the service.
func (e *Engine) Info() service.Info {
	return service.Info{
		ID: service.Provider, Name: "corosync quorum provider " + e.name, Short: "provider", Subsys: "QUORUM",
		Priority: 2, AllowInquorate: true,
	}
}

// Init keeps the API. The node is not quorate until the program has answered.
func (e *Engine) Init(api service.API) error {
	e.api = api
	return nil
}

// Exit ends the questions.
func (e *Engine) Exit() {
	e.over = true
	clock.Cancel(&e.alarm)
}

// Lib returns no functions: clients ask the quorum service.
func (e *Engine) Lib() []service.LibFunc { return nil }

// Exec returns no functions: programs on different nodes talk to each other by themselves, if they need to.
func (e *Engine) Exec() []service.ExecFunc { return nil }

// LibInit is never called.
func (e *Engine) LibInit(service.Conn) error { return nil }

// LibExit is never called.
func (e *Engine) LibExit(service.Conn) {}

// Confchg asks about a new ring.
func (e *Engine) Confchg(c *totem.Configuration) {
	if c.Type == totem.TransitionalConfiguration {
		e.left = ids(c.Left)
		return
	}
	e.ring, e.members = c.Ring, slices.Clone(c.Members)
	e.renew(ipcmsg.ProviderQuestion{
		Ring: ipcmsg.RingID{NodeID: uint32(c.Ring.Rep), Seq: c.Ring.Seq}, Members: ids(c.Members), Joined: ids(c.Joined), Left: e.left,
	})
}

// Remaining asks about those who are left of a ring that is broken.
func (e *Engine) Remaining(nodes []totem.NodeID) {
	q := ipcmsg.ProviderQuestion{Ring: e.about.Ring, Forming: true, Members: ids(nodes)}
	for _, id := range e.members {
		if !slices.Contains(nodes, id) {
			q.Left = append(q.Left, uint32(id))
		}
	}
	e.renew(q)
}

func ids(nodes []totem.NodeID) []uint32 {
	list := make([]uint32, len(nodes))
	for i, id := range nodes {
		list[i] = uint32(id)
	}
	return list
}

// SyncComplete makes gained quorum count. The last messages of a synchronisation may come when its ring is broken already.
func (e *Engine) SyncComplete() {
	e.changing = e.about.Forming
	e.settle()
	e.plan()
}

// renew begins with another membership. What was said about the one before does not count any more.
func (e *Engine) renew(q ipcmsg.ProviderQuestion) {
	q.Number = e.about.Number
	e.about, e.changing, e.known = q, true, false
	e.first = q.Number + 1
	e.ask()
	switch grace := e.api.Now().Add(answerGrace); {
	case e.tellAt == 0:
		e.graceUsed = false
	case !q.Forming && !e.graceUsed && e.tellAt.Before(grace):
		e.tellAt, e.graceUsed = grace, true
	}
	if e.told.quorate && e.tellAt == 0 {
		e.tellAt = e.askAt
	}
	e.settle()
	e.plan()
}

func (e *Engine) timeout() time.Duration {
	if ms, err := e.api.DB().GetUint32(keyTimeout); err == nil && ms > 0 {
		return time.Duration(ms) * time.Millisecond
	}
	return defaultTimeout
}

// ask sends the present question under a new number.
func (e *Engine) ask() {
	e.about.Number++
	e.await()
	e.askAt = e.api.Now().Add(e.timeout() / questionsPerTimeout)
	e.send(e.about.Append(nil))
}

// await begins to wait for an answer, unless that is so already. A new question gives no more time to one that hangs.
func (e *Engine) await() {
	if !e.open {
		e.open, e.silentAt = true, e.api.Now().Add(e.timeout())
	}
}

// Heard takes what the program says; nil if it has ended.
func (e *Engine) Heard(said []byte) {
	if e.over || e.about.Number == 0 {
		return
	}
	if said == nil {
		e.known = false
		e.await()
	} else {
		a, err := ipcmsg.ParseProviderAnswer(said)
		if err != nil {
			e.api.Log().Warningf("Quorum provider %s: %v", e.name, err)
			return
		}
		if a.Number < e.first || a.Number > e.about.Number {
			return
		}
		e.take(a)
	}
	e.settle()
	e.plan()
}

func (e *Engine) take(a ipcmsg.ProviderAnswer) {
	if a.Quorate != e.quorate || e.reason == "" && a.Reason != "" {
		have, why := "are not quorate", ""
		if a.Quorate {
			have = "are quorate"
		}
		if a.Reason != "" {
			why = ": " + a.Reason
		}
		e.api.Log().Noticef("Quorum provider %s: nodes %v %s%s", e.name, e.about.Members, have, why)
	}
	e.known, e.quorate, e.reason = true, a.Quorate, a.Reason
	e.open, e.silent, e.silentAt = false, false, 0
	if a.Quorate {
		e.tellAt = 0
	}
}

// settle publishes what follows from all this.
func (e *Engine) settle() {
	yes := e.known && e.quorate
	// The first ring is told at once. No client is there yet, and the program is only started when they can come.
	if !e.changing && (e.known || e.silent || !e.told.once) {
		e.tell(yes)
		return
	}
	yes = yes && e.told.quorate // gained quorum waits
	if yes != e.api.Quorum().Quorate {
		e.api.PublishQuorum(service.QuorumState{Quorate: yes, Ring: e.ring, Members: e.members, Quiet: true})
	}
	if soon := e.api.Now().Add(noticeDelay); e.known && !yes && e.told.quorate && (e.tellAt == 0 || soon.Before(e.tellAt)) {
		e.tellAt = soon
	}
}

// tell publishes a decision to all. Nobody is told the same twice in a ring.
func (e *Engine) tell(quorate bool) {
	now := decision{true, quorate, e.ring}
	again := e.told == now
	e.told, e.tellAt = now, 0
	if !again || quorate != e.api.Quorum().Quorate {
		e.api.PublishQuorum(service.QuorumState{Quorate: quorate, Ring: e.ring, Members: e.members, Quiet: again})
	}
}

// due does what has come due.
func (e *Engine) due() {
	e.alarm = nil
	now := e.api.Now()
	// A timer may come a little early. Waiting for the rest would take as many turns as it takes the clock to move.
	come := func(t clock.Instant) bool { return t != 0 && t.Sub(now) < time.Millisecond }
	if come(e.silentAt) {
		e.api.Log().Warningf("Quorum provider %s has not responded for %v: this node is not quorate", e.name, e.timeout())
		e.silentAt, e.silent, e.known = 0, true, false
		e.first = e.about.Number + 1 // what it may say to the old questions is old too
		e.tell(false)
	}
	if come(e.tellAt) {
		e.tell(false)
	}
	if come(e.askAt) {
		if e.open && !e.silent {
			e.askAt = now.Add(e.timeout() / questionsPerTimeout) // it has one to answer
		} else {
			e.ask()
		}
	}
	e.plan()
}

// plan sets the alarm to what comes next.
func (e *Engine) plan() {
	clock.Cancel(&e.alarm)
	next := clock.Never
	for _, t := range []clock.Instant{e.askAt, e.silentAt, e.tellAt} {
		if t != 0 {
			next = min(next, t)
		}
	}
	if next != clock.Never {
		e.alarm = e.api.After(next.Sub(e.api.Now()), e.due)
	}
}

// Hand saves the decision, or restores it. The program goes along and does not notice.
func (e *Engine) Hand(s *handover.State, _ []service.Conn) {
	if s.Value("engine", e); !s.Saving() {
		e.plan()
	}
}
