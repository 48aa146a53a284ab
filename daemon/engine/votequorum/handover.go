package votequorum

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand saves votes, modes and clients, or restores them.
func (e *Engine) Hand(s *handover.State, conns []service.Conn) {
	s.Value("engine", e)
	s.Require(e.us != nil && e.us.id == e.api.NodeID() && e.qdevice != nil, "the votes of this node or of the quorum device are missing")
	if s.Err() != nil {
		return
	}
	e.handNodes(s)
	s.Require(e.find(e.us.id) == e.us, "the node table lacks this node")
	s.Require(e.ring == e.api.Ring(), "the votes were counted for ring %v, not %v", e.ring, e.api.Ring())
	s.Require((e.quorate && !e.lost) == e.api.Quorum().Quorate, "the quorum decision differs from the published one")
	registering := uint64(0)
	if e.qdeviceRegistration != nil {
		registering = e.qdeviceRegistration.ID()
	}
	s.Value("registering", &registering)
	var order []uint64
	for _, t := range e.trackers {
		order = append(order, t.conn.ID())
	}
	s.Value("trackers", &order)
	clients := make(map[uint64]*client, len(conns))
	for _, c := range conns {
		if !s.Saving() {
			_ = e.LibInit(c) // which cannot fail
		}
		cl := c.Data().(*client)
		if s.Saving() && cl.library == libraryAsked {
			s.Later("the libvotequorum version of a client is being checked")
		}
		s.Value(fmt.Sprint(c.ID()), cl)
		clients[c.ID()] = cl
		if !s.Saving() && c.ID() == registering {
			e.qdeviceRegistration = c
		}
	}
	if s.Saving() {
		return
	}
	for _, id := range order {
		if cl := clients[id]; cl != nil {
			e.trackers = append(e.trackers, cl)
		}
	}
	e.lmsTimer.resume(e.api, e.lastManStandingExpired)
	e.qdeviceTimer.resume(e.api, e.qdeviceExpired)
	e.agreement.resume(e.api, e.agreementExpired)
	e.notice.resume(e.api, e.noticeExpired)
}

// handNodes saves the node table, or restores it.
func (e *Engine) handNodes(s *handover.State) {
	nodes := make([]node, 0, len(e.nodes))
	for _, n := range e.nodes {
		nodes = append(nodes, *n)
	}
	listed := make([]totem.NodeID, 0, len(e.listed))
	for _, n := range e.listed {
		listed = append(listed, n.id)
	}
	s.Value("nodes", &nodes)
	s.Value("listed", &listed)
	if s.Saving() {
		return
	}
	e.nodes, e.listed = nil, nil
	for i := range nodes {
		n := &nodes[i]
		if n.id == e.us.id {
			*e.us = *n
			n = e.us
		}
		e.nodes = append(e.nodes, n)
	}
	for _, id := range listed {
		if n := e.find(id); n != nil {
			e.listed = append(e.listed, n)
		}
	}
}
