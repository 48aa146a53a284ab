package votequorum

import (
	"bytes"
	"encoding/binary"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// extraInfo has the extra information of quorum devices, by node: bytes that mean something to the
// device and to people only. It is no part of any decision.
//
// Client libraries before corosync 3.2 end their dispatch with an error when they are told of it. So
// trackers hear nothing unless there is information, or was.
type extraInfo struct {
	own  []byte                  `handover:"own"`  // of the local device, from the request on
	told map[totem.NodeID][]byte `handover:"told"` // of all nodes, as their messages came in order
}

// flag makes the flags of this node's votes say whether its device has information.
func (x *extraInfo) flag(flags uint32) uint32 {
	flags &^= ipcmsg.VotequorumNodeExtraInfoSet
	if len(x.own) > 0 {
		flags |= ipcmsg.VotequorumNodeExtraInfoSet
	}
	return flags
}

// keep stores a copy of a node's information, and reports whether there was some before.
func (x *extraInfo) keep(id totem.NodeID, info []byte) (had bool) {
	_, had = x.told[id]
	if len(info) == 0 {
		delete(x.told, id)
		return had
	}
	if x.told == nil {
		x.told = map[totem.NodeID][]byte{}
	}
	x.told[id] = bytes.Clone(info)
	return had
}

// extraOf returns the information of a node's device.
func (e *Engine) extraOf(id totem.NodeID) []byte {
	if id == e.us.id {
		return e.extra.own
	}
	return e.extra.told[id]
}

// setExtraInfo gives the local device's information to all nodes.
func (e *Engine) setExtraInfo(_ *client, req []byte) cserr.Error {
	if !e.qdeviceCanOperate {
		return cserr.Access
	}
	m, err := ipcmsg.ParseVotequorumSetExtraInfo(req)
	if err != nil {
		e.log.Errorf("Failed to set extra info: %v", err)
		return cserr.InvalidParam
	}
	if !e.us.has(ipcmsg.VotequorumNodeQdeviceRegistered) {
		return cserr.NotExist
	}
	if e.sendExtraInfo(m.Info) != nil {
		return cserr.TryAgain
	}
	e.extra.own = bytes.Clone(m.Info)
	return cserr.OK
}

func (e *Engine) getExtraInfo(c service.Conn, req []byte) {
	var info ipcmsg.VotequorumExtraInfo
	m, err := ipcmsg.ParseVotequorumGetExtraInfo(req)
	id := totem.NodeID(m.NodeID)
	switch {
	case err != nil:
		info.Error = cserr.InvalidParam
	case !e.qdeviceCanOperate:
		info.Error = cserr.Access
	case e.find(id) == nil:
		info.Error = cserr.NotExist
	default:
		info = ipcmsg.VotequorumExtraInfo{Error: cserr.OK, Info: e.extraOf(id)}
	}
	e.scratch = info.Append(e.scratch[:0])
	c.Reply(e.scratch)
}

func (e *Engine) sendExtraInfo(info []byte) error {
	m := ipcmsg.ExecVotequorumExtraInfoMsg{NodeID: uint32(e.us.id), Info: info}
	err := e.mcast(m.Append(e.scratch[:0], binary.NativeEndian))
	if err != nil {
		e.log.Warningf("Unable to send the extra info of the quorum device: %v", err)
	}
	return err
}

// announceExtraInfo repeats the information for those that were not here when it was set.
func (e *Engine) announceExtraInfo() {
	if len(e.extra.own) > 0 {
		_ = e.sendExtraInfo(e.extra.own) // logged; the next membership repeats it
	}
}

// withdrawExtraInfo takes the information away with its device.
func (e *Engine) withdrawExtraInfo() {
	if len(e.extra.own) > 0 {
		e.extra.own = nil
		_ = e.sendExtraInfo(nil) // logged; the votes that follow say that there is none
	}
}

// execExtraInfo takes a node's information. A node speaks for itself only.
func (e *Engine) execExtraInfo(from totem.NodeID, msg []byte, foreign bool) {
	m, err := ipcmsg.ParseExecVotequorumExtraInfo(msg, ipcmsg.Order(foreign))
	if err != nil {
		e.malformed(from, err)
		return
	}
	if e.find(from) == nil {
		e.log.Warningf("Discarding the extra info of node %d: its votes have not been received", from)
		return
	}
	// 3.2 sends an empty one with every device that goes, whatever it had.
	if had := e.extra.keep(from, m.Info); had || len(m.Info) > 0 {
		e.notifyExtraInfo(from, m.Info)
	}
}

// extraInfoFlag follows the flag in a node's votes: a node that has been restarted has no information.
func (e *Engine) extraInfoFlag(n *node) {
	if n != e.us && !n.has(ipcmsg.VotequorumNodeExtraInfoSet) && e.extra.keep(n.id, nil) {
		e.notifyExtraInfo(n.id, nil)
	}
}

func (e *Engine) notifyExtraInfo(id totem.NodeID, info []byte) {
	for _, cl := range e.trackers {
		e.sendExtraInfoEvent(cl, cl.context, id, info)
	}
}

// sendAllExtraInfo tells a new tracker what there is.
func (e *Engine) sendAllExtraInfo(cl *client, context uint64) {
	for _, n := range e.nodes {
		if info := e.extra.told[n.id]; len(info) > 0 {
			e.sendExtraInfoEvent(cl, context, n.id, info)
		}
	}
}

func (e *Engine) sendExtraInfoEvent(cl *client, context uint64, id totem.NodeID, info []byte) {
	e.scratch = ipcmsg.VotequorumExtraInfoEvent{Context: context, NodeID: uint32(id), Info: info}.Append(e.scratch[:0])
	e.extraEvent(cl, context, e.scratch)
}
