package node

import "time"

// corosync-blackbox reads the dump as soon as its request is answered. So the client waits for the file, but the loop does not.
const (
	dumpTimeout = 2 * time.Second
	dumpPoll    = 5 * time.Millisecond
)

// DelayResponse is called by the cmap service after a client has set a key. If it returns true, it calls respond later.
func (h host) DelayResponse(key string, respond func()) bool {
	if key != keyDumpFlight || h.env.DumpingBlackbox == nil || !h.env.DumpingBlackbox() {
		return false
	}
	if h.dumpWaiters = append(h.dumpWaiters, respond); len(h.dumpWaiters) == 1 {
		h.awaitDump(dumpTimeout)
	}
	return true
}

func (n *Node) awaitDump(remaining time.Duration) {
	n.env.Turns.After(dumpPoll, func() {
		if remaining > 0 && n.env.DumpingBlackbox() {
			n.awaitDump(remaining - dumpPoll)
			return
		}
		waiters := n.dumpWaiters
		n.dumpWaiters = nil
		for _, respond := range waiters {
			respond()
		}
	})
}
