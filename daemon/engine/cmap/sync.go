package cmap

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const keyConfigVersion = "totem.config_version"

// versionCheck is the comparison of configuration versions. Zero is no version.
type versionCheck struct {
	own     uint64 `handover:"own"`
	highest uint64 `handover:"highest"`
	alone   bool   `handover:"alone"` // nobody came along from the previous ring
	// checked is set by the first synchronisation with others. Later differences are the administrator's doing.
	checked bool `handover:"checked"`
}

// SyncInit starts the comparison with this node's own version.
func (e *Engine) SyncInit(transitional, _ []totem.NodeID, _ totem.RingID) {
	own, err := e.api.DB().GetUint64(keyConfigVersion)
	if err != nil {
		own = 0
	}
	e.config.own, e.config.highest = own, own
	e.config.alone = len(transitional) == 0
}

// SyncProcess tells this node's version. If the send queue has no room, it is called again after the next token.
func (e *Engine) SyncProcess() bool { return e.sendVersion(ipcmsg.CmapReasonSync) == nil }

// SyncActivate stops this node if it came to others with an older configuration.
func (e *Engine) SyncActivate() {
	c := &e.config
	log := e.api.Log()
	switch {
	case c.alone:
		log.Debugf("Single node sync -> no action")
		return
	case c.checked:
		log.Debugf("Not first sync -> no action")
		return
	}
	c.checked = true
	switch {
	case c.own == 0:
		log.Debugf("My config version is 0 -> no action")
	case c.own != c.highest:
		highest := c.highest
		if h, ok := e.api.Host().(interface{ CatchesUp() bool }); ok && h.CatchesUp() {
			e.api.After(catchUpTime, func() { e.exitIfOlder(highest) })
		} else {
			e.exitStale(c.own, highest)
		}
	}
}

// catchUpTime is how long a node that fetches its configuration from its peers may run with an older version.
const catchUpTime = 10 * time.Second

func (e *Engine) exitIfOlder(highest uint64) {
	if own, _ := e.api.DB().GetUint64(keyConfigVersion); own != 0 && own < highest {
		e.exitStale(own, highest)
	}
}

func (e *Engine) exitStale(own, highest uint64) {
	e.api.Log().Errorf("Received config version (%d) is different than my config version (%d)! Exiting", highest, own)
	if h, ok := e.api.Host().(interface{ ConfigIsStale() }); ok {
		h.ConfigIsStale()
	}
	e.api.Host().Shutdown(fmt.Sprintf("config version %d is older than %d", own, highest))
}

// SyncAbort keeps what was heard: the next SyncInit starts over.
func (e *Engine) SyncAbort() {}

// versionChanged tells the others about a new configuration version.
func (e *Engine) versionChanged(icmap.Event, string, icmap.Value, icmap.Value) {
	if err := e.sendVersion(ipcmsg.CmapReasonNewConfigVersion); err != nil {
		e.api.Log().Errorf("Can't inform other nodes about new config version: %v", err)
	}
}

func (e *Engine) sendVersion(reason uint8) error {
	item := ipcmsg.ExecCmapItem{Key: []byte(keyConfigVersion)}
	if v, ok := e.api.DB().Get(keyConfigVersion); ok {
		item.Value = ipcmsg.CmapValue{Type: uint8(v.Type), Data: v.Data}
	}
	e.scratch = ipcmsg.ExecCmapMcastMsg{Reason: reason, Items: []ipcmsg.ExecCmapItem{item}}.
		Append(e.scratch[:0], binary.NativeEndian)
	e.one[0] = e.scratch
	return e.api.Mcast(totem.Agreed, e.one[:]...)
}

// execMcast takes another node's version, or this node's own.
func (e *Engine) execMcast(from totem.NodeID, msg []byte, foreign bool) {
	m, err := ipcmsg.ParseExecCmapMcast(msg, ipcmsg.Order(foreign))
	if err != nil {
		e.api.Log().Warningf("Discarding a message from node %d: %v", from, err)
		return
	}
	for _, it := range m.Items {
		if string(it.Key) != keyConfigVersion {
			continue
		}
		var version uint64
		if v, ok := (icmap.Value{Type: icmap.Type(it.Value.Type), Data: it.Value.Data}).Uint(); ok &&
			it.Value.Type == ipcmsg.CmapUint64 {
			version = v
		}
		if from != e.api.NodeID() && version > e.config.highest {
			e.config.highest = version
		}
		// The key is valid for every node id. Nodes of which nothing else is kept get none.
		if e.api.DB().Has(fmt.Sprintf("runtime.members.%d.status", from)) {
			_ = e.api.DB().SetUint64(fmt.Sprintf("runtime.members.%d.config_version", from), version)
		}
		return
	}
}
