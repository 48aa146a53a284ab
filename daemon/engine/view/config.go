package view

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// configHost is a host that serves corosyncctl. It calls reply once if it returns true.
type configHost interface {
	ConfigRequest(body []byte, reply func(body []byte)) bool
}

func (e *Engine) libConfig(c service.Conn, req []byte) {
	reply := func(res cserr.Error, body []byte) {
		if e.conns[c.ID()] != nil {
			c.Reply(ipcmsg.ResponseHeader{ID: ipcmsg.ViewReqConfig, Size: int32(ipcmsg.ResponseHeaderSize + len(body)), Error: res}.Append(nil), body)
		}
	}
	switch h, ok := e.api.Host().(configHost); {
	case c.UID() != 0:
		reply(cserr.Access, nil)
	case len(req) < ipcmsg.RequestHeaderSize:
		reply(cserr.InvalidParam, nil)
	case !ok || !h.ConfigRequest(slices.Clone(req[ipcmsg.RequestHeaderSize:]), func(body []byte) { reply(cserr.OK, body) }):
		reply(cserr.NotSupported, nil)
	}
}
