package node

import (
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// This file starts a reload whose request waits for confirmation. C nodes act on the request as it arrives, so the token
// that would confirm it can already use the new key.

// earlyReload joins such a reload with the delivery of its request. Either may come first.
type earlyReload struct {
	finished bool
	err      error
	done     func(error)
}

func (e *earlyReload) respond() {
	if e.finished && e.done != nil {
		e.done(e.err)
	}
}

// preview is the driver's Preview.
func (n *Node) preview(group string, msg []byte, foreign bool) {
	const request = uint32(service.CFG)<<16 | ipcmsg.ExecCfgReloadConfig
	if group != service.GroupExec || len(msg) < ipcmsg.ExecCfgReloadConfigSize || ipcmsg.Order(foreign).Uint32(msg) != request || n.exiting {
		return
	}
	r, e := n.reloader(), &earlyReload{}
	r.early = append(r.early, e)
	r.request(func(err error) {
		e.finished, e.err = true, err
		e.respond()
	})
}

// delivered takes the request of a member, and starts its reload unless that has happened.
func (r *reloader) delivered(done func(error)) {
	if len(r.early) == 0 {
		r.request(done)
		return
	}
	e := r.early[0]
	r.early, e.done = r.early[1:], done
	e.respond()
}
