package component

// Local is a client in the server's own process. Programs whose clients speak another protocol have one for each of these.
//
// All functions and methods are called while the state stands still: in [Server.Do], in the methods of the service, or
// in the functions of a Local. None may wait.
type Local struct {
	// Answer is called with the answer to a change, and its number.
	Answer func(number uint64, answer []byte)
	// Event is called with what [Server.Tell] sends.
	Event func(event []byte)
	// Lost is called when the other nodes have gone on without this one. For them the client has left. It may begin
	// anew: its next change is that of a new client. Nobody knows what has become of changes without an answer.
	Lost func()

	server  *Server
	number  uint64
	last    uint64 // number of a change
	changed bool   // the others know of it
}

// Do calls f while the state stands still. f may read the state, and call the methods of a [Local].
func (s *Server) Do(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f(); s.machine != nil {
		s.machine.Proceed()
	}
}

// Enter makes a client known. Its functions have to be there.
func (s *Server) Enter(c *Local) {
	c.server = s
	c.begin()
}

func (c *Local) begin() {
	c.number, c.changed = max(random(), 1), false
	c.server.locals[c.number] = c
}

// Adopt makes a client known that another process of this node has had, under its number. Its Answer is called with 0 when all nodes
// know that. The other process may end then.
func (s *Server) Adopt(c *Local, number uint64) {
	c.server, c.number, c.changed = s, number, true
	s.locals[number] = c
	s.machine.Adopt(number)
}

// Part forgets a client that another process of this node has now, and returns its number.
func (c *Local) Part() (number uint64) {
	delete(c.server.locals, c.number)
	c.changed = false
	return c.number
}

// Beside says whether another process has this service on this node.
func (s *Server) Beside() bool {
	return s.core != nil && s.core.Beside()
}

// Client is the name of the client in the state. It changes when the client has been lost.
func (c *Local) Client() Client { return Client{Node: c.server.self.Node, Number: c.number} }

// Change has all nodes make a change, and returns its number.
func (c *Local) Change(change []byte) (number uint64, err error) {
	if err := c.server.core.Rejection(); err != nil {
		return 0, err
	}
	return c.Send(change), nil
}

// Send is Change for what has to be made at some time: without quorum it waits for that.
func (c *Local) Send(change []byte) (number uint64) {
	c.changed = true
	c.last++
	c.server.commits.proposed(c.number, c.last)
	c.server.machine.Propose(c.number, c.last, change)
	return c.last
}

// Leave ends the client.
func (c *Local) Leave() {
	delete(c.server.locals, c.number)
	if c.changed {
		c.server.machine.Leave(c.number)
	}
	c.changed = false
}

// lost is called for each client when the history of this node is not the one that goes on.
func (c *Local) lost() {
	if c.server.Leases && c.server.machine.Protocol() > 1 {
		c.Part() // it leaves the state after LeaseGrace
	}
	c.Leave() // its last changes may still be on their way
	c.begin()
	if c.Lost != nil {
		c.Lost()
	}
}

// Cluster is what a server knows of the other nodes.
type Cluster struct {
	// Self is this node.
	Self uint32
	// Nodes are those of the ring, Members those that have this service.
	Nodes, Members []uint32
	// Ring is the number of the ring, 0 while one is formed. Quorum says that changes are made: the ring has quorum, and
	// the service is not waiting for a node.
	Ring   uint64
	Quorum bool
}

// Cluster is called as the methods of a [Local] are. Within Change and Gone, it describes the time at which that event was
// ordered. Except for Self, it is then the same on all members, and in a recovery.
func (s *Server) Cluster() Cluster { return Cluster(s.core.Cluster()) }

// LiveCluster is [Server.Cluster], but always describes the present. The state must not depend on it.
func (s *Server) LiveCluster() Cluster { return Cluster(s.core.LiveCluster()) }

// Reserve waits until changes of so many bytes may be under way. Release gives the room back. They may be called at any time.
func (s *Server) Reserve(bytes int) { s.window.enter(bytes) }

// TryReserve is Reserve for callers that must not wait. It reports whether there was room.
func (s *Server) TryReserve(bytes int) bool { return s.window.try(bytes) }

// Release gives back what Reserve has taken.
func (s *Server) Release(bytes int) { s.window.leave(bytes) }
