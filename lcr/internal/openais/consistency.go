package openais

// offline is a service that serves some requests without quorum, because they neither read nor change the replicated state.
type offline interface{ needsNoQuorum(r message) bool }

// needsQuorum reports whether a request must be refused without quorum.
func (h *Host) needsQuorum(r message) bool {
	if _, alone := h.service.(local); alone {
		return false
	}
	s, ok := h.service.(offline)
	return !ok || !s.needsNoQuorum(r)
}

// whenCurrent calls read, which responds to r, once this member has the state of the primary component.
func (c *client) whenCurrent(r message, read func()) {
	if c.host.server.Current() {
		read()
		return
	}
	barrier := []byte{0} // every state rejects it without effect
	c.change(r, barrier, func([]byte) { read() }, nil)
}

// reattach makes a change that restores a handle after a partition, and calls done with the response. It waits for quorum.
func (c *client) reattach(change []byte, done func(response []byte)) {
	if c.host.moving != nil {
		c.send(change) // the response goes to the next process
		return
	}
	c.pending[c.local.Send(change)] = &pending{client: c, undo: done}
}
