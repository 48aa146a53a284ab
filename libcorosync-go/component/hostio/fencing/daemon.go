package fencing

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Daemon is a connection to the incident history of the local daemon.
type Daemon struct{ conn *conn.Conn }

// DialDaemon connects to the local daemon.
func DialDaemon(ctx context.Context) (d Daemon, err error) {
	err = call.WhileStarting(ctx, func() error {
		d.conn, err = call.Dial(ctx, ipcmsg.IPCNameView, nil, nil)
		return err
	})
	return d, err
}

// Close ends the connection.
func (d Daemon) Close() error { return d.conn.Close() }

// Absences returns the current ring, and the nodes outside it.
func (d Daemon) Absences(ctx context.Context) (a ipcmsg.Absences, err error) {
	body, err := d.request(ctx, ipcmsg.ViewReqAbsences, nil)
	if err == nil {
		err = json.Unmarshal(body, &a)
	}
	if err == nil && len(a.Members)+len(a.Absent) == 0 {
		err = errors.New("fencing needs a nodelist in corosync.conf")
	}
	return a, err
}

// Nodelist returns the members of a ring, followed by the absent nodes.
func Nodelist(ring ipcmsg.Absences) []ipcmsg.NamedNode {
	nodes := slices.Clone(ring.Members)
	for _, a := range ring.Absent {
		nodes = append(nodes, a.NamedNode)
	}
	return nodes
}

// Record adds a result to the incident history.
func (d Daemon) Record(ctx context.Context, result ipcmsg.FenceResult) error {
	_, err := d.request(ctx, ipcmsg.ViewReqFenceResult, Encode(result))
	return err
}

func (d Daemon) request(ctx context.Context, id int32, body []byte) (response []byte, err error) {
	request := append(ipcmsg.RequestHeader{ID: id, Size: int32(ipcmsg.RequestHeaderSize + len(body))}.Append(nil), body...)
	err = call.WhileStarting(ctx, func() error { // also just after a live upgrade
		b, err := d.conn.Request(ctx, nil, request)
		if err != nil {
			return err
		}
		h, err := ipcmsg.ParseResponseHeader(b)
		if err != nil {
			return call.Malformed(err)
		}
		response = b[ipcmsg.ResponseHeaderSize:]
		return h.Error.Err()
	})
	return response, call.Failed(err, call.Reasons{cserr.InvalidParam: "this release of the daemon does not support fencing"}, "query the daemon")
}

// Encode returns the JSON of a message. Messages have only numbers and strings, so that cannot fail.
func Encode(message any) []byte {
	b, _ := json.Marshal(message)
	return b
}
