package node

import (
	"cmp"
	"fmt"
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/incident"
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/mute"
	"github.com/corosync-go/corosync/daemon/internal/process/statefile"
	knetlib "github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/stats"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Diagnosis makes a node keep an incident history and mutes in its state directory.
type Diagnosis struct {
	// Marker, optional, is a path in a directory that a reboot empties.
	Marker string
	// Version is published for corosync-status.
	Version string
	// Inspect, optional, gets the state of the node every second or two, and after a reload.
	Inspect func(Condition)
}

// Condition is the state of a node that health checks look at.
type Condition struct {
	Config     *config.Config
	Interfaces []transport.Interface
	// Rejected maps the nodes that cannot join to what is wrong with their packets.
	Rejected map[uint32]string
	// Stuck is set while delivery is stalled although the token circulates. Stall is the incident then.
	Stuck bool
	Stall *ipcmsg.Incident
	// Relayed maps the nodes without a working direct link to their relays.
	Relayed map[uint32]uint32
	// Detection is the state of the failure detector.
	Detection srp.Detection
	// Duplicates maps the nodes as which a second daemon is running to its source address.
	Duplicates map[uint32]netip.Addr
	// Behind says why the node cannot catch up with a newer configuration.
	Behind string
	// Outdated says why it has given up quorum for a ring with one.
	Outdated string
	// NozzleFailure says why the nozzle section is not in effect.
	NozzleFailure string
}

// diagnosis holds the parts that Env.Diagnosis enables. Both are nil until their files have been read.
type diagnosis struct {
	recorder *incident.Recorder
	mutes    *mute.Table
	exit     wire.Departure
	reloaded uint64
}

// Their messages have a service number that no engine has. Upstream and earlier releases drop them silently.
const (
	serviceDiagnosis = 34
	execAccount      = 0
	execMutes        = 1
	execRekey        = 2
	execCheckFiles   = 3
)

func (n *Node) inspector() transport.Inspector {
	if t, ok := n.transport.(interface{ Inspector() transport.Inspector }); ok {
		return t.Inspector()
	}
	return nil
}

// startDiagnosis reads the files before the first ring forms.
func (n *Node) startDiagnosis() {
	if d, dir := n.env.Diagnosis, n.config.System.StateDir; d != nil {
		n.attach(incident.Load(dir, d.Marker), mute.Load(dir, n.log))
		n.diagnosis.recorder.Start()
	}
}

// resumeDiagnosis reads them off the loop, once the previous process has let go of the node.
func (n *Node) resumeDiagnosis() {
	d, dir := n.env.Diagnosis, n.config.System.StateDir
	if d == nil {
		return
	}
	var history *incident.Loaded
	var mutes []byte
	n.env.Turns.Next(func() {
		n.env.Offload(func() { history, mutes = incident.Load(dir, d.Marker), mute.Load(dir, n.log) }, func() {
			n.attach(history, mutes)
			n.diagnosis.recorder.Resume(n.router.Ring(), n.router.Members())
			n.diagnosis.recorder.Quorum(n.router.Quorum().Quorate)
		})
	})
}

func (n *Node) attach(history *incident.Loaded, mutes []byte) {
	n.diagnosis.recorder = incident.New(incident.Env{
		Self: n.config.NodeID, Turns: n.env.Turns, Wall: n.wall, Log: n.log, Offload: n.env.Offload,
		Progress: n.driver.Progress, Network: n.inspector(), Multicast: n.multicaster(execAccount),
		Laggard: n.driver.Laggard, Detection: n.driver.Detection, Synchronizing: n.synchronizing,
		Monitor: n.driver.Monitor(), Requested: n.driver.Resume,
	}, history)
	n.diagnosis.mutes = mute.New(mute.Env{
		Env: statefile.Env{Turns: n.env.Turns, Offload: n.env.Offload, Log: n.log}, DB: n.db, Wall: n.wall, Multicast: n.multicaster(execMutes),
	}, n.config.System.StateDir, mutes)
	n.driver.OnDeparture(n.diagnosis.recorder.Announced)
	n.router.WatchQuorum(func(q service.QuorumState) {
		if !n.exiting {
			n.diagnosis.recorder.Quorum(q.Quorate)
		}
	})
	n.configureDiagnosis(n.config)
}

func (n *Node) synchronizing() []totem.NodeID {
	if !n.router.Syncing() {
		return nil
	}
	return n.sync.Awaited()
}

func (n *Node) configureDiagnosis(c *config.Config) {
	if n.diagnosis.recorder == nil {
		return
	}
	names := map[uint32]string{}
	for i := range c.Nodes {
		names[c.Nodes[i].NodeID] = c.Nodes[i].Name
	}
	n.diagnosis.recorder.Configure(incident.Timeouts{Token: c.Totem.Token(), Hold: c.Totem.Hold(), Detection: c.Totem.Notice()}, names)
}

// inspect runs the checks that do not wait for an event.
func (n *Node) inspect() {
	n.configureRelay()
	n.configureCrashNotification()
	relayed := n.publishRelays()
	r := n.diagnosis.recorder
	if r == nil {
		return
	}
	r.Relayed(relayed)
	n.stats.Rearrange(prefixIncidents, r.Tick)
	if report := n.env.Diagnosis.Inspect; report != nil {
		c := Condition{Config: n.config, Rejected: r.Rejected(), Stuck: r.Stuck() != nil, Stall: r.Stuck(), Relayed: relayed}
		if n.configSync != nil {
			c.Behind, c.Outdated = cmp.Or(n.configSync.Behind(), n.configSync.Undecided()), n.configSync.Outdated()
		}
		if n.nozzle != nil {
			c.NozzleFailure = n.nozzle.Failure()
		}
		c.Detection = n.driver.Detection()
		if network := n.inspector(); network != nil {
			c.Interfaces = network.Interfaces()
			c.Duplicates = n.duplicates(network)
		}
		report(c)
	}
}

func (n *Node) multicaster(function uint16) func([]byte) bool {
	return func(body []byte) bool {
		header := serviceHeader(serviceDiagnosis<<16|uint32(function), body)
		return n.driver.Multicast(service.GroupExec, totem.Agreed, [][]byte{header, body}) == nil
	}
}

// deliverDiagnosis takes the messages of multicaster, and ignores all others.
func (n *Node) deliverDiagnosis(group string, from totem.NodeID, msg []byte, foreign bool) {
	d := &n.diagnosis
	if len(msg) < ipcmsg.RequestHeaderSize {
		return
	}
	id := ipcmsg.Order(foreign).Uint32(msg)
	switch body := msg[ipcmsg.RequestHeaderSize:]; {
	case id>>16 != serviceDiagnosis || group != service.GroupExec:
	case uint16(id) == execRekey:
		n.reloader().machine.Receive(from, body)
	case uint16(id) == execCheckFiles:
		n.checks.requested++
		n.serveFileChecks()
	case d.recorder == nil:
	case uint16(id) == execAccount:
		d.recorder.Receive(uint32(from), body)
	case uint16(id) == execMutes:
		d.mutes.Receive(body)
	}
}

func (n *Node) diagnoseConfchg(c *totem.Configuration) {
	if d := &n.diagnosis; d.recorder != nil {
		n.stats.Rearrange(prefixIncidents, func() { d.recorder.Confchg(c) })
		if len(c.Joined) > 0 {
			n.env.Turns.Next(d.mutes.Share) // the services send first
		}
	}
}

// releaseDiagnosis reports whether the files are ready for a successor process.
func (n *Node) releaseDiagnosis() bool {
	d := &n.diagnosis
	return n.env.Diagnosis == nil || d.recorder != nil && d.recorder.Release() && d.mutes.Settled()
}

// depart sets the reason that this node gives for leaving. The first one stays.
func (n *Node) depart(why wire.Departure) {
	if n.diagnosis.exit.Reason == wire.DepartureUnstated {
		n.diagnosis.exit = why
		n.driver.SetDeparture(why)
	}
}

// CloseHistory records why the node has exited. It is called after the loop has ended, and waits for the disk.
func (n *Node) CloseHistory() {
	if d := &n.diagnosis; d.recorder != nil && d.exit.Reason != wire.DepartureUnstated {
		d.recorder.Close(d.exit)
		d.mutes.Close()
	}
}

// NodeKilled is called by the cfg service on every member.
func (h host) NodeKilled(node, by totem.NodeID, reason string) {
	if h.diagnosis.recorder != nil {
		h.diagnosis.recorder.Killed(node, by, reason)
	}
	if uint32(node) == h.config.NodeID {
		h.depart(wire.Departure{Reason: wire.DepartureKilled, By: by})
	}
}

// ConfigIsStale is called by the cmap service before it shuts the node down.
func (h host) ConfigIsStale() { h.depart(wire.Departure{Reason: wire.DepartureStaleConfig}) }

// Incidents serves the view service.
func (h host) Incidents(limit int) ([][]byte, cserr.Error) {
	r, res := h.recorder()
	if res != cserr.OK {
		return nil, res
	}
	return r.Incidents(limit), res
}

const (
	prefixIncidents = "stats.incidents."
	prefixLinks     = "stats.links."
	prefixDaemon    = "stats.daemon."
)

func (n *Node) registerDiagnosis(r *stats.Registry) {
	if n.env.Diagnosis == nil {
		return
	}
	r.Register(prefixDaemon, func(o *stats.Out) {
		o.String("version", n.env.Diagnosis.Version)
		o.Uint64("reloads", n.diagnosis.reloaded)
		o.Uint64("checks_requested", n.checks.requested)
		o.Uint64("checks_served", n.checks.served)
	})
	if t, ok := n.transport.(*knet.Transport); ok {
		r.Register(prefixLinks, func(o *stats.Out) {
			linkStats(o, prefixLinks, t, func(l knetlib.LinkStats) {
				o.Uint32("ping_loss", l.PingLoss)
				o.Uint32("round_trip", l.RoundTrip)
			})
		})
	}
	r.Register(prefixIncidents, func(o *stats.Out) {
		recorder := n.diagnosis.recorder
		if recorder == nil {
			return
		}
		failures, nearMisses := recorder.Counts()
		o.Uint64("failures", failures)
		o.Uint64("near_misses", nearMisses)
		recorder.Stalls(func(node uint32, count incident.StallCount) {
			if o.Under(fmt.Sprintf("node%d.", node)) {
				o.Uint64("stalls", count.Total)
				o.Uint64("recent_stalls", count.Recent)
				o.String("stall_cause", count.Cause)
			}
		})
		recorder.Absent(func(node uint32, cause string, since time.Time) {
			if o.Under(fmt.Sprintf("node%d.", node)) {
				o.String("cause", cause)
				o.Uint64("left", uint64(since.Unix()))
			}
		})
	})
}
