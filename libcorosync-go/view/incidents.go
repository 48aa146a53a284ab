package view

import (
	"context"
	"encoding/json"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Incident is a membership change or near miss, with its cause.
type Incident = ipcmsg.Incident

// Incidents returns the local node's incident history, newest first. A limit of 0 returns all. A daemon without a history
// fails with [cserr.NotSupported].
func (c *Client) Incidents(ctx context.Context, limit int) ([]Incident, error) {
	const what = "view: read incidents"
	r, err := call.Do(ctx, c.conn, ipcmsg.ViewIncidentsRequest{Limit: uint32(max(limit, 0))}.Append(nil), ipcmsg.ParseResponseHeader)
	if err == nil && r.Error == cserr.InvalidParam { // release 06049e7 does not know the request
		r.Error = cserr.NotSupported
	}
	if err == nil {
		err = r.Error.Err()
	}
	list := []Incident{}
	// The events may be queued in the daemon, so the last one is an empty marker.
	for done := false; err == nil && !done; {
		err = c.conn.Dispatch(ctx, conn.One, func(b []byte) error {
			if h, err := ipcmsg.ParseResponseHeader(b); err != nil || h.ID != ipcmsg.ViewEventIncident {
				return err
			}
			if done = len(b) == ipcmsg.ResponseHeaderSize; done {
				return nil
			}
			list = append(list, Incident{})
			return json.Unmarshal(b[ipcmsg.ResponseHeaderSize:], &list[len(list)-1])
		})
	}
	if err != nil {
		return nil, call.Failed(err, nil, what)
	}
	return list, nil
}
