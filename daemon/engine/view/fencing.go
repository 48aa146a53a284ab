package view

import (
	"encoding/json"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// fencingHost is a host whose incident history serves the fencing service.
type fencingHost interface {
	Absences() (ipcmsg.Absences, cserr.Error)
	Fenced(ipcmsg.FenceResult) cserr.Error
}

func (e *Engine) libAbsences(c service.Conn, _ []byte) {
	res, body := cserr.NotSupported, []byte(nil)
	if h, ok := e.api.Host().(fencingHost); ok {
		var absences ipcmsg.Absences
		absences, res = h.Absences()
		body, _ = json.Marshal(absences) // numbers and strings always encode
	}
	c.Reply(ipcmsg.ResponseHeader{ID: ipcmsg.ViewReqAbsences, Size: int32(ipcmsg.ResponseHeaderSize + len(body)), Error: res}.Append(nil), body)
}

func (e *Engine) libFenceResult(c service.Conn, req []byte) {
	var result ipcmsg.FenceResult
	res := cserr.NotSupported
	switch h, ok := e.api.Host().(fencingHost); {
	case c.UID() != 0:
		res = cserr.Access
	case len(req) < ipcmsg.RequestHeaderSize || json.Unmarshal(req[ipcmsg.RequestHeaderSize:], &result) != nil:
		res = cserr.InvalidParam
	case ok:
		res = h.Fenced(result)
	}
	c.Reply(ipcmsg.ResponseHeader{ID: ipcmsg.ViewReqFenceResult, Size: ipcmsg.ResponseHeaderSize, Error: res}.Append(nil))
}
