package view

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/readonly"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Bounds.
const (
	maxChanges = 50 // rings that are remembered
	// maxAnswer bounds the keys of one answer in bytes.
	maxAnswer = 256 << 10
	// maxDue bounds the answers that wait for room on the ring.
	maxDue = 16
	// fresh is how long an answer serves others who ask the same.
	fresh = 100 * time.Millisecond
	// silence is how long an answer may come after the one before it, with visit more for each member: on a busy machine a rotation
	// of 64 nodes takes half a second.
	silence = 300 * time.Millisecond
	visit   = 10 * time.Millisecond
	// indirect is how many questions go through the ring after one that not all have answered directly.
	indirect = 16
)

// Keys of the statistics map that tell of the last formation of a ring.
const (
	keyReason = "stats.formation.reason"
	keyTook   = "stats.formation.milliseconds"
)

// secret keys do not leave the node.
var secret = map[string]bool{"totem.key": true}

// change is a ring that was formed.
type change struct {
	What ipcmsg.ViewChange `handover:"What"`
	At   clock.Instant     `handover:"At"`
}

// Engine is the view service.
type Engine struct {
	api     service.API
	changes []change // newest last
	left    []uint32 // of the transitional configuration

	told   told // the last answer of this node
	mutes  *icmap.Tracker
	census census

	traffic readonly.Budget // of read-only clients

	due [][]byte // messages for which the ring had no room

	conns map[uint64]service.Conn
	open  map[uint64]*question // by connection
	last  uint32               // number of the last question
	// indirect is how many questions are still to go through the ring.
	indirect int
	flying   bool                  // a question of this node has not come back yet
	mute     map[totem.NodeID]bool // members of this ring that have left a question without an answer
}

// New returns the engine.
func New() *Engine {
	return &Engine{conns: map[uint64]service.Conn{}, open: map[uint64]*question{}, mute: map[totem.NodeID]bool{}}
}

// Info describes the service.
func (e *Engine) Info() service.Info {
	return service.Info{
		ID: service.View, Name: "corosync view of the whole cluster", Short: ipcmsg.IPCNameView, Subsys: "VIEW",
		Priority: 1, AllowInquorate: true,
	}
}

// Init keeps the API. A changed mute ends the reuse of a response, so that the next command sees it.
func (e *Engine) Init(api service.API) (err error) {
	e.api = api
	e.mutes, err = api.DB().TrackNow(ipcmsg.MutePrefix, icmap.EventAny|icmap.EventPrefix,
		func(icmap.Event, string, icmap.Value, icmap.Value) { e.told = told{} })
	return err
}

// Exit drops the responses that wait for the disk.
func (e *Engine) Exit() {
	e.census.deferred = nil
	e.api.DB().Untrack(e.mutes)
}

// Lib returns the functions for clients.
func (e *Engine) Lib() []service.LibFunc {
	return []service.LibFunc{
		ipcmsg.ViewReqAsk: {ReadOnly: true, Call: e.libAsk}, ipcmsg.ViewReqIncidents: {ReadOnly: true, Call: e.libIncidents},
		ipcmsg.ViewReqAbsences: {Call: e.libAbsences}, ipcmsg.ViewReqFenceResult: {Call: e.libFenceResult},
		ipcmsg.ViewReqConfig: {Call: e.libConfig},
	}
}

// LibInit accepts a client.
func (e *Engine) LibInit(c service.Conn) error {
	e.conns[c.ID()] = c
	return nil
}

// LibExit forgets a client.
func (e *Engine) LibExit(c service.Conn) {
	e.forget(c.ID())
	delete(e.conns, c.ID())
}

// Exec returns the handlers of ordered messages.
func (e *Engine) Exec() []service.ExecFunc {
	return []service.ExecFunc{ipcmsg.ExecViewAsk: e.execAsk, ipcmsg.ExecViewAnswer: e.execAnswer}
}

func ringName(r totem.RingID) string { return fmt.Sprintf("%d.%x", uint32(r.Rep), r.Seq) }

func numbers(ids []totem.NodeID) []uint32 {
	out := make([]uint32, len(ids))
	for i, id := range ids {
		out[i] = uint32(id)
	}
	return out
}

// Confchg remembers the rings.
func (e *Engine) Confchg(c *totem.Configuration) {
	e.left = append(e.left, numbers(c.Left)...)
	if c.Type != totem.RegularConfiguration {
		return
	}
	w := ipcmsg.ViewChange{Ring: ringName(c.Ring), Members: numbers(c.Members), Joined: numbers(c.Joined), Left: e.left}
	e.left, e.told, e.flying = nil, told{}, false
	clear(e.mute)
	stats := e.api.Host().Stats()
	if v, ok := stats.Get(keyReason); ok {
		w.Reason, _ = v.Str()
	}
	if v, ok := stats.Get(keyTook); ok {
		took, _ := v.Uint()
		w.Took = int64(took)
	}
	if e.changes = append(e.changes, change{w, e.api.Now()}); len(e.changes) > maxChanges {
		e.changes = e.changes[1:]
	}
	for _, conn := range slices.Sorted(maps.Keys(e.open)) {
		e.end(conn, cserr.TryAgain)
	}
}
