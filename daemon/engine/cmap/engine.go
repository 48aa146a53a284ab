package cmap

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// maxHandles bounds the iterators and the trackers of one connection, each.
const maxHandles = ipcmsg.MaxCmapHandles

// Engine is the cmap service.
type Engine struct {
	api service.API

	version *icmap.Tracker `handover:"-"` // of totem.config_version
	config  versionCheck   `handover:"config"`

	// Trackers of the statistics map in the order of their registration: of the keys with a prefix, and of the value of one.
	statsKeys, statsValues []*tracker    `handover:"-"`
	statsPoll              service.Timer // runs while there are statsValues

	scratch []byte    `handover:"-"`
	one     [1][]byte `handover:"-"`
}

// client is the state of one connection.
type client struct {
	conn service.Conn
	// stats selects the statistics map.
	stats      bool                 `handover:"stats"`
	iterators  map[uint64]*iterator `handover:"iterators"`
	trackers   map[uint64]*tracker  `handover:"trackers"`
	lastHandle uint64               `handover:"lastHandle"`
	waiting    bool                 `handover:"-"` // see delayResponse
}

// handle returns a number that the connection has not used before.
func (cl *client) handle() uint64 {
	cl.lastHandle++
	return cl.lastHandle
}

// New returns the engine.
func New() *Engine { return &Engine{} }

// Info describes the service.
func (e *Engine) Info() service.Info {
	return service.Info{
		ID: service.CMAP, Name: "corosync configuration map access", Short: "cmap", Subsys: "CMAP",
		Priority: 1, AllowInquorate: true,
	}
}

// Init follows the configuration version.
func (e *Engine) Init(api service.API) error {
	e.api = api
	// Inside the setter, because a deleted version is announced with its last value.
	t, err := api.DB().TrackNow(keyConfigVersion, icmap.EventAny, e.versionChanged)
	e.version = t
	return err
}

// Exit ends the tracking.
func (e *Engine) Exit() {
	e.api.DB().Untrack(e.version)
	clock.Cancel(&e.statsPoll)
}

// Exec returns the one ring message of the service.
func (e *Engine) Exec() []service.ExecFunc {
	return []service.ExecFunc{ipcmsg.ExecCmapMcast: e.execMcast}
}

// LibInit prepares a connection, which begins on the configuration map.
func (e *Engine) LibInit(c service.Conn) error {
	c.SetData(&client{conn: c, iterators: make(map[uint64]*iterator), trackers: make(map[uint64]*tracker)})
	return nil
}

// LibExit frees the iterators and trackers of the connection.
func (e *Engine) LibExit(c service.Conn) {
	cl, ok := c.Data().(*client)
	if !ok {
		return
	}
	for _, t := range cl.trackers {
		e.untrack(t)
	}
}
