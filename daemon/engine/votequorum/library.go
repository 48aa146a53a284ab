package votequorum

// library says which libvotequorum a client has, as far as known.
type library uint8

const (
	libraryUnknown library = iota
	libraryAsked
	libraryKnows
	libraryOld
)

// maxHeld bounds the events that wait for the answer on a client's library.
const maxHeld = 64

// extraEvent hands an event of extra information to a client, if its library knows such events.
//
// Libraries before 3.2 end the dispatch with an error. corosync-qdevice ends with it, and its votes are lost. Nothing in
// the protocol tells the libraries apart, so KnowsExtraInfo looks at the process. Events wait until it has answered.
func (e *Engine) extraEvent(cl *client, context uint64, event []byte) {
	if e.KnowsExtraInfo == nil || cl.library == libraryKnows {
		cl.conn.Event(event)
		return
	}
	if cl.library == libraryOld {
		return
	}
	if cl.held = append(cl.held, append([]byte(nil), event...)); len(cl.held) > maxHeld {
		cl.held, cl.heldTooMany = nil, true
	}
	if cl.library == libraryAsked {
		return
	}
	cl.library = libraryAsked
	e.KnowsExtraInfo(cl.conn.PID(), func(knows bool) {
		held, tooMany := cl.held, cl.heldTooMany
		cl.held, cl.heldTooMany = nil, false
		switch {
		case cl.gone:
		case !knows:
			cl.library = libraryOld
			e.log.Debugf("not sending extra info to pid %d: its libvotequorum is older than 3.2", cl.conn.PID())
		default:
			cl.library = libraryKnows
			for _, event := range held {
				cl.conn.Event(event)
			}
			if tooMany {
				e.sendAllExtraInfo(cl, context)
			}
		}
	})
}
