package cpg

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// This file withholds the last messages of a ring until a quorum device has voted. The other side may lack them, and pmxcfs
// commits whatever it receives before it learns of a lost quorum.

// withholder collects the events of a connection.
type withholder struct {
	service.Conn
	events [][]byte
}

func (w *withholder) Event(parts ...[]byte) { w.events = append(w.events, slices.Concat(parts...)) }

// withholdEvents takes a transitional configuration. Clients that are told of it know what the following messages are worth.
func (e *Engine) withholdEvents(c *totem.Configuration) {
	if !c.Absence.Leftovers || e.NeedsDevice == nil || !e.NeedsDevice(c.Members) || !e.api.Quorum().Quorate {
		return
	}
	for _, cl := range e.clients {
		if _, ok := cl.conn.(*withholder); !ok && cl.flags&ipcmsg.CPGFlagTellTransitional == 0 {
			cl.conn = &withholder{Conn: cl.conn}
		}
	}
}

// quorumPublished releases the events after the notification of a loss, because the synchronization may end with quorum again.
func (e *Engine) quorumPublished(q service.QuorumState) {
	withheld := func(cl *client) bool { _, ok := cl.conn.(*withholder); return ok }
	if !q.Quorate && !q.Quiet && slices.ContainsFunc(e.clients, withheld) {
		e.api.After(0, e.releaseEvents)
	}
}

func (e *Engine) releaseEvents() {
	for _, cl := range slices.Backward(e.clients) {
		if w, ok := cl.conn.(*withholder); ok {
			cl.conn = w.Conn
			for _, event := range w.events {
				cl.conn.Event(event)
			}
		}
	}
}
