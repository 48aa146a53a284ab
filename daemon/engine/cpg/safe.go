package cpg

import (
	"slices"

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
	if c.Type != totem.TransitionalConfiguration {
		return
	}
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

// awaitSafe asks once for all that clients have been sent.
func (e *Engine) awaitSafe() {
	if e.awaiting {
		return
	}
	for _, cl := range e.clients {
		if cl.asked = cl.sent; cl.asked != cl.told {
			e.awaiting = true
		}
	}
	if e.awaiting {
		e.api.AwaitSafe(e.safe)
	}
}

// safe is called when all nodes have what was asked for.
func (e *Engine) safe() {
	e.awaiting = false
	for _, cl := range e.clients {
		if cl.told != cl.asked {
			cl.told = cl.asked
			e.sendSafe(cl)
		}
	}
	e.awaitSafe()
}

func (e *Engine) sendSafe(cl *client) {
	e.one[0] = ipcmsg.CPGSafeEvent{Messages: cl.told}.Append(e.answer[:0])
	cl.conn.Event(e.one[:]...)
	e.one[0] = nil
}
