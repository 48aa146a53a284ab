package cpg

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// guarantee maps what a client requests to what Totem offers.
func (e *Engine) guarantee(requested uint32) totem.Guarantee {
	if requested == ipcmsg.CPGSafe && !e.CRules {
		return totem.Safe
	}
	return totem.Agreed
}

// Confchg reports a transitional configuration to the members that asked for it.
func (e *Engine) Confchg(c *totem.Configuration) {
	e.dropSafeRequests()
	if c.Type != totem.TransitionalConfiguration {
		return
	}
	e.withholdEvents(c)
	var event []byte
	for _, cl := range slices.Backward(e.clients) {
		if cl.flags&ipcmsg.CPGFlagTellTransitional == 0 || cl.state != joinCompleted && cl.state != leaveStarted {
			continue
		}
		if event == nil {
			event = ipcmsg.CPGTransitionalEvent(totemEvent(c.Ring, c.Members)).Append(nil)
		}
		cl.conn.Event(event)
	}
}

// Clients may ask to be told which messages all nodes have (ipcmsg.CPGFlagTellSafe). They learn it some microseconds after a message, and
// in one event for all that have come meanwhile.

func (cl *client) tellSafe() bool { return cl.flags&ipcmsg.CPGFlagTellSafe != 0 }

// safeRequests numbers the calls of AwaitSafe, which complete in order.
type safeRequests struct {
	made, completed uint64
	next            service.Timer // makes one when the token leaves
}

// safeMark is the number of a client's messages that a request covers.
type safeMark struct{ request, messages uint64 }

// awaitSafe asks for all that clients have been sent. A token confirms what preceded its last visit, so one further request
// per visit reports each message as early as possible.
func (e *Engine) awaitSafe() {
	switch r := &e.awaiting; {
	case r.made == r.completed:
		e.requestSafe()
	case r.next == nil:
		r.next = e.api.OnTokenSent(func() bool {
			r.next = nil
			e.requestSafe()
			return true
		})
	}
}

func (e *Engine) requestSafe() {
	request := e.awaiting.made + 1
	for _, cl := range e.clients {
		if cl.sent != cl.told && (len(cl.marks) == 0 || cl.sent != cl.asked) {
			cl.asked, cl.marks, e.awaiting.made = cl.sent, append(cl.marks, safeMark{request, cl.sent}), request
		}
	}
	if e.awaiting.made == request {
		e.api.AwaitSafe(func() { e.safe(request) })
	}
}

// safe is called when all nodes have what a request covers.
func (e *Engine) safe(request uint64) {
	e.awaiting.completed = request
	for _, cl := range e.clients {
		if len(cl.marks) > 0 && cl.marks[0].request == request {
			cl.told = cl.marks[0].messages
			cl.marks = slices.Delete(cl.marks, 0, 1)
			e.sendSafe(cl)
		}
	}
}

// dropSafeRequests forgets those of a ring that has ended. The next ring must not confirm a message before clients know of it.
func (e *Engine) dropSafeRequests() {
	clock.Cancel(&e.awaiting.next)
	e.awaiting = safeRequests{}
	for _, cl := range e.clients {
		cl.marks = nil
	}
}

func (e *Engine) sendSafe(cl *client) {
	e.one[0] = ipcmsg.CPGSafeEvent{Messages: cl.told}.Append(e.answer[:0])
	cl.conn.Event(e.one[:]...)
	e.one[0] = nil
}
