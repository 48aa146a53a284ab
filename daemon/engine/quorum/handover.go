package quorum

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand saves the lists of members and who follows them, or restores them.
func (e *Engine) Hand(s *handover.State, conns []service.Conn) {
	s.Value("engine", e)
	s.Require(e.quorate == e.api.Quorum().Quorate, "quorate is %t, but the quorum provider has published the opposite", e.quorate)
	s.Require(e.oldRing == e.api.Ring(), "the membership is that of ring %v, not %v", e.oldRing, e.api.Ring())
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
		s.Value(fmt.Sprint(c.ID()), cl)
		clients[c.ID()] = cl
	}
	if s.Saving() {
		return
	}
	for _, id := range order {
		if cl := clients[id]; cl != nil {
			e.trackers = append(e.trackers, cl)
		}
	}
}
