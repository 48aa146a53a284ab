package view

import (
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// historian is a host that keeps an incident history.
type historian interface {
	// Incidents returns the newest entries as JSON, newest first.
	Incidents(limit int) ([][]byte, cserr.Error)
}

func (e *Engine) libIncidents(c service.Conn, req []byte) {
	res, entries := cserr.NotSupported, [][]byte(nil)
	if r, err := ipcmsg.ParseViewIncidentsRequest(req); err != nil {
		res = cserr.InvalidParam
	} else if h, ok := e.api.Host().(historian); ok {
		entries, res = h.Incidents(int(r.Limit))
	}
	if res == cserr.OK {
		for _, entry := range append(entries, nil) {
			header := ipcmsg.ResponseHeader{ID: ipcmsg.ViewEventIncident, Size: int32(ipcmsg.ResponseHeaderSize + len(entry)), Error: cserr.OK}
			c.Event(header.Append(nil), entry)
		}
	}
	c.Reply(ipcmsg.ResponseHeader{ID: ipcmsg.ViewReqIncidents, Size: ipcmsg.ResponseHeaderSize, Error: res}.Append(nil))
}
