package node

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/cfg"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/internal/conf/transaction"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// messageConfigSync is function 0 of service 35, which has no engine.
const messageConfigSync = 35 << 16

// ConfigSync is what configuration transactions need of the machine.
type ConfigSync struct {
	Disk storage.Disk
	// CheckStart, optional, returns the health findings of a configuration, or the error of a start. It may block.
	CheckStart func(*config.Config, *icmap.Map) (findings []string, err error)
	// Hazards, optional, returns the risks that a valid configuration has on this machine. It may block.
	Hazards func(*config.Config, *icmap.Map) []api.Hazard
	// CheckService, optional, returns why this machine cannot run a service. It may block.
	CheckService func(servicefile.Service) error
	// Kept, optional, returns where the node would put its state after its removal. It may block.
	Kept func() []string
	// FencingGap, optional, says why no fence device protects the host, or returns "". It may block.
	FencingGap func(fenceService bool) string
	// Stop, optional, has the service manager stop the daemon after the services that depend on it.
	Stop func()
	// Witness, optional, runs a task for the witness in the background, and calls done on the loop.
	Witness func(task api.WitnessTask, done func(api.WitnessReport))
}

func (n *Node) startConfigSync() {
	e := n.env.ConfigSync
	reader, err := Reader(n.config.Interfaces)
	if e == nil || err != nil {
		return
	}
	n.configSync = transaction.New(transaction.Env{
		Daemon: syncHost{host{n}}, Turns: n.env.Turns, Offload: n.env.Offload, Log: n.env.Logs.Logger("CFG"), Disk: e.Disk,
		Machine: assess.Machine{
			Env: n.env.Files, Path: n.config.Path, Reader: reader.Read, CheckStart: e.CheckStart, Hazards: e.Hazards, CheckService: e.CheckService,
		},
		Foreign: reader.File != config.DefaultPath, Random: n.env.Rand.Uint32, Wall: n.wall, Kept: e.Kept, FencingGap: e.FencingGap,
		FenceService: func() bool { return n.db.Has(ipcmsg.FenceKey) }, Witness: e.Witness,
	})
	n.router.WatchQuorum(func(service.QuorumState) { n.configSync.QuorumChanged() })
	if t, ok := n.transport.(*knet.Transport); ok {
		t.SetNotices(n.configSync)
	}
	if n.votes != nil {
		n.votes.Veto = n.configSync.Veto
	}
	n.driver.OnDirect(func(from totem.NodeID, msg []byte, foreign bool) {
		if n.isConfigSync(msg, foreign) {
			n.configSync.Receive(from, msg[ipcmsg.RequestHeaderSize:])
		}
	})
}

// listenBeforeQuorum gives the cluster time to tell a starting node that its file is out of date.
func (n *Node) listenBeforeQuorum() {
	if n.configSync != nil && n.configSync.Open() && n.votes != nil {
		n.listens = n.votes.HoldAlone(transaction.StartDelay)
	}
}

// Listens reports whether the node has delayed its start, and so Env.OnReady, to listen for a later configuration.
func (n *Node) Listens() bool { return n.listens }

// Retired reports whether the node has been removed from its cluster.
func (n *Node) Retired() bool { return n.configSync != nil && n.configSync.Retired() }

func (n *Node) isConfigSync(msg []byte, foreign bool) bool {
	return n.configSync != nil && len(msg) >= ipcmsg.RequestHeaderSize && ipcmsg.Order(foreign).Uint32(msg) == messageConfigSync
}

// serviceHeader returns the header of a service message.
func serviceHeader(id uint32, body []byte) []byte {
	header := make([]byte, ipcmsg.RequestHeaderSize)
	binary.NativeEndian.PutUint32(header, id)
	binary.NativeEndian.PutUint32(header[8:], uint32(len(header)+len(body)))
	return header
}

// betweenTransactions calls fn when no transaction is changing the files.
func (n *Node) betweenTransactions(fn func()) {
	if n.configSync == nil {
		fn()
	} else {
		n.configSync.Exclusive(fn)
	}
}

// ConfigRequest serves the view service.
func (h host) ConfigRequest(body []byte, reply func([]byte)) bool {
	if h.configSync != nil {
		h.configSync.Request(body, reply)
	}
	return h.configSync != nil
}

// CatchesUp serves the cmap service.
func (h host) CatchesUp() bool { return h.configSync != nil && h.configSync.Following() }

// syncHost implements transaction.Daemon.
type syncHost struct{ host }

func (h syncHost) Config() *config.Config      { return h.config }
func (h syncHost) Keys() *icmap.Map            { return h.db }
func (h syncHost) Members() []totem.NodeID     { return h.router.Members() }
func (h syncHost) Ring() totem.RingID          { return h.router.Ring() }
func (h syncHost) Quorate() bool               { return h.router.Quorum().Quorate }
func (h syncHost) Occupied() bool              { return h.reloads > 0 || h.exiting }
func (h syncHost) Synchronizing() bool         { return h.router.Syncing() }
func (h syncHost) Isolate(isolated bool)       { h.driver.Isolate(isolated) }
func (h syncHost) Tune(c *config.Config) error { return h.tune(c) }

func (h syncHost) Votes(keys *icmap.Map) *api.Votes {
	switch {
	case h.votes == nil:
		return nil
	case keys == nil:
		return new(api.Votes(h.votes.Tally()))
	}
	return new(api.Votes(h.votes.Forecast(keys)))
}

func (h syncHost) Multicast(body []byte) bool {
	return h.driver.Multicast(service.GroupExec, totem.Agreed, [][]byte{serviceHeader(messageConfigSync, body), body}) == nil
}

func (h syncHost) Unicast(to totem.NodeID, body []byte) {
	h.driver.SendDirect(to, append(serviceHeader(messageConfigSync, body), body...))
}

func (h syncHost) Notify(to totem.NodeID, body []byte) {
	if t, ok := h.transport.(*knet.Transport); ok {
		t.Notify(to, body)
	}
}

func (h syncHost) Reconsider() {
	const retry = 20 * time.Millisecond
	switch {
	case h.votes == nil || h.router.Service(service.Votequorum) == nil:
	case h.router.Syncing(): // the votes of the members are not known yet
		h.env.Turns.After(retry, h.Reconsider)
	default:
		h.votes.Reconsider()
	}
}

func (h syncHost) AwaitToken(fn func()) {
	h.router.OnTokenSent(func() bool {
		fn()
		return true
	})
}

func (h syncHost) Commit(c *config.Candidate, together bool) error {
	next, err := c.Commit(h.db, h.config, h.env.Logs.Logger("CFG"), nil)
	if err != nil {
		return err
	}
	h.adopt(next)
	if together && h.votes != nil && h.router.Service(service.Votequorum) != nil {
		h.votes.AdoptNodelist()
	}
	h.diagnosis.reloaded++
	h.env.Turns.Next(h.inspect)
	return nil
}

func (h syncHost) CanStop() error {
	if s := h.router.Service(service.CFG); s != nil && h.env.ConfigSync.Stop == nil {
		if e, ok := s.Engine.(*cfg.Engine); ok && len(e.Dependents()) > 0 {
			return fmt.Errorf("process %d depends on the daemon, which does not run under systemd; first stop Pacemaker or dlm there", e.Dependents()[0])
		}
	}
	return nil
}

func (h syncHost) Stop() {
	if stop := h.env.ConfigSync.Stop; stop != nil {
		stop()
	} else {
		h.Shutdown("removed from the cluster")
	}
}
