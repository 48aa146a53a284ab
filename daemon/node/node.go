package node

import (
	"errors"
	"fmt"
	"math/rand"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/cpg"
	"github.com/corosync-go/corosync/daemon/engine/mon"
	"github.com/corosync-go/corosync/daemon/engine/provider"
	"github.com/corosync-go/corosync/daemon/engine/votequorum"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/transaction"
	"github.com/corosync-go/corosync/daemon/internal/network/egress"
	"github.com/corosync-go/corosync/daemon/internal/network/nozzle"
	"github.com/corosync-go/corosync/daemon/ipcserver"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/stats"
	"github.com/corosync-go/corosync/daemon/syncengine"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/driver"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/lcr"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// Exit statuses of 3.1 that the node itself decides on (enum e_corosync_done).
const (
	ExitOK      = 0
	ExitFatal   = 15 // COROSYNC_DONE_FATAL_ERR
	ExitStorage = 21 // COROSYNC_DONE_STORE_RINGID
)

// Env is the world of a node. A daemon takes it from the machine, a simulation makes it up.
type Env struct {
	// Turns is the owner loop. Loop is the same one in a real process. Without Loop the node has no IPC endpoints.
	Turns clock.Turns
	Loop  *loop.Loop
	// Net is the network of the transports.
	Net net.Network
	// Guardian, optional, tells the other nodes when this process has died.
	Guardian net.Guardian
	// Transport, optional, is used instead of the one that totem.transport names.
	//
	// Deprecated: Set Net to replace the network, or Wire to wrap the transport.
	Transport transport.Transport

	Logs  logsys.Factory
	Files config.Env
	Rand  *rand.Rand
	Store driver.Store
	// Barrier, Sampler and Platform are what engines do outside; see their packages.
	Barrier  votequorum.BarrierStore
	Sampler  mon.Sampler
	Platform wd.Platform
	// Offload runs work off the owner goroutine and then, on it, then.
	Offload func(work, then func())

	// ApplyLogging, ReopenLogs and the dumps of recent messages and of the engines' state administer the logging system.
	// They are optional.
	ApplyLogging func(logsys.Settings) error
	ReopenLogs   func() error
	DumpBlackbox func()
	DumpState    func()
	// DumpingBlackbox, optional, reports whether a dump is still being written in the background.
	DumpingBlackbox func() bool
	// Replace, optional, puts another program in the place of this process, while the node runs. An empty one is the program that is
	// installed.
	Replace func(program string)

	// Provider, optional, finds the program of a quorum provider that is not built in. AskProvider hands it a question, and its
	// answer goes to Node.ProviderSaid.
	Provider    func(name string) (program string, err error)
	AskProvider func(question []byte)

	// Pass, optional, gives a client of corosync 1.x to a service beside the daemon; see ipcserver.Config.
	Pass func(service int, hello []byte, fd int) bool
	// AuthorizeMember, optional, reserves the process groups of services; see cpg.Engine.
	AuthorizeMember func(service string, uid, pid int, contested bool) cserr.Error

	// Diagnosis, optional, enables the incident history.
	Diagnosis *Diagnosis
	// ConfigSync, optional, enables configuration transactions.
	ConfigSync *ConfigSync
	// Nozzle lets the nozzle section create a network interface. It requires Loop.
	Nozzle bool

	// OnReady, optional, is called when clients are admitted for the first time.
	OnReady func()
	// Drain, optional, is the first step of a graceful stop. The node keeps serving until it calls done.
	Drain func(done func())
	// Exit ends the process, or the simulated node, with this status. A graceful stop ends there too.
	Exit func(status int)

	// SocketPrefix, optional, starts the names of the IPC sockets, so that several nodes can share a process. Turns may then
	// be a simulated loop that the goroutine of Loop drives.
	SocketPrefix string
	// Endpoints, optional, is the server of clients of a node without Loop.
	Endpoints Endpoints
	// Wall, optional, tells the time of day for the record of missed schedules; time.Now if nil.
	Wall func() time.Time
	// Check makes the protocol machine verify its invariants after each input. For tests.
	Check bool
	// CRules makes the daemon follow the rules of 3.1 where ours differ, to see what rings of both do. Buggify, optional, says
	// at a place that is named whether a rare path shall be taken without need. For tests.
	CRules  bool
	Buggify func(place string) bool
	// Wire, optional, stands between totem and the transport. For tests.
	Wire func(transport.Transport) transport.Transport
	// StartSeq is the sequence number before the first message and token of each ring, see srp.Config. For tests.
	StartSeq uint32
}

// Endpoints opens the services to clients; *ipcserver.Server implements it.
type Endpoints interface {
	Open(s *service.Loaded) error
	Shut(s *service.Loaded)
	FlowChanged()
	// Clients returns the connections of a service, oldest first.
	Clients(s *service.Loaded) []service.Conn
}

// Node is one daemon.
type Node struct {
	env    Env
	config *config.Config
	db     *icmap.Map
	log    logsys.Logger // MAIN

	registry  lcr.Registry
	refs      []*lcr.Ref
	transport transport.Transport
	egress    *egress.Controller
	driver    *driver.Driver
	router    *service.Router
	sync      *syncengine.Runner
	ipc       *ipcserver.Server
	stats     *stats.Registry
	logWork   logWork
	provider  *provider.Engine   // nil if it is built in, or none
	votes     *votequorum.Engine // nil unless it is the provider
	groups    *cpg.Engine        // nil until it is loaded
	nozzle    *nozzle.Device     // nil without Env.Nozzle or knet
	diagnosis diagnosis

	configSync  *transaction.Sync // nil without Env.ConfigSync
	reloadState *reloader         // see reloader
	checks      fileChecks

	dumpWaiters []func() // see DelayResponse

	delivered uint64
	reloads   int // that are under way
	exiting   bool
	listens   bool // see Listens
}

// New joins the parts of a node. c has been validated, and db holds its keys. Nothing is sent or served before Start.
func New(c *config.Config, db *icmap.Map, env Env) (*Node, error) {
	n := &Node{env: env, config: c, db: db, log: env.Logs.Logger("MAIN")}
	if err := n.register(); err != nil {
		return nil, err
	}
	n.egress = egress.New(env.Turns, env.Logs.Logger("TOTEM"))
	n.egress.AllowSegmentation(!c.Totem.NoUDPSegmentation)
	if err := n.openTransport(); err != nil {
		return nil, err
	}
	n.logParameters(env.Logs.Logger("TOTEM"), c)
	var err error
	echo, _ := n.transport.(transport.Echoer)
	n.driver, err = driver.New(driver.Config{
		SRP: n.protocol(c), Members: members(c), Loop: env.Turns, Transport: n.wire(), Store: env.Store, Rand: env.Rand,
		Log: env.Logs.Logger("TOTEM"), Fatal: n.fatal, Pipelining: n.pipelining, Streaming: n.streaming, Egress: n.egress, Echo: echo,
		Preview: n.preview, Inspector: n.inspector(),
	}, ringHandler{n})
	if err != nil {
		return nil, err
	}
	// Changes of the map are told at the end of the turn. The IPC server is made later, so its hook runs after that, and
	// wakes the clients that were told.
	env.Turns.OnTurnEnd(n.flushMap)
	n.newRouter()
	n.stats = n.newStats()
	n.newNozzle()
	if env.Loop != nil {
		env.Loop.Early(n.driver.Hungry)
	}
	return n, nil
}

// register fills the registry with the components that are linked into the daemon.
func (n *Node) register() error {
	for _, comp := range builtIn {
		if err := n.registry.Register(comp); err != nil {
			return err
		}
	}
	return nil
}

// transportPrefix starts the names of the components that are transports.
const transportPrefix = "transport_"

// ErrTransport says that totem.transport names no component.
var ErrTransport = errors.New("unsupported transport")

// MissingTransport returns an error if the configuration asks for a transport that is not built in. It names the key, its
// value and the allowed ones.
func MissingTransport(c *config.Config) error {
	var allowed []string
	for _, b := range builtIn {
		name, ok := strings.CutPrefix(b.Name, transportPrefix)
		switch {
		case !ok:
		case name == string(c.Totem.Transport):
			return nil
		default:
			allowed = append(allowed, name)
		}
	}
	return fmt.Errorf("totem.transport is %q, but must be one of %s: %w",
		c.Totem.Transport, strings.Join(allowed, " and "), ErrTransport)
}

func (n *Node) openTransport() error {
	if n.env.Transport != nil {
		n.transport = n.env.Transport
		return nil
	}
	name := string(n.config.Totem.Transport)
	ref, err := n.registry.Reference(lcr.Key{Name: transportPrefix + name})
	if err != nil {
		return fmt.Errorf("%s: %w", n.config.Path, MissingTransport(n.config))
	}
	n.refs = append(n.refs, ref)
	construct, err := lcr.Constructor[TransportConstructor](ref)
	if err != nil {
		return err
	}
	n.log.Debugf("Initializing transport %s", name)
	n.transport, err = construct(transport.Env{
		Turns: n.env.Turns, Net: n.egress.Wrap(n.env.Net), Logs: n.env.Logs, Guardian: n.env.Guardian, Incarnation: n.newIncarnation(),
	}, settings(n.config))
	return err
}

// wire is the transport as totem sees it.
func (n *Node) wire() transport.Transport {
	if n.env.Wire != nil {
		return n.env.Wire(n.transport)
	}
	return n.transport
}

// pipelining tells the driver what clients are doing.
func (n *Node) pipelining() bool {
	return n.ipc != nil && n.ipc.Pipelining() || n.env.Buggify != nil && n.env.Buggify("clients pipeline")
}

func (n *Node) streaming() bool { return n.ipc != nil && n.ipc.Streaming() }

func (n *Node) newRouter() {
	rc := service.Config{
		NodeID: totem.NodeID(n.config.NodeID), Ring: n.driver, Scheduler: n.env.Turns, DB: n.db, Logs: n.env.Logs,
		Host: host{n}, QuorumProvider: n.config.Quorum.Provider != "", OnReady: n.env.OnReady,
	}
	if n.env.Loop != nil {
		rc.OnLoad = func(s *service.Loaded) error { return n.ipc.Open(s) }
		rc.OnUnload = func(s *service.Loaded) { n.ipc.Shut(s) }
		rc.OnFlow = func() { n.ipc.FlowChanged() }
	} else if e := n.env.Endpoints; e != nil {
		rc.OnLoad, rc.OnUnload, rc.OnFlow = e.Open, e.Shut, e.FlowChanged
	}
	n.router = service.New(rc)
	n.sync = syncengine.NewRunner(n.router, n.env.Logs.Logger("SYNC"))
	n.router.SetSynchronizer(n.sync)
	if n.env.Loop != nil {
		n.ipc = ipcserver.New(ipcserver.Config{
			Loop: n.env.Loop, Router: n.router, DB: n.db, Log: n.env.Logs.Logger("QB"),
			Sockets: n.config.System.IPCType == "socket", SocketPrefix: n.env.SocketPrefix, Pass: n.env.Pass,
			OnConn: func(added bool, prefix string) { n.stats.KeysChanged(prefix, added) },
		})
	}
}

// ringHandler passes what totem delivers to the router, which is made after the driver.
type ringHandler struct{ n *Node }

func (h ringHandler) Deliver(group string, from totem.NodeID, msg []byte, foreign bool) {
	h.n.delivered++
	h.n.deliverDiagnosis(group, from, msg, foreign)
	if group == service.GroupExec && h.n.isConfigSync(msg, foreign) {
		h.n.configSync.Deliver(from, msg[ipcmsg.RequestHeaderSize:])
	}
	h.n.router.Deliver(group, from, msg, foreign)
}

func (h ringHandler) Told(from totem.NodeID, msg []byte, foreign bool) {
	h.n.router.Told(from, msg, foreign)
}

func (h ringHandler) Confchg(c *totem.Configuration) {
	h.n.reloader().confchg(c)
	h.n.diagnoseConfchg(c)
	if h.n.configSync != nil {
		h.n.configSync.Confchg(c)
	}
	h.n.router.Confchg(c)
}

func (h ringHandler) Remaining(nodes []totem.NodeID) { h.n.router.Remaining(nodes) }

// Unheard keeps the pairs where cfgtool and monitoring programs find them.
func (h ringHandler) Unheard(pairs string) {
	const key = "runtime.totem.unheard"
	if pairs == "" {
		_ = h.n.db.Delete(key)
		return
	}
	if err := h.n.db.SetString(key, pairs); err != nil {
		h.n.log.Errorf("%s: %v", key, err)
	}
}

// Start loads the services and enters the network. It is called on the goroutine of the loop, before its first turn.
func (n *Node) Start() error {
	if err := n.watchKeys(); err != nil {
		return fmt.Errorf("watching the configuration map: %w", err)
	}
	if n.ipc != nil && n.env.SocketPrefix == "" { // otherwise, files with this process ID may be in use
		n.removeStale()
	}
	if err := n.loadEngines(); err != nil {
		return err
	}
	if n.ipc != nil {
		if err := n.ipc.OpenCoroipc(n.env.SocketPrefix + coroipc.SocketName); err != nil {
			n.log.Warningf("Cannot accept corosync 1.x clients: %v", err)
		}
	}
	n.watch()
	n.listenBeforeQuorum()
	n.startDiagnosis()
	n.configureRelay()
	n.configureCrashNotification()
	err := n.driver.Start()
	if err == nil {
		n.configureNozzle()
	}
	n.env.Turns.Next(n.inspect)
	return err
}

// watch begins to look after the node.
func (n *Node) watch() {
	n.watchSchedule()
	n.watchFormation()
	n.driver.FollowLog()
	n.startConfigSync()
}

func (n *Node) loadEngines() error {
	for _, key := range engineOrder {
		if err := n.load(key); err != nil {
			return err
		}
	}
	return nil
}

// removeStale removes shared memory that a dead daemon's connections have left.
func (n *Node) removeStale() {
	if removed := qbipc.RemoveStale([]string{
		ipcmsg.IPCNameCmap, ipcmsg.IPCNameCfg, ipcmsg.IPCNameCpg, ipcmsg.IPCNameQuorum, ipcmsg.IPCNameVotequorum, ipcmsg.IPCNameView,
	}) + coroipc.RemoveStale(); removed > 0 {
		n.log.Noticef("Removed stale shared memory of %d IPC connections left by a previous daemon", removed)
	}
}

// load takes an engine from the registry and loads it.
func (n *Node) load(key lcr.Key) error {
	ref, err := n.registry.Reference(key)
	if err != nil {
		return err
	}
	construct, err := lcr.Constructor[EngineConstructor](ref)
	if err != nil {
		ref.Release()
		return err
	}
	n.refs = append(n.refs, ref)
	return n.router.Load(construct(n))
}

// Router is the service layer, for clients in the same process.
func (n *Node) Router() *service.Router { return n.router }

// Disconnect closes the IPC connections of a process.
func (n *Node) Disconnect(pid int) {
	if n.ipc != nil {
		n.ipc.Disconnect(pid)
	}
}

// Delivered is the number of messages that the ring has delivered.
func (n *Node) Delivered() uint64 { return n.delivered }

// Driver is the node's membership in the ring.
func (n *Node) Driver() *driver.Driver { return n.driver }

// Shutdown stops gracefully. Services are unloaded one by one, and get the time to send their last messages. Then the others
// are told. Env.Exit is called at the end. Further calls do nothing.
func (n *Node) Shutdown(reason string) {
	if n.exiting {
		return
	}
	n.exiting = true
	n.log.Debugf("Stopping: %s", reason)
	leave := n.leave
	if n.configSync != nil {
		leave = func() { n.configSync.Flush(n.leave) }
	}
	if n.env.Drain == nil {
		leave()
		return
	}
	n.env.Drain(leave)
}

// Stopping reports whether a stop has begun.
func (n *Node) Stopping() bool { return n.exiting }

// leave unloads the services and leaves the ring.
func (n *Node) leave() {
	n.router.Shutdown(func() {
		n.depart(wire.Departure{Reason: wire.DepartureStopped})
		n.driver.Leave()
		n.Close()
		n.env.Exit(ExitOK)
	})
}

// Reload reads the configuration again, as a client's request does on every node, but on this one only (SIGHUP).
func (n *Node) Reload() {
	n.log.Noticef("Config reload requested by signal")
	n.reloader().request(func(err error) {
		if err == nil {
			n.log.Noticef("Config reload done")
		}
	})
}

// Close takes the node out of the network without a word, and closes its endpoints.
func (n *Node) Close() {
	n.driver.Close()
	if n.ipc != nil {
		n.ipc.Close()
	}
	for _, r := range n.refs {
		r.Release()
	}
	n.refs = nil
}

// fatal ends a node that cannot go on.
func (n *Node) fatal(err error) {
	status := ExitFatal
	if errors.Is(err, driver.ErrStore) {
		status = ExitStorage
	}
	n.log.Errorf("%v", err)
	n.exit(status)
}

func (n *Node) exit(status int) {
	n.exiting = true
	n.depart(wire.Departure{Reason: wire.DepartureFatal})
	n.Close()
	n.env.Exit(status)
}

// flushMap tells the trackers of the map what was changed in this turn. If they change something themselves, that is told in
// the next turn.
func (n *Node) flushMap() {
	if !n.db.Pending() {
		return
	}
	n.db.Flush()
	if n.db.Pending() {
		n.env.Turns.Next(func() {})
	}
}

// apply puts a reloaded configuration into the running totem.
func (n *Node) apply(next *config.Config) error {
	log := n.env.Logs.Logger("TOTEM")
	log.Debugf("Configuration reloaded. Dumping actual totem config.")
	n.logParameters(log, next)
	for i := range next.Links {
		if next.Links[i].Configured {
			log.Infof("Configuring link %d", i)
		}
	}
	return n.tune(next)
}

// tune gives new settings to the transport and the ring protocol.
func (n *Node) tune(next *config.Config) (err error) {
	n.stats.Rearrange(stats.PrefixKnet, func() {
		n.stats.Rearrange(prefixLinks, func() { err = n.driver.Apply(settings(next)) })
	})
	if err != nil {
		return err
	}
	n.reconfigure(next)
	return nil
}
