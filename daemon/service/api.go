package service

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
)

// ID is the number of a service, as it stands in exec messages, in the sync service list and in the service's cmap keys.
type ID uint16

// Services of corosync 3.1 (enum corosync_service_types).
const (
	CMAP       ID = 0
	CFG        ID = 1
	CPG        ID = 2
	Quorum     ID = 3
	PLOAD      ID = 4
	Votequorum ID = 5
	MON        ID = 6
	WD         ID = 7
	// View and Provider are not in 3.1.
	View     ID = 32
	Provider ID = 33
)

// MaxServices and MaxHandlers bound the service number and the handlers of each kind of one service.
const (
	MaxServices = 64
	MaxHandlers = 64
)

// Errors that API calls return. They are mapped to cs_error_t where a reply is made.
var (
	// ErrQueueFull says that the message does not fit into the send queue now. Try again later.
	ErrQueueFull = totem.ErrQueueFull
	// ErrTooBig says that the message can never be sent.
	ErrTooBig = totem.ErrTooBig
)

// Info describes an engine. The values are constant for the life of the engine.
type Info struct {
	ID   ID
	Name string // long name, as logged and as listed by the sync engine: "corosync configuration map access"
	// Short is the name of the IPC endpoint and of the cmap keys: "cmap".
	Short string
	// Subsys is the logging subsystem: "CMAP".
	Subsys string
	// Priority orders the unloading at shutdown; higher values go first.
	Priority int
	// AllowInquorate lets clients use the service in a partition without quorum.
	AllowInquorate bool
	// Only1x says that the client functions are for clients of 1.x, and that there is no endpoint for those of 3.x.
	Only1x bool
}

// LibFunc is one function that clients may call.
type LibFunc struct {
	// FlowControl says that the request may multicast. It is admitted only while the send queue has room for it and no
	// synchronisation is running (CS_LIB_FLOW_CONTROL_REQUIRED).
	FlowControl bool
	// NoReply marks the one request without an answer (cpg mcast): a refusal is silent. A connection whose protocol
	// answers every request gets one all the same, see Acknowledges.
	NoReply bool
	// Bulk says that the request carries a piece of a multicast. A client must not send these while it is throttled.
	// Over libqb the flow control word tells it so. Over coroipc the request is refused.
	Bulk bool
	// Call handles the request. req is the whole message with its header. The client may write to this memory at any time, so
	// each field is read once. req must not be kept after the call.
	Call func(c Conn, req []byte)
	// ReadOnly opens the function to read-only clients. It must change nothing but the state of its own connection.
	ReadOnly bool
}

// ExecFunc handles an ordered message. msg is the whole message with its header, and valid during the call. foreign says that
// the sender's byte order differs from this machine's.
type ExecFunc func(from totem.NodeID, msg []byte, foreign bool)

// Engine is a service. The service layer calls it on the owner goroutine only.
type Engine interface {
	Info() Info
	// Init is called once, before the first ring, with the API for this engine (exec_init_fn).
	Init(api API) error
	// Exit is called at unload (exec_exit_fn), before the engine's connections are closed.
	Exit()
	// Lib and Exec are the handler tables, indexed by function number. They are called once, after Init. An engine without
	// Lib functions has no IPC endpoint.
	Lib() []LibFunc
	Exec() []ExecFunc
	// LibInit and LibExit frame the life of a client connection. LibInit returns an error to refuse it.
	LibInit(c Conn) error
	LibExit(c Conn)
}

// Syncer is implemented by engines that take part in synchronisation after a membership change. See daemon/syncengine.
// The slices are valid during the call.
type Syncer interface {
	SyncInit(transitional, members []totem.NodeID, ring totem.RingID)
	// SyncProcess sends the engine's messages for this synchronisation. False means: call again after the next token.
	SyncProcess() (done bool)
	SyncActivate()
	SyncAbort()
}

// SyncCompleter is implemented by engines that put off messages until the synchronisation is over. SyncComplete is called
// when all services are synchronised and the ordinary send queue is in use again. Messages queued there before the change go
// out first.
type SyncCompleter interface {
	SyncComplete()
}

// ConfchgWatcher is implemented by engines that want the raw configuration changes.
type ConfchgWatcher interface {
	Confchg(c *totem.Configuration)
}

// RemainingWatcher is implemented by engines that must not wait for the next ring to learn who is lost. Remaining is called
// while the node has no ring. The next ring will have no others than nodes. The slice is valid during the call.
type RemainingWatcher interface {
	Remaining(nodes []totem.NodeID)
}

// Listener is implemented by engines that take messages outside of the order of the ring. The parameters are those of [ExecFunc].
type Listener interface {
	Told(from totem.NodeID, msg []byte, foreign bool)
}

// Hander is implemented by engines that have a state beside the configuration map. Hand saves it, or restores it after Init, when
// this daemon takes the place of another one. conns are the engine's clients, oldest first. LibInit is not called for them: Hand
// sets their Data.
type Hander interface {
	Hand(s *handover.State, conns []Conn)
}

// Conn is one client connection as an engine sees it.
type Conn interface {
	// ID is unique for the life of the daemon and never zero: it is the connection token in exec messages.
	ID() uint64
	PID() int
	UID() int
	GID() int
	// Reply sends the answer of the request being handled, or of an earlier one where the answer was delayed. The parts
	// are copied before it returns. Each request is answered exactly once.
	Reply(parts ...[]byte)
	// Event sends a dispatch message. The parts are copied before it returns. If the client does not read, events wait in
	// order in the connection's queue.
	Event(parts ...[]byte)
	// Data is the engine's own state of the connection.
	Data() any
	SetData(v any)
	// Close disconnects the client after the current handler has returned.
	Close()
}

// Acknowledger is implemented by a Conn that may want an answer to a function with NoReply.
type Acknowledger interface {
	Acknowledges() bool
}

// Acknowledges says whether a function with NoReply must answer this connection.
func Acknowledges(c Conn) bool {
	a, ok := c.(Acknowledger)
	return ok && a.Acknowledges()
}

// IsReadOnly reports whether a client may only observe. Such a Conn has a method ReadOnly that returns true.
func IsReadOnly(c Conn) bool {
	r, ok := c.(interface{ ReadOnly() bool })
	return ok && r.ReadOnly()
}

// Postponer is implemented by a Conn whose client need not wake up for each event.
type Postponer interface {
	EventLater(parts ...[]byte)
}

// EventLater is Event for something that the client cannot use before the next event. That must follow soon.
func EventLater(c Conn, parts ...[]byte) {
	if p, ok := c.(Postponer); ok {
		p.EventLater(parts...)
		return
	}
	c.Event(parts...)
}

// Timer is a pending call of API.After.
type Timer = clock.Timer

// Scheduler runs things later on the owner goroutine. daemon/loop implements it; the simulator has its own.
type Scheduler = clock.Scheduler

// QuorumState is the view that the quorum provider publishes.
type QuorumState struct {
	Quorate bool           `handover:"Quorate"`
	Ring    totem.RingID   `handover:"Ring"`
	Members []totem.NodeID `handover:"Members"`
	// Quiet says that clients are told later, with what comes next.
	Quiet bool `handover:"Quiet"`
}

// API is the daemon as an engine sees it. Every method is called on the owner goroutine.
type API interface {
	Scheduler

	// NodeID is this node.
	NodeID() totem.NodeID
	// Log is the logger of the engine's subsystem.
	Log() logsys.Logger
	// DB is the configuration map.
	DB() *icmap.Map

	// Mcast sends an exec message of this engine to all members including this one. The parts, concatenated, are the
	// whole message including its 16-byte header, and are copied before it returns. Errors: ErrQueueFull, ErrTooBig.
	// Do not send a safe message during a synchronization: the barrier behind it could be delivered too late to count.
	Mcast(g totem.Guarantee, parts ...[]byte) error

	// Tell sends an exec message of this engine to one other member, whose engine gets it as a [Listener]. It is not ordered with
	// others, and may be lost. False: it is too long, or this node has no ring.
	Tell(to totem.NodeID, msg []byte) bool

	// OnTokenSent calls fn when the token has next been passed on (schedwrk_create), and again at each further token until fn
	// returns true. The handle stops it.
	OnTokenSent(fn func() (done bool)) Timer

	// AwaitSafe calls fn once all members have the messages that this node has delivered until now. If the ring ends before, it never
	// does.
	AwaitSafe(fn func())

	// Members and Ring describe the last regular configuration. The slice must not be changed or kept.
	Members() []totem.NodeID
	Ring() totem.RingID

	// Quorum is the published quorum state. Without a provider the cluster is always quorate.
	Quorum() QuorumState
	// PublishQuorum is called by the quorum provider when the state changes or a sync has ended.
	PublishQuorum(q QuorumState)
	// WatchQuorum registers fn for every PublishQuorum, called at once in registration order.
	WatchQuorum(fn func(QuorumState))

	// Host reaches the daemon as a whole.
	Host() Host
}

// State of links and nodes, as totem tells it.
type (
	RingStatus = totem.RingStatus
	LinkStatus = totem.LinkStatus
	NodeStatus = totem.NodeStatus
	NodeAddr   = totem.NodeAddr
)

// Host is the daemon as a whole, for the engines that administer it (cfg, cmap, wd, pload).
type Host interface {
	// Shutdown starts the graceful stop: services are unloaded, then totem leaves the ring.
	Shutdown(reason string)
	// Exit ends the process at once with this status, without a leave message.
	Exit(status int)
	// Reload reads the configuration again and applies it. The steps are in docs/configuration-reference.md. done is called on the
	// owner goroutine at the end. If changedCrypto is true, the phase messages of the new encryption have to follow.
	Reload(done func(changedCrypto bool, err error))
	// CryptoPhase applies phase 1 (activate) or 2 (clean up) of a crypto reconfiguration.
	CryptoPhase(phase int) error
	// ReopenLogs closes and opens the log files off the owner goroutine. done is called on it.
	ReopenLogs(done func(error))
	RingStatus() []RingStatus
	// NodeStatus returns false for a node that the transport refuses to describe.
	NodeStatus(id totem.NodeID) (NodeStatus, bool)
	// NodeAddrs returns the configured addresses of a node in link order; empty for an unknown node.
	NodeAddrs(id totem.NodeID) []NodeAddr
	// Stats is the read-only statistics map, as cmap's second map.
	Stats() StatsMap
}

// StatsMap is the statistics map of daemon/stats as cmap serves it.
type StatsMap interface {
	Get(key string) (icmap.Value, bool)
	// Keys returns the keys with the prefix in map order, as a new slice.
	Keys(prefix string) []string
	// Each calls fn for each key with the prefix whose last part is one of names; nil is all. One pass is much cheaper than Get
	// for each key.
	Each(prefix string, names []string, fn func(key string, v icmap.Value))
	// Set handles a write of a client to the map: only the clear keys are writable. It reports whether the key is one.
	Set(key string) bool
	// OnKeys makes fn be called, on the owner goroutine, for each key that has come or is about to go, with its present
	// value. There is one fn.
	OnKeys(fn func(ev icmap.Event, key string, v icmap.Value))
}

// Ring is the part of totem that the service layer needs. daemon/totem/driver implements it.
type Ring interface {
	// Multicast queues a message to a totem group ("a" or "sync"). The parts are copied before it returns.
	// Errors: ErrQueueFull, ErrTooBig.
	Multicast(group string, g totem.Guarantee, parts [][]byte) error
	// Tell sends a message to one member, see [API].
	Tell(to totem.NodeID, msg []byte) bool
	// Reserve sets aside queue room for a message of n bytes, so that a Multicast of that size before Release cannot
	// fail. False: no room now. The reservation counts against everybody's room.
	Reserve(n int) bool
	// Release gives back a reservation of n bytes.
	Release(n int)
	// MaxSize is the size limit of one message in bytes.
	MaxSize() int
	// Usage is the percentage of the queue that is used or reserved, 0 to 100.
	Usage() int
	// TransAck says that synchronisation has ended: the ordinary send queue is used again.
	TransAck()
	// OnTokenSent sets the function that is called each time the token has been passed on.
	OnTokenSent(fn func())
	// AwaitSafe is that of [API].
	AwaitSafe(fn func())
	// Poke asks for a token visit soon: a held token is released (adding a token callback does that in C).
	Poke()
}

// RingHandler receives what totem delivers, in order, on the owner goroutine. The service layer implements it.
type RingHandler interface {
	// Deliver hands over one message of a group, without the group header. msg is valid during the call.
	Deliver(group string, from totem.NodeID, msg []byte, foreign bool)
	Told(from totem.NodeID, msg []byte, foreign bool)
	Confchg(c *totem.Configuration)
	Remaining(nodes []totem.NodeID)
}
